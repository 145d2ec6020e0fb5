import { isAnswered } from '../checkers/availability/answers.ts';
import { groupBy } from '../group-by.ts';
import type { History, Invocation } from '../history/history.ts';
import { plainValue } from '../text/values.ts';

/** Client errors whose messages differ at most in numbers and ids. */
export interface ErrorCount {
  /** The message of the first one. */
  readonly error: string;
  readonly count: number;
}

const HTTP_STATUS = /^\(?[1-5]\d\d[):,.]?$/;

/** A message without the words that contain a digit, such as addresses, ids and durations. An HTTP status stays. */
export function patternOf(message: string): string {
  return message.replaceAll(/\S+/g, (word) => (/\d/.test(word) && !HTTP_STATUS.test(word) ? '#' : word));
}

/**
 * The operations that ended with an error, grouped by message, most frequent first. A rejection that the workload
 * declares, such as `card declined`, is an answer and not an error.
 */
export function groupErrors(history: History, invocations: readonly Invocation[]): readonly (readonly Invocation[])[] {
  const failed = invocations.filter((one) => one.completion?.error !== undefined && !isAnswered(history, one));
  const groups = groupBy(failed, (one) => patternOf(messageOf(one)));
  return [...groups.values()].sort((a, b) => b.length - a.length);
}

/** The errors of all clients, most frequent first. */
export function countErrors(history: History): readonly ErrorCount[] {
  return groupErrors(history, history.invocations).map((group) => ({
    error: messageOf(group[0]!),
    count: group.length,
  }));
}

function messageOf({ completion }: Invocation): string {
  const error = completion?.error;
  return typeof error === 'string' ? error : plainValue(error);
}
