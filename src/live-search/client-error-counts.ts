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

/** Words with a digit, such as addresses, ids and durations. Three digits on their own are usually an HTTP status. */
const VARIABLE_WORD = /(?<![\w.:-])(?!\d{3}(?![\w.-]))[\w.:-]*\d[\w.:-]*/g;

/**
 * The operations that ended with an error, grouped by message, most frequent first. A rejection that the workload
 * declares, such as `card declined`, is an answer and not an error.
 */
export function groupErrors(history: History, invocations: readonly Invocation[]): readonly (readonly Invocation[])[] {
  const failed = invocations.filter((one) => one.completion?.error !== undefined && !isAnswered(history, one));
  const groups = groupBy(failed, (one) => messageOf(one).replaceAll(VARIABLE_WORD, '#'));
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
