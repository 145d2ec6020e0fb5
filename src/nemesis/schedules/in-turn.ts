// Schedules that run faults one at a time. They suit clusters, which need time to react to each fault, and live runs,
// which are too slow for many seeds and so must cover every kind and target in one run.
import { MICROS_PER_SECOND } from '../../support/units.ts';
import type { Random } from '../../workloads/random.ts';
import { combineFaults, isForCap } from './combine-faults.ts';
import { drawFault, expandSwizzle, type FaultField, maxFaults, type Turns } from '../draw-fault.ts';
import type { Interval } from '../fault-definition.ts';
import { definitionOf, type Fault, type FaultKind, isCallFault } from '../faults/catalogue.ts';
import { isAimedAtLeader } from '../faults/custom.ts';
import { drawGrudge } from '../faults/partition.ts';
import type { Grudge, PartitionShape } from '../partition-shapes.ts';
import type { Preset } from '../preset.ts';
import type { FaultGenerator } from './schedule.ts';
import { withThreadStalls } from './thread-stalls.ts';

const LEADER_PERCENT = 70;
/** With more kinds than this for each turn, ten short runs in random order would often miss one. */
const SHUFFLED_KINDS_PER_TURN = 3;
/** The kinds that make a cluster elect a leader or catch up a follower, which is where most of its bugs are. */
const isMain = (kind: FaultKind): boolean => kind === 'crash' || kind === 'partition' || kind === 'pause';
const MIN_TURNS_PER_LONG_FAULT = 4;
const SLOW_SYNC_MICROS = 500_000;
/** Ranges from shorter than any timeout to longer than any lease. */
const CLOCK_OFFSETS_SECONDS: readonly number[] = [-3_600, -60, -1, 1, 60, 3_600];

export const IN_TURN: FaultGenerator = {
  name: 'in-turn',
  description: 'the kinds and their targets take turns; some consecutive faults are combined, if the test allows it',
  supports: (_, { turns }) => turns !== undefined || 'a cluster, a live run, or a test with faultMillis',
  draw: withThreadStalls((random, preset, field) => drawInTurn(random, preset, field, field.turns!)),
};

export const ONCE_EACH: FaultGenerator = {
  name: 'once-each',
  description: 'one fault of each kind, in random order and without overlap',
  draw(random, preset, field) {
    const turnMicros = Math.floor(field.healMicros / preset.kinds.length);
    const pauseMicros = Math.ceil(turnMicros / 4);
    return random.shuffle(preset.kinds).flatMap((kind, i) => {
      const interval = {
        id: 1_000 * (i + 1),
        atMicros: i * turnMicros + pauseMicros,
        durationMicros: turnMicros - pauseMicros,
      };
      // Replace swizzles, whose links fail and heal on their own schedule and could overlap the next fault.
      const shapes = preset.shapes.map((shape) => (shape === 'swizzle' ? 'primaries' : shape));
      return kind === 'partition' && shapes.length === 0
        ? []
        : drawFault(random, kind, interval, { ...preset, shapes }, field);
    });
  },
};

function drawInTurn(random: Random, preset: Preset, field: FaultField, turns: Turns): readonly Fault[] {
  const faults = drawSingly(random, preset, field, turns);
  if (turns.mayOverlap !== true) return faults;
  // A live run measures how each fault kind affects clients, so don't combine the first fault of any kind.
  const alone = turns.firstMicros === undefined ? preset.kinds.length : 0;
  const setting = { random: random.stream('combinations'), preset, field, faultMicros: turns.faultMicros };
  return [...faults.slice(0, alone), ...combineFaults(faults.slice(alone), setting)];
}

/**
 * Generates one fault at a time, each followed by a pause of half the usual length. Every kind occurs in each round, and
 * a kind hits each of its targets before it repeats one.
 */
function drawSingly(random: Random, preset: Preset, field: FaultField, turns: Turns): readonly Fault[] {
  const gapMicros = turns.faultMicros / 2;
  const draws = new Map(preset.kinds.map((kind) => [kind, createDrawer(random.stream(kind), kind, preset, field)]));
  const repeated = preset.kinds.filter((kind) => maxFaults(kind, field) > 1);
  const faults: Fault[] = [];
  let atMicros = turns.firstMicros ?? gapMicros;
  let turn = 0;
  for (let round = preset.kinds; round.length > 0; round = repeated)
    for (const left = orderOf(random, round, field); left.length > 0; turn++) {
      const id = faults.length + 1;
      const lengthMicros = lengthOf(turn, turns);
      const isReserved = isForCap({ id, durationMicros: lengthMicros }, turns);
      // The first of these turns cuts off a minority, since a run without that is vacuous.
      const mustCutOff = isReserved && repeated.includes('partition') && !faults.some((one) => isForCap(one, turns));
      const kind = takeKind(left, mustCutOff ? ['partition'] : isReserved ? repeated.filter(isMain) : []);
      // Keep resets and power losses short. A reset is instantaneous, and a power loss does the same damage however
      // long the host stays down.
      const durationMicros = kind === 'reset' || kind === 'power-loss' ? Math.round(gapMicros / 4) : lengthMicros;
      const extendsRun = turns.mayExtendRun && round === preset.kinds;
      if (!extendsRun && atMicros + durationMicros >= field.healMicros) return faults;
      const fault = draws.get(kind)!({ id, atMicros, durationMicros }, mustCutOff);
      faults.push(...expandSwizzle(random, fault, field.topology));
      atMicros += lengthMicros + gapMicros;
    }
  return faults;
}

/** The longer the long faults are, the rarer they are, so that they take about half of a run. */
function lengthOf(turn: number, { faultMicros, longFaultMicros = faultMicros }: Turns): number {
  const period = Math.max(MIN_TURNS_PER_LONG_FAULT, Math.round(longFaultMicros / faultMicros));
  return turn % period === 1 ? longFaultMicros : faultMicros;
}

/** The time that this many turns take, including their pauses, in microseconds. */
export function turnsMicros(count: number, turns: Turns): number {
  return Array.from({ length: count }, (_, turn) => lengthOf(turn, turns) + turns.faultMicros / 2).reduce(
    (sum, micros) => sum + micros,
    0,
  );
}

/** Removes the next kind from a round. A reserved turn takes the next of its own kinds, even if none is left. */
function takeKind(left: FaultKind[], reserved: readonly FaultKind[]): FaultKind {
  const next = left.findIndex((kind) => reserved.length === 0 || reserved.includes(kind));
  return next < 0 ? reserved[0]! : left.splice(next, 1)[0]!;
}

/**
 * The order of the kinds in a round. In a simulated run, the main kinds get at least two of every three turns, so that
 * they have this share however early the run ends.
 */
function orderOf(random: Random, round: readonly FaultKind[], field: FaultField): FaultKind[] {
  if (field.turns!.firstMicros === undefined) return random.shuffle(round);
  const main = round.filter((kind) => isMain(kind) && maxFaults(kind, field) > 1);
  const minor = round.filter((kind) => !main.includes(kind));
  if (main.length === 0) return shuffleRotating(random, minor, 2, field);
  if (2 * main.length >= round.length) return random.shuffle(round);
  const nextMain = inTurn(random, main);
  return shuffleRotating(random, minor, 1, field).flatMap((kind) => random.shuffle([kind, nextMain(), nextMain()]));
}

/** Shuffles many kinds so that each run starts with `count` other ones. Ten short runs then cover them all. */
function shuffleRotating(
  random: Random,
  kinds: readonly FaultKind[],
  count: number,
  { repetition = 0 }: FaultField,
): FaultKind[] {
  const shuffled = random.shuffle(kinds);
  if (kinds.length <= SHUFFLED_KINDS_PER_TURN * count) return shuffled;
  const leading = Array.from({ length: count }, (_, i) => kinds.at((count * repetition + i) % kinds.length)!);
  return [...new Set([...random.shuffle(leading), ...shuffled])];
}

/** Returns a function that generates the next fault of one kind. At least half of them hit the leader, if any. */
function createDrawer(
  random: Random,
  kind: FaultKind,
  preset: Preset,
  field: FaultField,
): (interval: Interval, mustCutOff: boolean) => Fault {
  const eligible = field.targetsOf(kind);
  const { leaders } = field.turns!;
  const hasLeader = leaders.length > 0 && leaders.every((name) => eligible.includes(name));
  const nextHost = inTurn(random, eligible);
  const nextCut = inTurn<PartitionShape | Grudge>(random, [...preset.shapes, ...(preset.cuts ?? [])]);
  // Most other shapes leave every server with a majority.
  const isolating = preset.shapes.includes('random-node') ? 'random-node' : undefined;
  let count = 0;
  return (interval, mustCutOff) => {
    const isAtLeader =
      hasLeader && (field.turns?.firstMicros === undefined ? count++ % 2 === 0 : random.percent(LEADER_PERCENT));
    if (kind === 'partition') {
      const cut =
        isAtLeader && preset.shapes.includes('random-node') ? 'primaries' : (mustCutOff && isolating) || nextCut();
      if (typeof cut !== 'string') return { kind, ...interval, shape: 'link', grudge: cut };
      return { kind, ...interval, shape: cut, grudge: drawGrudge(random, cut, field.topology) };
    }
    const fault = {
      ...drawFault(random, kind, interval, preset, field),
      ...(kind === 'slow-disk' && { micros: SLOW_SYNC_MICROS }),
      ...(kind === 'clock-offset' && { amount: random.pick(CLOCK_OFFSETS_SECONDS) * MICROS_PER_SECOND }),
    } as Fault;
    if (
      kind === 'fail-over' ||
      kind === 'rolling-upgrade' ||
      isCallFault(kind) ||
      isAimedAtLeader(kind, field.customFaults) ||
      preset.scopes.some((scope) => scope !== 'node')
    )
      return fault;
    // Replicas hide the loss of unsynced writes, unless all of them lose power at once.
    if (kind === 'power-loss') return { ...fault, targets: eligible } as Fault;
    const takesLeader = definitionOf(kind).fields['targets'] === 'targets';
    return { ...fault, targets: isAtLeader && takesLeader ? 'primaries' : [nextHost()] } as Fault;
  };
}

/** Yields the items in random order, each once before any is repeated. */
function inTurn<T>(random: Random, items: readonly T[]): () => T {
  let left: T[] = [];
  return () => {
    if (left.length === 0) left = random.shuffle(items);
    return left.pop()!;
  };
}
