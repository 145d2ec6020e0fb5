import { expect, test } from 'vitest';
import { onHotKey as onHotKeyOfDynamo } from '../../../../src/models/dynamo/workload.ts';
import { onHotKey as onHotKeyOfSpanner } from '../../../../src/models/spanner/workload.ts';
import type { FaultOf } from '../../../../src/nemesis/faults/catalogue.ts';
import type { PlannedOperation } from '../../../../src/workloads/planned-operation.ts';
import { fieldUnder } from '../../../helpers/nemesis.ts';
import { drawPlan, simulate, systemNamed } from '../../../helpers/bundled.ts';

const HOT: FaultOf<'hot-key'> = { kind: 'hot-key', id: 1, atMicros: 1_000, durationMicros: 2_000, targets: ['s1'] };

test("the targets' local clients use the hot key until the last overlapping fault ends", () => {
  const { simulation, faultLines } = fieldUnder([HOT, { ...HOT, id: 2, atMicros: 2_000 }]);
  const crowds = [999, 1_000, 2_500, 3_500, 4_000].map((micros) => {
    simulation.kernel.runUntil(micros);
    return ['c1', 'c2'].map((name) => simulation.nodeNamed(name).hotKeyFaults);
  });
  expect(crowds).toEqual([
    [0, 0],
    [1, 0],
    [2, 0],
    [1, 0],
    [0, 0],
  ]);
  expect(faultLines()[0]).toEqual([1_000, 'start-hot-key', { fault: 1, targets: ['s1'], clients: ['c1'] }]);
});

/** Keys of the registers that are written with and without a hot key. */
function keysWritten(durationMicros: number): Set<unknown> {
  const requested = {
    system: 'spanner',
    variant: null,
    seed: 2,
    preset: 'none',
    outsideFaultModel: null,
    operations: 200,
  } as const;
  const plan = drawPlan(requested);
  const targets = plan.topology.servers.map(({ name }) => name);
  const { history } = simulate({ ...plan, faults: [{ ...HOT, atMicros: 0, durationMicros, targets }] });
  // After the heal, clients use all keys again.
  const isInChaos = (nanos: number): boolean => nanos < 1_000 * systemNamed('spanner').phases.healMicros;
  const written = history.invocations.filter(({ invoke }) => invoke.f === 'write' && isInChaos(invoke.time));
  return new Set(written.map(({ invoke }) => (invoke.value as readonly unknown[])[0]));
}

test('clients of a system write nothing but the hot key while it lasts, and all keys otherwise', () => {
  expect(keysWritten(systemNamed('spanner').phases.healMicros)).toEqual(new Set(['a-register']));
  expect(keysWritten(1).size).toBe(4);
});

test('an operation keeps all but its key, so that what it writes stays unique', () => {
  const operation = (f: string, value: unknown): PlannedOperation => {
    return { id: 7, client: 'c1', phase: 'chaos', thinkMicros: 5, f, value };
  };
  expect(onHotKeyOfDynamo(operation('add', { cart: 'cart-c', item: 'i7' }))).toEqual(
    operation('add', { cart: 'cart-a', item: 'i7' }),
  );
  expect(onHotKeyOfDynamo(operation('put', ['cold-3', 7]))).toEqual(operation('put', ['register-x', 7]));
  const removal = operation('remove', { cart: 'cart-c', item: 'i3' });
  expect(onHotKeyOfDynamo(removal)).toEqual(removal);
  const steps = [
    ['r', 'z-list', null],
    ['append', 'd-list', 28],
  ];
  expect(onHotKeyOfSpanner(operation('txn', steps)).value).toEqual([
    ['r', 'b-list', null],
    ['append', 'b-list', 28],
  ]);
  const transfer = operation('transfer', { from: 'a-account', to: 'x-account', amount: 3 });
  expect(onHotKeyOfSpanner(transfer)).toEqual(transfer);
});

test('thundering-herd: clients pause, then issue all delayed operations at once', () => {
  const herd: FaultOf<'thundering-herd'> = {
    kind: 'thundering-herd',
    id: 1,
    atMicros: 1_000,
    durationMicros: 200_000,
    targets: ['s1', 's2'],
  };
  const { simulation, isAnswered } = fieldUnder([herd]);
  simulation.kernel.runUntil(1_000);
  expect(simulation.nodes.filter(({ activePauses }) => activePauses > 0).map(({ name }) => name)).toEqual(['c1', 'c2']);
  expect(isAnswered('s3', 'c1')).toBe(false);
  expect(isAnswered('c3', 's1')).toBe(true);
  simulation.kernel.runUntil(250_000);
  expect(isAnswered('s3', 'c1')).toBe(true);
});

const STORM: FaultOf<'retry-storm'> = {
  kind: 'retry-storm',
  id: 4,
  atMicros: 1_000,
  durationMicros: 9_000,
  targets: ['s1'],
  perMillion: 1_000_000,
  micros: 20_000,
};

test('retry-storm touches nothing but requests of clients to its targets', () => {
  const { simulation } = fieldUnder([STORM]);
  simulation.kernel.runUntil(STORM.atMicros);
  const copies = (from: string, to: string): number =>
    simulation.kernel.network.arrivals(simulation.nodeNamed(from), simulation.nodeNamed(to), 1).length;
  expect([copies('c1', 's1'), copies('s2', 's1'), copies('s1', 'c1'), copies('c1', 's2')]).toEqual([6, 1, 1, 1]);
});
