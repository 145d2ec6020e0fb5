// Compares the plans of each preset with its description, on the topologies of all reference systems.
import { expect, test } from 'vitest';
import type { Plan } from '../../../src/definition/plan.ts';
import type { System } from '../../../src/definition/systems/system.ts';
import type { Fault } from '../../../src/nemesis/faults/catalogue.ts';
import { PARTITION_SHAPES } from '../../../src/nemesis/partition-shapes.ts';
import { type PresetName, PRESETS } from '../../../src/nemesis/preset.ts';
import { drawPlan } from '../../../src/search/plans/draw-plan.ts';
import { simulate } from '../../../src/search/plans/run-plan.ts';
import { accountForFaults } from '../../../src/search/plans/skipped-faults.ts';
import { systemNamed, SYSTEMS } from '../../helpers/bundled.ts';

const SEEDS = Array.from({ length: 20 }, (_, i) => i + 1);

const linksOf = (fault: Fault): readonly (readonly string[])[] =>
  fault.kind === 'partition' ? Object.entries(fault.grudge).flatMap(([to, all]) => all.map((from) => [from, to])) : [];
const hasOnly = ({ faults }: Plan, kinds: RegExp): boolean => faults.every(({ kind }) => kinds.test(kind));
const areApart = (faults: readonly Fault[]): boolean =>
  faults.slice(1).every(({ atMicros }, i) => atMicros >= faults[i]!.atMicros + faults[i]!.durationMicros);

function eligibleFor({ kind }: Pick<Fault, 'kind'>, { topology }: Plan, system: System): readonly string[] {
  return system.faultTargets?.(kind, topology) ?? topology.servers.map(({ name }) => name);
}

/** Whether each fault hits all servers of one zone or region that it can hit, and no others. */
function hitsWhole(place: 'zone' | 'region', plan: Plan, system: System): boolean {
  const { servers } = plan.topology;
  return plan.faults.every((fault) =>
    servers.some((member) => {
      const inside = servers.filter((server) => server[place] === member[place]).map(({ name }) => name);
      if (fault.kind !== 'partition')
        return (
          String(fault.targets) === String(inside.filter((name) => eligibleFor(fault, plan, system).includes(name)))
        );
      const links = linksOf(fault);
      const crosses = (link: readonly string[]): boolean => link.filter((name) => inside.includes(name)).length === 1;
      return links.every(crosses) && links.length === 2 * inside.length * (servers.length - inside.length);
    }),
  );
}

/** The one fault that lasts until the heal, if the others end early enough to leave ten seconds after a failover. */
function lastingFault({ faults, durationMicros = 0, priorities }: Plan, { claim }: System): Fault | undefined {
  const endOf = (fault: Fault): number => fault.atMicros + fault.durationMicros;
  const [lasting, another] = faults.filter((fault) => endOf(fault) > durationMicros);
  const changes = faults.map((fault) => (fault === lasting ? fault.atMicros : endOf(fault)));
  const isStable = Math.max(...changes) + (claim.failoverMicros ?? 0) + 10_000_000 <= durationMicros;
  return isStable && another === undefined && priorities === undefined ? lasting : undefined;
}

const PROMISES: Record<Exclude<PresetName, 'startup'>, (plan: Plan, system: System) => boolean> = {
  none: ({ faults, priorities }) => faults.length === 0 && priorities === undefined,
  'chaos-monkey': (plan) => hasOnly(plan, /crash|power-loss/),
  'latency-monkey': (plan) => hasOnly(plan, /delay|reordering/),
  'chaos-gorilla': (plan, system) => hasOnly(plan, /power-loss|partition/) && hitsWhole('zone', plan, system),
  'chaos-kong': (plan, system) => hasOnly(plan, /power-loss|crash/) && hitsWhole('region', plan, system),
  doctor: (plan) =>
    hasOnly(plan, /^(pause|delay|loss)$/) &&
    new Set(plan.faults.flatMap((fault) => ('targets' in fault ? fault.targets : []))).size === 1,
  janitor: (plan) => hasOnly(plan, /(full|slow|stalled)-disk|slow-cpu/),
  conformity: (plan) => hasOnly(plan, /upgrade|clock-rates|restart|membership/),
  gameday: (plan, system) =>
    areApart(plan.faults) &&
    (['partition', 'crash', 'mid-write-power-loss', 'pause', 'clock-drift', 'delay'] as const)
      .filter((kind) => system.claim.faultModel.faults.includes(kind))
      .every((kind) => plan.faults.filter((fault) => fault.kind === kind).length === 1),
  'leap-second': (plan) => hasOnly(plan, /leap-second/) && plan.faults.length <= 1,
  'split-brain': (plan) => hasOnly(plan, /partition/),
  swizzle: ({ faults }) =>
    faults.every((fault) =>
      fault.kind === 'partition'
        ? fault.shape === 'swizzle' && linksOf(fault).length === 2
        : fault.kind === 'mid-write-power-loss',
    ),
  flapping: (plan) => hasOnly(plan, /partition/) && areApart(plan.faults) && plan.faults.length > 3,
  'power-flicker': (plan, system) =>
    plan.faults.every(
      (fault) => fault.kind === 'power-loss' && 2 * fault.targets.length > eligibleFor(fault, plan, system).length,
    ),
  'loose-cables': ({ faults }) =>
    !areApart(faults.filter(({ kind }) => kind === 'partition')) &&
    faults.every((fault) =>
      fault.kind === 'partition' ? new Set(linksOf(fault).flat()).size === 2 : fault.targets.length === 1,
    ),
  ambush: ({ ambush }) => ambush !== undefined,
  'bad-clocks': (plan) => plan.faults.every(({ kind }) => kind.startsWith('clock-')),
  'retry-storm': (plan) => hasOnly(plan, /retry|herd|hot-key|slow-(cpu|dependency)|malformed/),
  'foul-network': (plan) => hasOnly(plan, /corruption|duplicate|clog|heavy-tail|bandwidth|reset/),
  'dead-node': (plan, system) => lastingFault(plan, system) !== undefined && plan.core === undefined,
  'bad-link'(plan, system) {
    const fault = lastingFault(plan, system);
    const links = fault === undefined ? [] : linksOf(fault);
    return links[0]?.some((end) => links.every((link) => link.includes(end))) === true;
  },
  'gray-failure'(plan, system) {
    const fault = lastingFault(plan, system);
    return (
      fault !== undefined && /stalled|loss|lost|slow|delay|clog|malformed/.test(fault.kind) && !/power/.test(fault.kind)
    );
  },
  'fault-in-fault'(plan, system) {
    const outer = lastingFault(plan, system);
    return outer !== undefined && plan.faults.some(({ atMicros }) => atMicros > outer.atMicros);
  },
  'never-heals'(plan, system) {
    const fault = lastingFault(plan, system);
    const isOutside = (name: string): boolean => plan.core?.includes(name) === false;
    if (fault?.kind === 'partition') return linksOf(fault).every((link) => link.some(isOutside));
    return fault !== undefined && fault.targets !== 'primaries' && fault.targets.every(isOutside);
  },
  'core-heal': ({ core, faults }) => core !== undefined && faults.some(({ id }) => id === 800_000),
  everything: ({ faults, ambush }) => faults.length > 0 || ambush !== undefined,
};

test.each(PRESETS)('$name: $description', ({ name: preset, kinds, isOpen }) => {
  const struck: string[] = [];
  const drawn = SYSTEMS.flatMap((system) =>
    (isOpen ? Array.from({ length: 150 }, (_, i) => i + 1) : SEEDS).flatMap((seed) => {
      const plan = drawPlan(system, { seed, preset, operations: 0 });
      expect(PROMISES[preset as keyof typeof PROMISES](plan, system), `${system.name}, seed ${seed}`).toBe(true);
      struck.push(...Object.keys(plan.ambush?.targets ?? {}));
      return plan.faults;
    }),
  );
  const missing = kinds.filter((kind) => !struck.includes(kind) && !drawn.some((fault) => fault.kind === kind));
  // The fault model keeps these kinds away from all other faults, so an ambush can't have them.
  const apart = preset === 'ambush' ? ['disk-loss', 'mid-write-power-loss'] : [];
  expect(missing.filter((kind) => !apart.includes(kind))).toEqual([]);
  const partitions = drawn.filter((fault) => fault.kind === 'partition');
  // The primaries are found when the fault begins.
  expect(partitions.filter((fault) => fault.shape !== 'primaries' && linksOf(fault).length === 0)).toEqual([]);
  if (preset === 'split-brain')
    expect(new Set(partitions.map(({ shape }) => shape))).toEqual(new Set(PARTITION_SHAPES));
});

test.each(PARTITION_SHAPES.filter((shape) => shape !== 'swizzle'))('--faults %s draws no other shape', (preset) => {
  const faults = SEEDS.flatMap((seed) => drawPlan(systemNamed('geo'), { seed, preset, operations: 0 }).faults);
  expect(new Set(faults.map((fault) => 'shape' in fault && fault.shape))).toEqual(new Set([preset]));
});

test('a partition between regions is skipped, with a reason, if there is only one region', () => {
  const system = systemNamed('twitter');
  const plan = drawPlan(system, { seed: 1, preset: 'region', operations: 1 });
  expect(plan.faults).toEqual([]);
  expect(accountForFaults(system, simulate(system, plan))).toEqual({
    skipped: [{ kind: 'partition', reason: 'no link was cut, since all servers were on one side' }],
    isUntested: true,
  });
});
