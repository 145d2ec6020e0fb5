import { expect, test } from 'vitest';
import { checkRingAgreement } from '../../../../src/models/ringpop/checks/ring-agreement.ts';
import { History } from '../../../../src/history/history.ts';
import { DEFAULT_CONFIG } from '../../../../src/models/ringpop/servers/config.ts';
import { RINGPOP } from '../../../../src/models/ringpop/system.ts';
import { drawTopology } from '../../../../src/models/ringpop/workload.ts';
import { Simulation } from '../../../../src/simulation/simulation.ts';
import type { PlannedOperation } from '../../../../src/workloads/planned-operation.ts';
import { Random } from '../../../../src/workloads/random.ts';
import { drawPlan, simulate } from '../../../helpers/bundled.ts';

const SECOND = 1_000_000;

/** A cluster that has come together. */
function start(operations: readonly PlannedOperation[] = []): Simulation {
  const simulation = new Simulation(5, { phases: RINGPOP.phases });
  const topology = drawTopology(new Random('ringpop scenarios'));
  RINGPOP.build(simulation, { variant: null, topology, settings: { ...DEFAULT_CONFIG }, operations });
  simulation.start();
  simulation.kernel.runUntil(5 * SECOND);
  return simulation;
}

interface Ring {
  readonly members: readonly string[];
  readonly checksum: number;
  readonly owners: Readonly<Record<string, string>>;
}

/** Each node's current report of its ring. */
function ringsOf(simulation: Simulation): ReadonlyMap<string, Ring> {
  const from = simulation.recorder.operations.length;
  simulation.report();
  const reported = simulation.recorder.operations.slice(from).filter(({ f }) => f === 'ring');
  return new Map(reported.map(({ process, value }) => [String(process), value as Ring]));
}

function cut(simulation: Simulation, groups: readonly (readonly string[])[]): () => void {
  const { network } = simulation.kernel;
  const links = groups.flatMap((group) =>
    groups
      .filter((other) => other !== group)
      .flatMap((other) => group.flatMap((a) => other.map((b) => [a, b] as const))),
  );
  for (const [from, to] of links) network.beginCut(from, to);
  return () => {
    for (const [from, to] of links) network.endCut(from, to);
  };
}

const LEFT = ['n1', 'n2', 'n3'];
const RIGHT = ['n4', 'n5', 'n6'];

test('both sides of a partition have an owner for each cell, and find each other again', () => {
  const simulation = start();
  const heal = cut(simulation, [LEFT, RIGHT]);
  simulation.kernel.runUntil(20 * SECOND);
  for (const [node, { members, owners }] of ringsOf(simulation)) {
    const side = LEFT.includes(node) ? LEFT : RIGHT;
    expect(members).toEqual(side);
    for (const owner of Object.values(owners)) expect(side).toContain(owner);
  }
  const checksums = (): number => new Set([...ringsOf(simulation).values()].map(({ checksum }) => checksum)).size;
  expect(checksums()).toBeGreaterThan(1);
  heal();
  simulation.kernel.runUntil(40 * SECOND);
  for (const { members } of ringsOf(simulation).values()) expect(members).toEqual([...LEFT, ...RIGHT]);
  expect(checksums()).toBe(1);
  expect(checkRingAgreement(new History(simulation.recorder.operations)).verdict).toBe('holds');
});

test('a node whose clock was set back is dead to the others until the clock has caught up', () => {
  const simulation = start();
  const node = simulation.nodeNamed('n4');
  node.clock.shift(-60 * SECOND);
  simulation.beginPause(node);
  simulation.kernel.runUntil(15 * SECOND);
  simulation.endPause(node);
  simulation.kernel.runUntil(55 * SECOND);
  expect(ringsOf(simulation).get('n1')?.members).not.toContain('n4');
  simulation.kernel.runUntil(90 * SECOND);
  expect(ringsOf(simulation).get('n1')?.members).toContain('n4');
});

test('a node that restarts with an earlier incarnation takes over the one that the others know', () => {
  const simulation = start();
  const node = simulation.nodeNamed('n4');
  simulation.crash(node);
  node.clock.shift(-60 * SECOND);
  simulation.restart(node);
  simulation.kernel.runUntil(15 * SECOND);
  expect(new Set([...ringsOf(simulation).values()].map(({ checksum }) => checksum)).size).toBe(1);
});

test('the fault outside the fault model breaks the ring by its clock jump, not by its pause', () => {
  const plan = drawPlan({
    system: 'ringpop',
    variant: null,
    seed: 1,
    preset: 'none',
    outsideFaultModel: 'clock-set-back',
    operations: 10,
  });
  expect(checkRingAgreement(simulate(plan).history)).toMatchObject({
    anomalies: expect.arrayContaining([expect.objectContaining({ kind: 'still-dead' })]) as unknown,
  });
  const faults = plan.faults.filter(({ kind }) => kind === 'pause');
  expect(checkRingAgreement(simulate({ ...plan, faults }).history).verdict).toBe('holds');
});

test('the trip store serves soon after its idle leader has lost power', () => {
  const simulation = start([{ id: 1, client: 'c1', phase: 'final', thinkMicros: 0, f: 'trip', value: { trip: 't1' } }]);
  const finalMicros = RINGPOP.phases.finalMicros;
  simulation.kernel.runUntil(finalMicros - 5 * SECOND);
  const leaders = simulation.nodes.filter(({ program }) => program?.isPrimary?.() === true);
  expect(leaders).toHaveLength(1);
  for (const leader of leaders) simulation.losePower(leader);
  simulation.kernel.runUntil(finalMicros + 5 * SECOND);
  const answer = simulation.recorder.operations.find(({ type, f }) => type !== 'invoke' && f === 'trip');
  expect(answer).toMatchObject({ type: 'ok', value: { trip: 't1', status: 'unknown' } });
});

test('a node that leaves gives up its cells, and still accepts requests', () => {
  const simulation = start();
  expect(simulation.nodeNamed('n5').program?.orderMembership?.(false)).toBe(false);
  simulation.kernel.runUntil(10 * SECOND);
  expect(simulation.nodeNamed('n5').program?.orderMembership?.(false)).toBe(true);
  for (const { members } of ringsOf(simulation).values()) expect(members).toEqual(['n1', 'n2', 'n3', 'n4', 'n6']);
  simulation.nodeNamed('n5').program?.orderMembership?.(true);
  simulation.kernel.runUntil(20 * SECOND);
  for (const { members } of ringsOf(simulation).values()) expect(members).toHaveLength(6);
});

test('a node that has left, and to which all others are dead, serves alone', () => {
  const simulation = start();
  const others = ['n1', 'n2', 'n3', 'n4', 'n6'];
  const node = simulation.nodeNamed('n5').program;
  for (const name of others.slice(0, 3)) simulation.crash(simulation.nodeNamed(name));
  simulation.kernel.runUntil(15 * SECOND);
  for (const name of others.slice(3)) simulation.crash(simulation.nodeNamed(name));
  simulation.kernel.runUntil(30 * SECOND);
  expect(node?.orderMembership?.(false)).toBe(false);
  const { members, owners } = ringsOf(simulation).get('n5') ?? {};
  expect(members).toEqual([]);
  expect(new Set(Object.values(owners ?? {}))).toEqual(new Set(['n5']));
});

test("a driver who reports to one node is visible through every node, since all forward to the cell's owner", () => {
  const { clients } = drawTopology(new Random('ringpop scenarios'));
  expect(new Set(clients.map(({ home }) => home)).size).toBeGreaterThan(1);
  const place = { phase: 'chaos', value: { driver: 'd1', cell: 'harbour' } } as const;
  const operations = clients.map(({ name: client }, id): PlannedOperation => {
    const [f, thinkMicros] = id === 0 ? ['locate', 5 * SECOND] : ['nearby', 5.2 * SECOND];
    return { ...place, id, client, f, thinkMicros };
  });
  const simulation = start(operations);
  simulation.kernel.runUntil(6 * SECOND);
  const answers = simulation.recorder.operations.filter(({ type, f }) => type === 'ok' && f === 'nearby');
  expect(answers).toMatchObject(clients.slice(1).map(() => ({ value: { drivers: ['d1'] } })));
});
