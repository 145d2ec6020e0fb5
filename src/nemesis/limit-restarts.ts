import type { Random } from '../workloads/random.ts';
import { definitionOf, type Fault } from './faults/catalogue.ts';

/**
 * Drops randomly chosen faults that restart servers until at most `max` remain, but always keeps one fault of each
 * kind.
 */
export function limitRestarts(random: Random, faults: readonly Fault[], max?: number): readonly Fault[] {
  if (max === undefined) return faults;
  const restarts = random.shuffle(faults.filter(isRestart));
  const repeated = restarts.filter((fault) => restarts.find(({ kind }) => kind === fault.kind) !== fault);
  const removed = repeated.slice(0, Math.max(0, restarts.length - max));
  return faults.filter((fault) => !removed.includes(fault));
}

/** Whether a fault makes servers boot again. */
export function isRestart({ kind }: Fault): boolean {
  const { serverState } = definitionOf(kind);
  return serverState === 'down' || serverState === 'intermittent';
}
