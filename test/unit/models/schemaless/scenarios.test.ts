import { expect, test } from 'vitest';
import { BROKEN_INVARIANT, type BrokenInvariant } from '../../../../src/history/observations.ts';
import { replicaConvergence } from '../../../../src/models/parts/checks/replica-states.ts';
import { Layout } from '../../../../src/models/schemaless/servers/layout.ts';
import { SCHEMALESS } from '../../../../src/models/schemaless/system.ts';
import { drawTopology } from '../../../../src/models/schemaless/workload.ts';
import type { Fault } from '../../../../src/nemesis/faults/catalogue.ts';
import { Simulation } from '../../../../src/simulation/simulation.ts';
import type { PlannedOperation } from '../../../../src/workloads/planned-operation.ts';
import { Random } from '../../../../src/workloads/random.ts';
import { drawPlan, simulate } from '../../../helpers/bundled.ts';
import { inVariant } from '../../../helpers/models/in-variant.ts';

const checkConvergence = replicaConvergence('replica-state', false).check;

const SECOND = 1_000_000;
const CLUSTERS = ['cells-1', 'cells-2', 'cells-3'];
const ROWS = ['a', 'b', 'c', 'd', 'e', 'f'];

function start(operations: readonly PlannedOperation[]): Simulation {
  const simulation = new Simulation(5, { phases: SCHEMALESS.phases });
  const topology = drawTopology(new Random('schemaless scenarios'));
  SCHEMALESS.build(simulation, { variant: null, topology, settings: { shards: 8 }, operations });
  simulation.start();
  return simulation;
}

const leadersOf = ({ nodes }: Simulation): readonly string[] =>
  nodes.filter(({ program }) => program?.isPrimary?.() === true).map(({ name }) => name);

test('a follower takes the place of a leader that lost its disk, and has every cell', () => {
  const planned = (id: number, thinkMicros: number, f: string, value: object): PlannedOperation => {
    return { id, client: 'c1', phase: 'chaos', thinkMicros, f, value };
  };
  const writes = ROWS.map((row, id) =>
    planned(id, 1_000, 'write-cell', { row, column: 'base', ref: 1, body: [null, row] }),
  );
  const reads = ROWS.map((row, i) => planned(10 + i, i === 0 ? 9 * SECOND : 1_000, 'read-row', { row }));
  const simulation = start([...writes, ...reads]);
  simulation.kernel.runUntil(SECOND);
  const first = CLUSTERS.map((cluster) => `${cluster}a`);
  expect(leadersOf(simulation)).toEqual(first);
  for (const name of first) {
    const leader = simulation.nodeNamed(name);
    simulation.loseDisk(leader);
    simulation.kernel.runUntil(simulation.kernel.nowMicros + SECOND / 2);
    simulation.restart(leader);
    simulation.kernel.runUntil(simulation.kernel.nowMicros + 2 * SECOND);
  }
  expect(leadersOf(simulation).map((name) => name.slice(0, -1))).toEqual(CLUSTERS);
  for (const name of first) expect(leadersOf(simulation)).not.toContain(name);
  simulation.kernel.runUntil(12 * SECOND);
  const found = simulation.recorder.operations.filter(({ f, type }) => f === 'read-row' && type === 'ok');
  expect(found.map(({ value, answeredBy }) => [(value as { cells: unknown[] }).cells.length, answeredBy])).toEqual(
    ROWS.map(() => [1, 'leader']),
  );
});

test('a worker that has missed a failover finds the new leader with its first request', () => {
  const value = { row: 'a', column: 'base', ref: 1, body: [null, 'a'] };
  const simulation = start([{ id: 0, client: 'c1', phase: 'final', thinkMicros: 0, f: 'write-cell', value }]);
  simulation.kernel.runUntil(SECOND);
  for (const name of leadersOf(simulation)) simulation.loseDisk(simulation.nodeNamed(name));
  simulation.kernel.runUntil(SCHEMALESS.phases.finalMicros + 3 * SECOND);
  expect(simulation.recorder.operations.find(({ type }) => type === 'ok')).toMatchObject({ acceptedBy: 'leader' });
});

/** One row of the first cluster is written at 1 s, and read at 6 s. Returns the last answer, and the broken invariants. */
function failOver(faults: readonly object[], variant: string | null = null) {
  const plan = drawPlan({
    system: 'schemaless',
    variant,
    seed: 1,
    preset: 'none',
    outsideFaultModel: null,
    operations: 0,
  });
  const row = ROWS.find((name) => new Layout({ clusters: [[], [], []], shards: 3 }).shardOf(name) === 0);
  const client = { client: 'c2', phase: 'chaos' } as const;
  const value = { row, column: 'base', ref: 1, body: [null, 1] };
  const reads = [5 * SECOND, 1_000, 1_000].map((thinkMicros, i) => {
    return { ...client, id: 1 + i, thinkMicros, f: 'read-row', value: { row } };
  });
  const { history } = simulate({
    ...plan,
    settings: { shards: 3 },
    topology: { ...plan.topology, servers: plan.topology.servers.map((server) => ({ ...server, region: 'one' })) },
    operations: [{ ...client, id: 0, thinkMicros: SECOND, f: 'write-cell', value }, ...reads],
    faults: faults.map((fault, id) => ({ id, ...fault }) as Fault),
  });
  const { value: found, answeredBy } = history.of('read-row').at(-1)!.completion!;
  const broken = history.observations(BROKEN_INVARIANT).map((line) => (line.value as BrokenInvariant).invariant);
  return { cells: (found as { cells?: unknown[] }).cells?.length, answeredBy, broken };
}

function down(server: string, from: number, until: number, kind = 'crash'): object {
  return { kind, atMicros: from * SECOND, durationMicros: (until - from) * SECOND, targets: [`cells-1${server}`] };
}

test('a follower replaces a leader that stays dead', () => {
  expect(failOver([down('a', 2, 10)])).toEqual({ cells: 1, answeredBy: 'leader', broken: [] });
});

test('a follower that missed a committed cell is not promoted, although it notices the silence first', () => {
  // The complete follower restarts when the lagging one is already asking for votes.
  const faults = [down('b', 0.5, 2), down('a', 2, 10), down('c', 2, 4)];
  expect(failOver(faults)).toEqual({ cells: 1, answeredBy: 'leader', broken: [] });
  expect(failOver(faults, 'promotes-lagging-replica').broken).toContain('a promoted follower is not behind its voters');
});

test('a server that lost its disk does not help to promote a follower that lacks what it had acknowledged', () => {
  const grudge = { 'cells-1b': ['cells-1a'] };
  const lag = { kind: 'partition', shape: 'halves', atMicros: SECOND / 2, durationMicros: 2 * SECOND, grudge };
  // The third server has only its floor to show that b is behind: a answers its query, and then stays dead.
  const faults = [lag, down('c', 2, 2.125, 'disk-loss'), down('a', 2.14, 10)];
  expect(failOver(faults).answeredBy).not.toBe('leader');
});

test('a cluster whose disks are all lost begins again', () => {
  const cell = { row: 'a', column: 'base', ref: 1, body: [null, 'a'] };
  const write: PlannedOperation = {
    id: 1,
    client: 'c1',
    phase: 'chaos',
    thinkMicros: 4 * SECOND,
    f: 'write-cell',
    value: cell,
  };
  const simulation = start([write]);
  simulation.kernel.runUntil(SECOND);
  const storage = simulation.nodes.filter(({ name }) => name.startsWith('cells-'));
  for (const server of storage) simulation.loseDisk(server);
  for (const server of storage) simulation.restart(server);
  simulation.kernel.runUntil(9 * SECOND);
  const written = simulation.recorder.operations.filter(({ f }) => f === 'write-cell').map(({ type }) => type);
  expect(written).toEqual(['invoke', 'ok']);
});

test('a shard is given away only once its freeze survives a power loss', () => {
  const placeOf = (i: number) => ({ rack: `rack-${i}`, zone: `zone-${i}`, region: `region-${i}` });
  const leaders = CLUSTERS.map((cluster, i) => ({ name: `${cluster}a`, votes: true, quorum: cluster, ...placeOf(i) }));
  const client = { client: 'c1', phase: 'chaos' } as const;
  const cell = { row: 'trip-2b', column: 'base', ref: 1, body: ['cy', 84] };
  const targets = ['cells-3a'];
  const { history } = simulate({
    format: 'capcheck-plan/1',
    system: 'schemaless',
    variant: null,
    seed: 1907,
    preset: 'everything',
    outsideFaultModel: null,
    settings: { shards: 4 },
    topology: {
      servers: [...leaders, { name: 'worker-1', votes: false, ...placeOf(0) }],
      clients: [{ name: 'c1', home: 'worker-1', ...placeOf(0) }],
    },
    operations: [
      { ...client, id: 84, thinkMicros: 2_000, f: 'write-cell', value: cell },
      { ...client, id: 90, thinkMicros: 1_000, f: 'move-shard', value: { shard: 2, to: 0 } },
    ],
    // The crash leaves the freeze in the page cache, and the power loss takes it from there.
    faults: [
      { kind: 'stalled-disk', id: 10001, atMicros: 1_000, durationMicros: 360_000, targets },
      { kind: 'crash', id: 2003, atMicros: 203_000, durationMicros: 13_000, targets },
      { kind: 'power-loss', id: 10002, atMicros: 340_000, durationMicros: 10_000, targets },
    ],
    steadyLatency: true,
  });
  // Each shard has one owner.
  expect(checkConvergence(history).exercised).toMatchObject({ keys: 4, comparedReplicas: 0 });
});

test.each([
  [null, ['ann', 7]],
  ['old-version-misreads', [7]],
])('with variant %s, a cell of version 2 reads %j after a rollback', (variant, body) => {
  const client = { client: 'c1', phase: 'chaos', thinkMicros: 2 * SECOND } as const;
  const simulation = start([
    { ...client, id: 0, f: 'write-cell', value: { row: 'a', column: 'base', ref: 1, body: ['ann', 7] } },
    { ...client, id: 1, f: 'read-row', value: { row: 'a' } },
  ]);
  inVariant(SCHEMALESS, variant, () => {
    simulation.kernel.runUntil(SECOND);
    for (const version of [2, 1]) {
      for (const node of simulation.nodes.filter(({ role }) => role === 'server')) {
        node.version = version;
        simulation.crash(node);
        simulation.restart(node);
      }
      simulation.kernel.runUntil(simulation.kernel.nowMicros + 2 * SECOND);
    }
  });
  expect(simulation.recorder.operations.findLast(({ f }) => f === 'read-row')?.value).toMatchObject({
    cells: [{ body }],
  });
});
