import { describe, expect, test } from 'vitest';
import type { Plan } from '../../../../src/definition/plan.ts';
import type { Fault } from '../../../../src/nemesis/faults/catalogue.ts';
import { fixFaults, mergeFaults, simplerValues, withoutServer } from '../../../../src/search/shrink/faults.ts';
import { dropIdleClients, dropServers } from '../../../../src/search/shrink/nodes.ts';
import { dropSteps, keepOperations, numberValues } from '../../../../src/search/shrink/operations.ts';
import type { Best, Pass } from '../../../../src/search/shrink/pass.ts';
import { narrowTime, roundTimes } from '../../../../src/search/shrink/time.ts';
import { buildTopology, serverRow } from '../../../../src/simulation/topology.ts';
import { bestOf, crashOf, plannedWrite, smallPlan } from '../../../helpers/small-plan.ts';

/** All plans that a pass tries when none shows the anomaly. */
function triedBy(pass: Pass, best: Best): readonly Plan[] {
  const tried: Plan[] = [];
  for (let step = pass.begin(best); step !== undefined; step = step.onFailure()) tried.push(step.candidate);
  return tried;
}

describe('operations', () => {
  test('the remaining operations keep their start times', () => {
    const plan = smallPlan([0, 1, 2, 3].map((id) => plannedWrite(id, 'c1')));
    const { operations } = keepOperations(bestOf(plan, 5_000), ({ id }) => id === 1 || id === 3);
    // The second began after 2 s and one operation of 5 ms; the last a second, an operation and a second later.
    expect(operations.map(({ id, thinkMicros }) => [id, thinkMicros])).toEqual([
      [1, 2_005_000],
      [3, 2_005_000],
    ]);
  });

  test('an operation that was never invoked inherits the delays of those dropped before it', () => {
    const plan = smallPlan([plannedWrite(0, 'operator', 300), plannedWrite(1, 'operator', 20)]);
    const unseen: Best = { ...bestOf(plan), timing: new Map() };
    expect(keepOperations(unseen, ({ id }) => id === 1).operations).toEqual([plannedWrite(1, 'operator', 320)]);
  });

  test('transactions lose a step at a time, registers keep their key and value', () => {
    const txn = {
      ...plannedWrite(0, 'c1'),
      f: 'txn',
      value: [
        ['r', 1, null],
        ['append', 2, 7],
      ],
    } as const;
    const values = triedBy(dropSteps, bestOf(smallPlan([txn, plannedWrite(1, 'c1')]))).map(({ operations }) =>
      operations.map(({ value }) => value),
    );
    expect(values).toEqual([
      [[['append', 2, 7]], ['x', 1]],
      [[['r', 1, null]], ['x', 1]],
    ]);
  });

  test('equal values get equal numbers', () => {
    const write = (id: number, value: unknown) => ({ ...plannedWrite(id, 'c1'), value });
    const [plan] = triedBy(numberValues, bestOf(smallPlan([write(0, ['x', 70]), write(1, { item: 'i', n: [9, 70] })])));
    expect(plan?.operations.map(({ value }) => value)).toEqual([['x', 1], { item: 'i', n: [2, 1] }]);
  });
});

describe('faults', () => {
  test('numbers approach zero without reaching it, and names are removed one by one', () => {
    expect(simplerValues(750)).toEqual([375, 700]);
    expect(simplerValues(-3)).toEqual([-1]);
    expect(simplerValues(1)).toEqual([]);
    expect(simplerValues(['n1'])).toEqual([]);
    expect(simplerValues(['n1', 'n2'])).toEqual([['n2'], ['n1']]);
    expect(simplerValues({ n1: ['n2', 'n3'], n2: ['n1'] })).toEqual([
      { n2: ['n1'] },
      { n1: ['n2', 'n3'] },
      { n1: ['n3'], n2: ['n1'] },
      { n1: ['n2'], n2: ['n1'] },
    ]);
  });

  test('a removed server is neither a target nor part of a partition', () => {
    const cut: Fault = {
      kind: 'partition',
      id: 1,
      atMicros: 0,
      durationMicros: 1,
      shape: 'halves',
      grudge: { n1: ['n2'], n2: ['n1'], n3: ['n1', 'n2'] },
    };
    expect(withoutServer(cut, 'n2')).toEqual({ ...cut, grudge: { n3: ['n1'] } });
    expect(withoutServer(crashOf(1, 'n2', 0), 'n2')).toBeUndefined();
    expect(withoutServer({ ...crashOf(1, 'n2', 0), kind: 'crash', targets: 'primaries' }, 'n2')).toBeDefined();
  });

  test('a fault with dynamic targets is replaced by its resolved form', () => {
    const trap: Fault = {
      kind: 'mid-write-power-loss',
      id: 7,
      atMicros: 0,
      durationMicros: 9_000_000,
      targets: ['n1', 'n2'],
      outageMicros: 500,
    };
    const observedFaults = [
      { fault: 7, kind: 'power-loss', atMicros: 123, durationMicros: 500, resolved: { targets: ['n2'] } },
    ];
    const tried = triedBy(fixFaults, { ...bestOf(smallPlan([], [trap])), observedFaults });
    expect(tried[0]?.faults).toEqual([
      { kind: 'power-loss', id: 8, atMicros: 123, durationMicros: 500, targets: ['n2'] },
    ]);
    const ids = tried.flatMap(({ faults }) => faults.map(({ id }) => id));
    expect(new Set(ids).size).toBe(tried.length);
  });

  test('merges two faults of a kind, over their combined interval or that of either', () => {
    const plan = smallPlan([], [crashOf(1, 'n1', 1_000, 500), crashOf(2, 'n2', 1_200, 900)]);
    const both = { kind: 'crash', id: 1, targets: ['n1', 'n2'] };
    expect(triedBy(mergeFaults, bestOf(plan)).map(({ faults }) => faults)).toEqual([
      [{ ...both, atMicros: 1_000, durationMicros: 1_100 }],
      [{ ...both, atMicros: 1_000, durationMicros: 500 }],
      [{ ...both, atMicros: 1_200, durationMicros: 900 }],
    ]);
  });
});

describe('machines', () => {
  const DROP_SERVERS = dropServers(buildTopology(smallPlan([]).topology.servers));

  test('drops all idle clients but one', () => {
    const idle = triedBy(dropIdleClients, bestOf(smallPlan([]))).at(-1);
    expect(idle?.topology.clients).toHaveLength(1);
    const [busy] = triedBy(dropIdleClients, bestOf(smallPlan([plannedWrite(0, 'c1')])));
    expect(busy?.topology.clients.map(({ name }) => name)).toEqual(['c1']);
  });

  test('drops a server with its faults, moves its clients, and keeps three voters', () => {
    const plan = smallPlan([plannedWrite(0, 'c2')], [crashOf(1, 'n4', 0), crashOf(2, 'n1', 5)]);
    const [first] = triedBy(DROP_SERVERS, bestOf(plan));
    expect(first?.topology.servers.map(({ name }) => name)).toEqual(['n1', 'n2', 'n3']);
    expect(first?.topology.clients.map(({ home }) => home)).toEqual(['n3', 'n1']);
    expect(first?.faults).toEqual([crashOf(2, 'n1', 5)]);
    expect(triedBy(DROP_SERVERS, bestOf(first ?? plan))).toEqual([]);
  });

  test('clients move only to a server that had clients, and the last such server stays', () => {
    const shops = serverRow('shop-', 2, { votes: false });
    const topology = buildTopology([...serverRow('n', 3), ...shops], { homes: shops });
    const pass = dropServers(topology);
    const tried = triedBy(pass, bestOf({ ...smallPlan([plannedWrite(0, 'c2')]), topology }));
    expect(tried.map((plan) => plan.topology.clients.map(({ home }) => home))).toEqual([
      ['shop-1', 'shop-1'],
      ['shop-2', 'shop-2'],
    ]);
    expect(triedBy(pass, bestOf(tried[0]!))).toEqual([]);
  });

  test('the servers that heal stay a majority', () => {
    const plan = smallPlan([plannedWrite(0, 'c2')]);
    const [fourth] = plan.topology.servers.slice(-1);
    const topology = { ...plan.topology, servers: [...plan.topology.servers, { ...fourth!, name: 'n5' }] };
    const tried = triedBy(DROP_SERVERS, bestOf({ ...plan, topology, core: ['n1', 'n2', 'n3'] }));
    // Two of four is not a majority, so only n4 or n5 can be dropped.
    expect(tried.map(({ core }) => core?.length)).toEqual([3, 3]);
  });

  test('a client that moves is served by the quorum of its new server', () => {
    const plan = smallPlan([plannedWrite(0, 'c2')]);
    const servers = plan.topology.servers.map((server) => ({ ...server, quorum: 'east' }));
    const [first] = triedBy(DROP_SERVERS, bestOf({ ...plan, topology: { ...plan.topology, servers } }));
    expect(first?.topology.clients.map(({ quorum }) => quorum)).toEqual([undefined, 'east']);
  });
});

describe('time', () => {
  test('removes intervals in which nothing begins or ends', () => {
    const plan = smallPlan([plannedWrite(0, 'c1', 1_000_000)], [crashOf(1, 'n1', 3_000_000, 200_000)]);
    const [noLead] = triedBy(narrowTime, bestOf(plan));
    // The operation begins after a millisecond; the crash is 999 ms earlier too, and as long as before.
    expect(noLead?.operations[0]?.thinkMicros).toBe(1_000);
    expect(noLead?.faults[0]).toMatchObject({ atMicros: 2_001_000, durationMicros: 200_000 });
  });

  test('rounds times, coarsest first', () => {
    const plan = smallPlan([plannedWrite(0, 'c1', 123_456)]);
    const thinks = triedBy(roundTimes, bestOf(plan)).map(({ operations }) => operations[0]?.thinkMicros);
    expect(thinks).toEqual([200_000, 130_000, 124_000]);
  });
});

test('a retry that ran outlives the operation that it repeated', () => {
  const operations = [plannedWrite(0, 'c1'), { ...plannedWrite(1, 'c1'), retryOf: 0 }];
  const [retry] = keepOperations(bestOf(smallPlan(operations)), ({ id }) => id === 1).operations;
  expect(retry).not.toHaveProperty('retryOf');
});
