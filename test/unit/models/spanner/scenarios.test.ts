import { expect, test } from 'vitest';
import { drawPlan, simulate, simulatePlan } from '../../../helpers/bundled.ts';

const placeOf = (i: number) => ({ rack: `zone-${i}-rack`, zone: `zone-${i}`, region: 'region-1' });

test('a transaction that meets a split and a crash takes effect as a whole or not at all', () => {
  const servers = [0, 1, 2].map((i) => ({ name: `n${i + 1}`, votes: true, ...placeOf(i) }));
  const clients = ['c1', 'admin'].map((name) => ({ name, home: 'n1', ...placeOf(0) }));
  const { history } = simulate({
    format: 'capcheck-plan/1',
    system: 'spanner',
    variant: null,
    seed: 3186,
    preset: 'everything',
    outsideFaultModel: null,
    settings: { skewedKeys: false },
    topology: { servers: [...servers, { name: 'time-2', votes: false, ...placeOf(1) }], clients },
    operations: [
      {
        id: 0,
        client: 'c1',
        phase: 'chaos',
        thinkMicros: 64_000,
        f: 'txn',
        value: [
          ['append', 'b-list', 1],
          ['r', 'v-list', null],
          ['append', 'z-list', 2],
        ],
      },
      { id: 204, client: 'admin', phase: 'chaos', thinkMicros: 681_000, f: 'split', value: { at: 'y' } },
      {
        id: 211,
        client: 'c1',
        phase: 'final',
        thinkMicros: 10_000,
        f: 'txn',
        value: [
          ['r', 'b-list', null],
          ['r', 'z-list', null],
        ],
      },
    ],
    // The coordinator restarts, and doesn't know yet that `z-list` has moved.
    faults: [{ kind: 'crash', id: 1000, atMicros: 1_252_000, durationMicros: 12_000, targets: ['n2', 'n1'] }],
    priorities: { stepMicros: 2_000, changes: [] },
    steadyLatency: true,
  });
  const read = history.of('txn').at(-1);
  expect(read?.outcome).toBe('ok');
  const values = (read?.completion?.value ?? []) as readonly (readonly unknown[])[];
  const found = values.map(([, , value]) => value !== null);
  expect([
    [false, false],
    [true, true],
  ]).toContainEqual(found);
});

test('a stale read keeps its bound at a server that was paused while it polled the time masters', () => {
  const { result } = simulatePlan(drawPlan({ system: 'spanner', seed: 841, preset: 'everything', operations: 200 }));
  expect(result.claimResult.guarantees.find(({ name }) => name === 'snapshot-bounds')?.verdict.verdict).toBe('holds');
});
