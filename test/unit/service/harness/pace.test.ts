import { expect, test } from 'vitest';
import { fitPauses } from '../../../../src/service/harness/pace.ts';
import type { PlannedOperation } from '../../../../src/workloads/planned-operation.ts';

const HEAL = 10_000_000;

test.each([[[0, 0, 0, 0]], [[9_000_000, 0, 30_000_000, 0]]])(
  'after the pauses %j, only the last operation follows the heal, and bursts remain',
  (pauses) => {
    const operations = pauses.map((thinkMicros, id): PlannedOperation => {
      return { id, client: 'c1', phase: 'chaos', thinkMicros, f: 'read', value: null };
    });
    let time = 0;
    const times = fitPauses(operations, HEAL).map(({ thinkMicros }) => (time += thinkMicros));
    expect(times.map((micros) => micros > HEAL)).toEqual([false, false, false, true]);
    expect(times[1]).toBe(times[0]);
  },
);
