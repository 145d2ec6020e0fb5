// Replication masks a single fault, so many bugs need a second fault at just the right moment. Independent timing would
// rarely achieve that in a short run, so two consecutive turns are combined within their original time slot.
import type { Random } from '../../workloads/random.ts';
import { drawFault, type FaultField, type Turns } from '../draw-fault.ts';
import type { Interval } from '../fault-definition.ts';
import { definitionOf, type Fault, type FaultKind, isCallFault } from '../faults/catalogue.ts';
import { isAimedAtLeader } from '../faults/custom.ts';
import { separate } from '../faults/partition.ts';
import type { Preset } from '../preset.ts';
import { minorityOf } from '../test-limits.ts';

const COMBINED_PERCENT = 60;
const QUORUM_CHANGE_PERCENT = 40;
const ALL_OTHERS_PERCENT = 50;
/** A quick restart lasts a fault's duration divided by this number. */
const RESTARTS_PER_FAULT = 8;
/**
 * Delays span 11 powers of two, a factor of 2,048, because a write takes about a millisecond while an election takes
 * seconds.
 */
const DELAY_HALVINGS = 11;
/** An offset that keeps added faults' ids distinct from the regular ids. */
const ADDED_ID = 500_000;
/** The kinds that keep a host from replicating, and leave its data intact. */
const SEPARATING: readonly FaultKind[] = ['partition', 'pause', 'crash'];

interface Setting {
  readonly random: Random;
  readonly preset: Preset;
  readonly field: FaultField;
  readonly faultMicros: number;
}

/** Rearranges two consecutive faults; undefined if the pattern does not apply to them. */
type Pattern = (first: Fault, second: Fault, setting: Setting) => readonly Fault[] | undefined;

/**
 * Combines some pairs of consecutive faults. Every fault kind still occurs, and the pause before the next fault is
 * preserved.
 */
export function combineFaults(faults: readonly Fault[], setting: Setting): readonly Fault[] {
  const { random } = setting;
  const result: Fault[] = [];
  for (let i = 0; i < faults.length; i++) {
    const first = faults[i]!;
    const second = faults[i + 1];
    const isPair =
      second !== undefined &&
      [first, second].every((fault) => isCombinable(fault) && !isForCap(fault, setting.field.turns!)) &&
      random.percent(COMBINED_PERCENT);
    result.push(...(isPair ? combine(first, second, setting) : [first]));
    if (isPair) i++;
  }
  return result;
}

function combine(first: Fault, second: Fault, setting: Setting): readonly Fault[] {
  const { random } = setting;
  const changed = random.percent(QUORUM_CHANGE_PERCENT) ? changeQuorum(first, second, setting) : undefined;
  if (changed !== undefined) return changed;
  const possible = [overlap, interrupt, hitRecovery].map((pattern) => pattern(first, second, setting));
  return random.pick(possible.filter((faults) => faults !== undefined));
}

/**
 * Whether a fault can be combined with another. Failovers and upgrades can't, because operators perform them only on
 * healthy hosts. Swizzles and call faults can't, because they have their own timing.
 */
function isCombinable(fault: Fault): boolean {
  if (fault.kind === 'partition') return fault.shape !== 'swizzle';
  return definitionOf(fault.kind).isOnce !== true && !isCallFault(fault.kind);
}

/**
 * Whether a fault has one of the turns that test a CAP choice: the long ones, or the first if all are equally long.
 * These are left alone, since another fault at the same time could excuse the system.
 */
export function isForCap(
  { id, durationMicros }: Pick<Fault, 'id' | 'durationMicros'>,
  { testsCap, faultMicros, longFaultMicros = faultMicros }: Turns,
): boolean {
  return testsCap === true && (longFaultMicros > faultMicros ? durationMicros === longFaultMicros : id === 1);
}

/**
 * Starts the second fault on other hosts while the first is still active. If both faults target the leader, the second
 * hits the newly elected leader.
 */
const overlap: Pattern = (first, second, setting) => {
  const { random, field, faultMicros } = setting;
  if (!isOutage(first) && !isOutage(second)) return undefined;
  const isAfterElection = isOutage(first) && [first, second].every(aimsAtLeader);
  // `faultMicros` is long enough for two elections, so a new leader should exist after half of it.
  const delayMicros = isAfterElection
    ? random.between(Math.ceil(faultMicros / 2), faultMicros)
    : random.below(first.durationMicros);
  const others = field.targetsOf(second.kind).filter((name) => !hostsHitBy(first).includes(name));
  const moved = { ...second, atMicros: first.atMicros + delayMicros };
  if (isAfterElection) return [first, moved];
  // Sometimes crash all the other hosts at once, since that is the only way to lose data that they replicate in memory.
  if (moved.kind === 'crash' && others.length > 0 && random.percent(ALL_OTHERS_PERCENT))
    return [first, { ...moved, targets: others, durationMicros: Math.ceil(faultMicros / RESTARTS_PER_FAULT) }];
  return [first, aimAtOneOf(others, moved, setting)];
};

/** Takes a host down while it is still reacting to another fault, such as a partition, that left it running. */
const interrupt: Pattern = (first, second, setting) => {
  const [running, stopping] = isDown(first.kind) ? [second, first] : [first, second];
  if (definitionOf(running.kind).serverState !== undefined || !isDown(stopping.kind)) return undefined;
  const [begun, next] = onSameHost(running, stopping, setting);
  return [
    { ...begun, atMicros: first.atMicros },
    { ...next, atMicros: first.atMicros + drawDelay(setting) },
  ];
};

/**
 * The second fault comes just after a restart or heal. It hits the recovering host, or a host that it may copy from.
 */
const hitRecovery: Pattern = (first, second, setting) => {
  const [ended, next] = setting.random.percent(50)
    ? onSameHost(first, second, setting)
    : [first, aimAtOneOf(setting.field.targetsOf(second.kind), second, setting)];
  return [ended, { ...next, atMicros: first.atMicros + first.durationMicros + drawDelay(setting) }];
};

/**
 * Cuts off one minority and then another, while restarting the host that is in both majorities. Consensus relies on
 * that host alone to remember what the first majority decided.
 */
const changeQuorum: Pattern = (first, second, { random, preset, field, faultMicros }) => {
  const own = [first.kind, second.kind];
  const lossy = [...own, ...random.shuffle(preset.kinds)].filter((kind) => !SEPARATING.includes(kind));
  const restart = [...lossy, ...preset.kinds].find(isDown);
  if (restart === undefined || !preset.scopes.includes('node')) return undefined;
  const pivot = random.pick(field.targetsOf(restart));
  const hosts = Object.values(field.roles ?? {}).find((role) => role.includes(pivot)) ?? [pivot];
  const size = minorityOf(hosts);
  const shape = size === 1 ? 'random-node' : 'halves';
  const separating = preset.kinds.filter(
    (kind) => SEPARATING.includes(kind) && (kind !== 'partition' || preset.shapes.includes(shape)),
  );
  if (size === 0 || separating.length === 0) return undefined;
  if (!own.every((kind) => kind === restart || separating.includes(kind))) return undefined;

  const draw = (kind: FaultKind, interval: Interval, targets: readonly string[]): Fault =>
    kind === 'partition'
      ? { kind, ...interval, shape, grudge: separate([targets, hosts.filter((name) => !targets.includes(name))]) }
      : ({ ...drawFault(random, kind, interval, preset, field), targets } as Fault);
  const others = random.shuffle(hosts.filter((name) => name !== pivot));
  const spare = separating.length > 1 ? separating.filter((kind) => kind !== restart) : separating;
  const [before, after] = own.map((kind) => (kind === restart ? random.pick(spare) : kind));
  const downMicros = Math.ceil(faultMicros / RESTARTS_PER_FAULT);
  const atMicros = first.atMicros + faultMicros;
  const durationMicros = faultMicros + downMicros;
  if (atMicros + durationMicros >= field.healMicros) return undefined;
  return [
    draw(before!, { id: first.id, atMicros: first.atMicros, durationMicros }, others.slice(0, size)),
    draw(restart, { id: ADDED_ID + first.id, atMicros, durationMicros: downMicros }, [pivot]),
    draw(after!, { id: second.id, atMicros, durationMicros }, others.slice(-size)),
  ];
};

/** Picks a random delay no longer than an election, with every order of magnitude equally likely. */
function drawDelay({ random, faultMicros }: Setting): number {
  const maxMicros = Math.ceil(faultMicros / (2 << random.below(DELAY_HALVINGS)));
  return random.between(Math.ceil(maxMicros / 2), maxMicros);
}

function onSameHost(first: Fault, second: Fault, setting: Setting): readonly [Fault, Fault] {
  const eligible = setting.field.targetsOf(second.kind);
  const aimed = aimAtOneOf(eligible, first, setting);
  const hit = hostsHitBy(aimed);
  return [aimed, aimAtOneOf(hit.length > 0 ? hit : eligible, second, setting)];
}

/**
 * Retargets a single-host fault at one of these hosts, if allowed. Faults aimed at the leader are retargeted too, since
 * searching for a leader would delay them until the cluster has recovered.
 */
function aimAtOneOf(hosts: readonly string[], fault: Fault, { random, preset, field }: Setting): Fault {
  const eligible = field.targetsOf(fault.kind).filter((name) => hosts.includes(name));
  if (eligible.length === 0 || isAimedAtLeader(fault.kind, field.customFaults)) return fault;
  const host = random.pick(eligible);
  if (fault.kind !== 'partition') return hostsHitBy(fault).length > 1 ? fault : { ...fault, targets: [host] };
  if (!['primaries', 'random-node'].includes(fault.shape) || !preset.shapes.includes('random-node')) return fault;
  const others = field.topology.servers.flatMap(({ name }) => (name === host ? [] : [name]));
  return { ...fault, shape: 'random-node', grudge: separate([[host], others]) };
}

/** The hosts that a fault hits. Empty if the plan doesn't list them, as for a fault that targets the leader. */
export function hostsHitBy(fault: Fault): readonly string[] {
  if (fault.kind === 'partition') return fault.shape === 'random-node' ? Object.keys(fault.grudge).slice(0, 1) : [];
  return fault.targets === 'primaries' ? [] : fault.targets;
}

export function aimsAtLeader(fault: Fault): boolean {
  return (fault.kind === 'partition' ? fault.shape : fault.targets) === 'primaries';
}

export function isOutage({ kind }: Pick<Fault, 'kind'>): boolean {
  return kind === 'partition' || definitionOf(kind).serverState !== undefined;
}

export function isDown(kind: FaultKind): boolean {
  return definitionOf(kind).serverState === 'down';
}
