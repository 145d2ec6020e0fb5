import { expect, test } from 'vitest';
import type { Plan } from '../../../src/definition/plan.ts';
import type { Fault, FaultOf } from '../../../src/nemesis/faults/catalogue.ts';
import { areApart } from '../../../src/nemesis/test-limits.ts';
import { drawPlan } from '../../../src/search/plans/draw-plan.ts';
import { command } from '../../../src/services/definition/nodes/command.ts';
import { node } from '../../../src/services/definition/nodes/node.ts';
import type { TestDefinition } from '../../../src/services/definition/tests/test-definition.ts';
import { supportsFault } from '../../../src/services/simulated/service-faults.ts';
import { etcd } from '../../../src/services/stores/etcd/etcd.ts';
import { set } from '../../../src/workloads/catalogue/objects.ts';
import { during } from '../../helpers/service-run.ts';
import { serviceTest, unstartedSystem } from '../../helpers/service-test.ts';

const testOf = (options: Pick<TestDefinition, 'nodes'> & Partial<TestDefinition>) =>
  serviceTest({ workload: set(), client: () => ({}), ...options });

function drawPlans(options: Parameters<typeof testOf>[0]): readonly Plan[] {
  const system = unstartedSystem(testOf(options));
  return Array.from({ length: 10 }, (_, i) => drawPlan(system, { ...system.defaults, seed: i + 1 }));
}

const isStall = (fault: Fault): fault is FaultOf<'stalled-thread'> => fault.kind === 'stalled-thread';
const endOf = ({ atMicros, durationMicros }: Fault): number => atMicros + durationMicros;
const COMMAND = { api: command(['./server']) };

test('commands have stalls by default, and one seed in ten has nothing else', () => {
  const sweeps = drawPlans({ nodes: COMMAND }).filter(({ schedule }) => schedule === 'stalled-thread-sweep');
  expect(sweeps.map(({ faults }) => faults.length > 0 && faults.every(isStall))).toEqual([true]);
});

test('a node() has no stalls, and says why', () => {
  const nodes = { api: node('none.js') };
  expect(drawPlans({ nodes }).flatMap(({ faults }) => faults.filter(isStall))).toEqual([]);
  expect(supportsFault(testOf({ nodes }), 'stalled-thread')).toContain('requires a command()');
});

test.each([
  ['a command', { nodes: COMMAND, faults: ['stalled-thread'] as const }],
  ['a cluster', { nodes: { n: etcd() } }],
])('no two windows of %s have the same turn', (_, options) => {
  const turns = drawPlans(options).flatMap(({ faults }) => faults.filter(isStall).map(({ turn }) => turn));
  expect(turns.length).toBeGreaterThan(4);
  expect(new Set(turns).size).toBe(turns.length);
});

test('in a cluster, stalls surround some of the outages', () => {
  const options = { nodes: { n: etcd() }, faults: ['pause', 'stalled-thread'] as const, timeLimitMillis: 60_000 };
  for (const { faults } of drawPlans(options)) {
    const stalls = faults.filter(isStall);
    expect(stalls.length).toBeGreaterThan(0);
    expect(stalls.length).toBeLessThan(faults.length / 3);
    for (const stall of stalls) {
      const outage = faults.find((one) => !isStall(one) && one.atMicros === stall.atMicros + stall.catchMicros!)!;
      expect(endOf(stall)).toBeGreaterThanOrEqual(endOf(outage));
    }
  }
});

test('if faults may not overlap, stalls take turns of their own', () => {
  const faults = ['pause', 'stalled-thread'] as const;
  for (const plan of drawPlans({ nodes: { n: etcd() }, faults, faultLimits: { overlap: false } }))
    expect([plan.faults.some(isStall), areApart(plan.faults)]).toEqual([true, true]);
});

test('stalls count as apart from each other, but not from other faults', () => {
  const stall = (fromMs: number): Fault => ({ kind: 'stalled-thread', ...during(fromMs, 30), targets: [], micros: 1 });
  const pause = (fromMs: number): Fault => ({ kind: 'pause', ...during(fromMs, 50), targets: [] });
  expect(areApart([stall(10), stall(20), pause(30)])).toBe(true);
  expect(areApart([stall(10), stall(20), pause(25)])).toBe(false);
});
