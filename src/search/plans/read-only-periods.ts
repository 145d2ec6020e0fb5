// A leader that has been cut off often learns of it only when a write fails to replicate. If clients keep writing, it
// steps down before it can serve a stale read. So some runs hold back all writes while the others elect a new leader.
import { hasOnlyReads } from '../../checkers/availability/answers.ts';
import type { Vocabulary } from '../../history/text/vocabulary.ts';
import type { Fault } from '../../nemesis/faults/catalogue.ts';
import type { PlannedOperation } from '../../workloads/planned-operation.ts';
import type { Random } from '../../workloads/random.ts';

/** One seed in this many has read-only periods. The others find the bugs that need writes at the start of a fault. */
export const SEEDS_PER_READ_ONLY_RUN = 3;
/** A period begins this long before its fault, so that no write is still in flight. */
const LEAD_MICROS = 300_000;

/**
 * Removes the writes from at least the first half of each partition and pause, unless the workload has no reads.
 *
 * @param operations with their times
 */
export function withReadOnlyPeriods(
  random: Random,
  operations: readonly PlannedOperation[],
  faults: readonly Fault[],
  declarations: Vocabulary['operations'],
): readonly PlannedOperation[] {
  const isWrite = ({ f, value }: PlannedOperation): boolean =>
    declarations[f]?.access === 'write' && !hasOnlyReads(value, declarations[f].readSteps);
  if (operations.every((operation) => operation.phase === 'final' || isWrite(operation))) return operations;
  const periods = faults
    .filter(({ kind }) => kind === 'partition' || kind === 'pause')
    .map(({ atMicros, durationMicros }) => ({
      from: atMicros - LEAD_MICROS,
      until: atMicros + random.between(Math.ceil(durationMicros / 2), durationMicros),
    }));
  const isInPeriod = ({ phase, earliestMicros = 0 }: PlannedOperation): boolean =>
    phase === 'chaos' && periods.some(({ from, until }) => from <= earliestMicros && earliestMicros < until);
  return operations.filter((operation) => !(isWrite(operation) && isInPeriod(operation)));
}
