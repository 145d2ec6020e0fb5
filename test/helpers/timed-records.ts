import type { OperationRecord } from '../../src/history/read.ts';

const NANOS_PER_MILLI = 1_000_000;

/**
 * Records in the order of time, from `f FROM TO [outcome [error]]` for an operation and `f AT` for an entry of the nemesis,
 * in milliseconds. The outcome is `ok` by default, and `pending` has no completion. Each operation has its own process.
 */
export function timedRecords(...lines: readonly string[]): readonly OperationRecord[] {
  return lines
    .flatMap((line, process): OperationRecord[] => {
      const [f = '', from, to, outcome = 'ok', error] = line.split(' ');
      const time = Number(from) * NANOS_PER_MILLI;
      if (to === undefined) return [{ time, process: 'nemesis', type: 'info', f }];
      const invoke = { time, process, type: 'invoke', f, value: null } as const;
      if (outcome === 'pending') return [invoke];
      return [invoke, { ...invoke, time: Number(to) * NANOS_PER_MILLI, type: outcome as 'fail', error }];
    })
    .sort((a, b) => a.time! - b.time!);
}
