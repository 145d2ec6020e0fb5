// Builds a plan without presets or schedules. It shares with them only the definitions of faults and fault models.
import type { Plan } from '../../../src/definition/plan.ts';
import type { System } from '../../../src/definition/systems/system.ts';
import { drawMajority } from '../../../src/nemesis/core.ts';
import { keepWithinFaultModel } from '../../../src/nemesis/fault-model.ts';
import { FAULT_SEPARATOR } from '../../../src/nemesis/fault-separator.ts';
import { behaviorOf, definitionOf, type Fault, FAULTS, isDiskDamage } from '../../../src/nemesis/faults/catalogue.ts';
import { whyInvalid } from '../../../src/nemesis/invalid-faults.ts';
import type { Grudge } from '../../../src/nemesis/partition-shapes.ts';
import type { Topology } from '../../../src/simulation/topology.ts';
import type { PlannedOperation } from '../../../src/workloads/planned-operation.ts';
import { Random } from '../../../src/workloads/random.ts';
import { clusterOf } from './cluster.ts';
import type { FaultOutline, Outline, Period } from './outline.ts';

/** A period with the time at which its load begins. */
type TimedPeriod = Period & { readonly loadAtMicros: number };

export function buildPlan(system: System, outline: Outline): Plan {
  const { topology, settings } = clusterOf(system, outline).cluster;
  const random = new Random(`plan/${outline.seed}`);
  let endMicros = 0;
  const periods = outline.periods.map((period): TimedPeriod => {
    endMicros += period.idleMicros + period.loadMicros;
    return { ...period, loadAtMicros: endMicros - period.loadMicros };
  });
  const operations = system.drawOperations(random.stream('operations'), topology, settings, outline.operations);
  const faults = faultsOf(system, topology, periods);
  const plan = {
    format: 'capcheck-plan/1',
    system: system.name,
    variant: null,
    seed: outline.seed,
    // Pages and file names describe a plan's faults by this name.
    preset: [...new Set(faults.map(({ kind }) => kind))].join(FAULT_SEPARATOR) || 'none',
    outsideFaultModel: null,
    durationMicros: Math.max(endMicros, ...faults.map(({ atMicros, durationMicros }) => atMicros + durationMicros)),
    topology,
    settings,
    operations: spreadOver(periods, operations, system.phases.healMicros),
    faults,
  } as const;
  return outline.healsCoreOnly ? withCore(system, plan, random.stream('core')) : plan;
}

/** Gives each period an equal share of each client's operations, whose delays were drawn for `usualMicros`. */
function spreadOver(
  periods: readonly TimedPeriod[],
  operations: readonly PlannedOperation[],
  usualMicros: number,
): readonly PlannedOperation[] {
  const load = operations.filter(({ phase }) => phase === 'chaos');
  const periodOf = new Map(
    [...Map.groupBy(load, ({ client }) => client).values()].flatMap((own) =>
      own.map((operation, i) => [operation, periods[Math.ceil(((i + 1) * periods.length) / own.length) - 1]!] as const),
    ),
  );
  return operations.map((operation) => {
    const period = periodOf.get(operation);
    if (period === undefined) return operation;
    const thinkMicros = Math.floor((operation.thinkMicros * period.loadMicros * periods.length) / usualMicros);
    return { ...operation, thinkMicros, earliestMicros: period.loadAtMicros + thinkMicros };
  });
}

function faultsOf(system: System, topology: Topology, periods: readonly TimedPeriod[]): readonly Fault[] {
  const faults = periods
    .flatMap((period) => period.faults.map((outline) => ({ outline, atMicros: startOf(outline, period) })))
    .flatMap(({ outline, atMicros }, i) => faultOf(system, topology, outline, { id: i + 1, atMicros }) ?? [])
    .sort((a, b) => a.atMicros - b.atMicros);
  const isAllowed = (fault: Fault): boolean =>
    definitionOf(fault.kind).isOnce !== true || fault === faults.find(({ kind }) => kind === fault.kind);
  return keepWithinFaultModel(faults.filter(isAllowed), system.claim.faultModel);
}

function startOf({ beginsIn, perMille }: FaultOutline, { loadAtMicros, loadMicros, idleMicros }: TimedPeriod): number {
  const spanMicros = beginsIn === 'idle' && idleMicros > 0 ? -idleMicros : loadMicros;
  return loadAtMicros + Math.floor((spanMicros * perMille) / 1_000);
}

/** Undefined if no server can have such a fault. */
function faultOf(
  system: System,
  topology: Topology,
  outline: FaultOutline,
  start: Pick<Fault, 'id' | 'atMicros'>,
): Fault | undefined {
  const { kind, targets } = outline;
  const random = new Random(`fault/${outline.seed}`);
  const servers = topology.servers.map(({ name }) => name);
  const eligible = system.faultTargets?.(kind, topology) ?? servers;
  if (eligible.length === 0) return undefined;
  const durationMicros = definitionOf(kind).lastsMicros ?? outline.durationMicros;
  const interval = { ...start, durationMicros };
  if (kind === 'partition') {
    if (targets === 'primaries') return { kind, ...interval, shape: 'primaries', grudge: {} };
    return { kind, ...interval, shape: 'link', grudge: grudgeOf(random, servers, targets) };
  }
  const names = random.shuffle(eligible).slice(0, targets === 'primaries' ? 1 : targets);
  const fields = behaviorOf(kind, system.faults).draw({
    random,
    faultModel: system.claim.faultModel,
    topology,
    durationMicros,
    shapes: [],
    eligible,
    targets: () => (targets === 'primaries' ? targets : names),
    names: () => names,
  });
  return withAmounts({ kind, ...interval, ...fields } as Fault, outline.amounts);
}

/** Replaces each time and share of a fault, unless its kind refuses the new value. */
function withAmounts(usual: Fault, amounts: FaultOutline['amounts']): Fault {
  const fields = FAULTS.find(({ kind }) => kind === usual.kind)?.fields ?? {};
  return Object.entries(fields).reduce((fault, [name, type]) => {
    if (amounts === undefined || (type !== 'micros' && type !== 'perMillion')) return fault;
    const changed = { ...fault, [name]: amounts[type] };
    return whyInvalid([changed]) === undefined ? changed : fault;
  }, usual);
}

/** Cuts the links between some servers and the others: all of them, or a random half in each direction. */
function grudgeOf(random: Random, servers: readonly string[], size: number): Grudge {
  const side = random.shuffle(servers).slice(0, Math.min(size, servers.length - 1));
  const percent = random.pick([100, 100, 50]);
  const isCut = (from: string, to: string): boolean =>
    side.includes(from) !== side.includes(to) && random.percent(percent);
  return Object.fromEntries(servers.map((to) => [to, servers.filter((from) => isCut(from, to))]));
}

/** Stops the servers outside a core forever. That uses up the redundancy, so no other fault may remove a copy. */
function withCore(system: System, plan: Plan & { readonly durationMicros: number }, random: Random): Plan {
  const { topology, operations, durationMicros } = plan;
  const reader = operations.find(({ phase }) => phase === 'final')?.client;
  const home = topology.clients.find(({ name }) => name === reader)?.home;
  const core = system.drawCore?.(random, topology) ?? drawMajority(random, topology, home);
  const permanent = topology.servers
    .filter(({ name }) => !core.includes(name))
    .map(({ name }, i): Fault => {
      const interval = { id: 1_000 + i, atMicros: random.between(1, durationMicros - 1), durationMicros };
      return { kind: random.pick(['crash', 'pause'] as const), ...interval, targets: [name] };
    });
  const others = plan.faults.filter(({ kind }) => kind !== 'membership-change' && !isDiskDamage(kind));
  return { ...plan, core, faults: [...others, ...permanent] };
}
