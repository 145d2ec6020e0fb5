import { isAnswered } from '../../checkers/availability/answers.ts';
import { type ErrorCount, mergeErrors } from '../../checkers/core/claims/claim-result.ts';
import type { History, Invocation } from '../../history/history.ts';
import { patternOf } from '../../history/text/plain-text.ts';
import { plainValue } from '../../history/text/values.ts';
import { groupBy } from '../../support/group-by.ts';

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
  const failed = groupErrors(history, history.invocations).flat();
  return mergeErrors(failed.map((one) => ({ error: messageOf(one), count: 1 })));
}

export function messageOf({ completion }: Invocation): string {
  const error = completion?.error;
  return typeof error === 'string' ? error : plainValue(error);
}
