import type { PlannedOperation } from './planned-operation.ts';

/**
 * Whether an operation gets a short client timeout. Three in four fault-phase operations do, so that some both start
 * and finish during a partition.
 */
export function hasShortTimeout({ id, phase }: Pick<PlannedOperation, 'id' | 'phase'>): boolean {
  return phase === 'chaos' && id % 4 !== 0;
}

/** The client timeout of an operation, in microseconds. */
export function timeoutOf(operation: PlannedOperation, usualMicros: number, shortMicros: number): number {
  return hasShortTimeout(operation) ? shortMicros : usualMicros;
}
