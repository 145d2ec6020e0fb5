import { groupBy } from '../../support/group-by.ts';
import type { PlannedOperation } from '../../workloads/planned-operation.ts';

/** Time after the heal at which a client that was never delayed invokes its last operation. */
const LAST_OPERATION_MICROS = 500_000;

/**
 * Fits the random pauses of each client into the time of the faults, and moves its last operation after the heal. Runs of
 * services have few operations, so otherwise one long pause could skip most of them, or one fault make all of them fail.
 */
export function fitPauses(operations: readonly PlannedOperation[], healMicros: number): readonly PlannedOperation[] {
  const pauses = new Map<PlannedOperation, number>();
  const duringFaults = operations.filter(({ phase }) => phase === 'chaos');
  const byClient = [...groupBy(duringFaults, ({ client }) => client).values()];
  const totalOf = (own: readonly PlannedOperation[]): number => own.reduce((sum, each) => sum + each.thinkMicros, 0);
  // One factor for all clients keeps their bursts together.
  const factor = Math.min(1, (0.9 * healMicros) / Math.max(...byClient.map(totalOf)));
  for (const own of byClient) {
    let remaining = healMicros + LAST_OPERATION_MICROS;
    for (const [i, operation] of own.entries()) {
      const micros = i > 0 && i === own.length - 1 ? remaining : Math.floor(factor * operation.thinkMicros);
      pauses.set(operation, micros);
      remaining -= micros;
    }
  }
  return operations.map((operation) => ({ ...operation, thinkMicros: pauses.get(operation) ?? operation.thinkMicros }));
}
