import { expect, test } from 'vitest';
import { fieldUnder } from '../../../helpers/nemesis.ts';

const KINDS = Array.from({ length: 20 }, (_, i) => `kind-${i}`);
const FAULT = { id: 1, atMicros: 0, durationMicros: 1_000_000, targets: ['s1'], perMillion: 500_000 };

test('selective-loss loses all messages of some kinds, on the links of its targets, until it ends', () => {
  const { simulation } = fieldUnder([{ kind: 'selective-loss', ...FAULT }]);
  const { kernel } = simulation;
  const lostKinds = (from: string, to: string, label: number): readonly string[] => {
    const link = [simulation.nodeNamed(from), simulation.nodeNamed(to)] as const;
    return KINDS.filter((kind) => kernel.network.arrivals(...link, label, 0, false, kind).length === 0);
  };
  kernel.runUntil(1);
  const lost = lostKinds('s1', 's2', 1);
  expect(lost).not.toEqual([]);
  expect(lost).not.toEqual(KINDS);
  expect(lostKinds('s3', 's1', 2)).toEqual(lost);
  expect(lostKinds('s2', 's3', 1)).toEqual([]);
  kernel.runUntil(2_000_000);
  expect(lostKinds('s1', 's2', 1)).toEqual([]);
});

test.each(['end', 'power loss'])('selective-stall holds the syncs of some logs until the %s', (end) => {
  const { simulation } = fieldUnder([{ kind: 'selective-stall', ...FAULT }]);
  const { disk } = simulation.nodeNamed('s1');
  simulation.kernel.runUntil(1);
  for (const log of KINDS) disk.append(log, 1);
  const syncs = KINDS.map((log) => disk.sync(log));
  const synced = (): readonly string[] => KINDS.filter((_, i) => syncs[i]!.isDone);
  simulation.kernel.runUntil(500_000);
  const early = synced();
  expect(early).not.toEqual([]);
  expect(early).not.toEqual(KINDS);
  if (end === 'power loss') disk.losePower(1);
  simulation.kernel.runUntil(2_000_000);
  expect(synced()).toEqual(end === 'end' ? KINDS : early);
  expect(KINDS.filter((log) => disk.read(log).length > 0)).toEqual(synced());
});
