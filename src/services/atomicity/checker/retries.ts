// A failed request and its retry are two requests, unless the service can tell that they are the same one.
import { type Difference, inData, isInTimestamp, rowOf } from './differences.ts';
import type { Mismatch } from './lost-calls.ts';
import { repliesOf, type Trial } from './trial.ts';

/** Whether the interrupted request and its retries carried the same idempotency key. */
export function isKeyedRetry(trial: Trial): boolean {
  const [first, ...retries] = repliesOf(trial).map(({ idempotencyKey }) => idempotencyKey);
  const isRetried = trial.experiment.kind === 'interruption' && retries.length > 0;
  return isRetried && first !== undefined && retries.every((key) => key === first);
}

/** Whether a retry with an idempotency key repeated writes, and nothing else is wrong. */
export function ignoresKey({ trial, serial, differences }: Mismatch): boolean {
  return isKeyedRetry(trial) && repeatedWritesAmong(differences, serial).length === differences.length;
}

/**
 * Selects the writes that a retry made again: another row in a table that the request inserts into, or another change
 * of a value that it sets. Timestamps don't count, nor do keys that expire, such as those of a rate limit.
 *
 * @param differences from `single`, a serial run in which the request is sent once
 */
export function repeatedWritesAmong(differences: readonly Difference[], single: Trial): readonly Difference[] {
  return inData(differences).filter((one) => {
    const { table, column, damage, expected } = one;
    if (rowOf(one).change.expires || isInTimestamp(one)) return false;
    if (column !== undefined) return expected!.cells!.has(column);
    return damage === 'extra-row' && single.changes.some((change) => change.table === table && change.before === null);
  });
}
