import { expect, test } from 'vitest';
import { aimAtFiles, leadOf } from '../../../src/nemesis/aim-at-files.ts';
import type { FaultField } from '../../../src/nemesis/draw-fault.ts';
import { Random } from '../../../src/workloads/random.ts';

const loss = (fromMs: number, toMs: number, host = 'db') =>
  ({
    kind: 'power-loss',
    id: fromMs,
    atMicros: 1000 * fromMs,
    durationMicros: 1000 * (toMs - fromMs),
    targets: [host],
  }) as const;

test('a power loss of a host that is already off moves into its recovery', () => {
  const faults = [loss(1_000, 3_000), loss(2_000, 5_000), loss(2_000, 5_000, 'other')];
  const aimed = aimAtFiles(new Random('seed'), faults, { healMicros: 9e6 } as FaultField);
  expect(aimed).toMatchObject([faults[0], { ...loss(3_256, 5_000), id: 2_000 }, faults[2]]);
});

test('the wait for a file operation never reaches back into another fault', () => {
  const aimed = { ...loss(3_100, 4_000), fileOperation: 1 };
  expect([leadOf(aimed, [aimed]), leadOf(aimed, [loss(1_000, 3_000), aimed])]).toEqual([256_000, 100_000]);
  expect(leadOf(loss(3_100, 4_000), [])).toBe(0);
});

test('some sync errors hit only one sync, and others all', () => {
  const faults = Array.from({ length: 30 }, (_, i) => ({ ...loss(i, i + 1), kind: 'sync-error' }) as const);
  const aimed = aimAtFiles(new Random('seed'), faults, { healMicros: 9e6 } as FaultField);
  expect(new Set(aimed.map((fault) => 'onlySync' in fault))).toEqual(new Set([true, false]));
});
