// Schedules that run faults one at a time. They suit clusters, which need time to react to each fault, and live runs,
// which are too slow for many seeds and so must cover every kind and target in one run.
import { MICROS_PER_SECOND } from '../../support/units.ts';
import type { Random } from '../../workloads/random.ts';
import { combineFaults } from './combine-faults.ts';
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
/** With more kinds than this, ten short runs in random order would often miss one. */
const MAX_SHUFFLED_KINDS = 6;
/** The kinds that make a cluster elect a leader or catch up a follower, which is where most of its bugs are. */
const MAIN_KINDS: readonly FaultKind[] = ['crash', 'partition', 'pause'];
const TURNS_PER_LONG_FAULT = 4;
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
    for (const kind of withMainKinds(random, orderOf(random, round, field), field)) {
      const lengthMicros = lengthOf(turn++, turns);
      // Keep resets and power losses short. A reset is instantaneous, and a power loss does the same damage however
      // long the host stays down.
      const durationMicros = kind === 'reset' || kind === 'power-loss' ? Math.round(gapMicros / 4) : lengthMicros;
      const extendsRun = turns.mayExtendRun && round === preset.kinds;
      if (!extendsRun && atMicros + durationMicros >= field.healMicros) return faults;
      const fault = draws.get(kind)!({ id: faults.length + 1, atMicros, durationMicros });
      faults.push(...expandSwizzle(random, fault, field.topology));
      atMicros += lengthMicros + gapMicros;
    }
  return faults;
}

function lengthOf(turn: number, { faultMicros, longFaultMicros = faultMicros }: Turns): number {
  return turn % TURNS_PER_LONG_FAULT === 1 ? longFaultMicros : faultMicros;
}

/** The time that this many turns take, including their pauses, in microseconds. */
export function turnsMicros(count: number, turns: Turns): number {
  return Array.from({ length: count }, (_, turn) => lengthOf(turn, turns) + turns.faultMicros / 2).reduce(
    (sum, micros) => sum + micros,
    0,
  );
}

/**
 * If most kinds in a round of a simulated run are minor ones, repeats the main kinds until they have two thirds of the
 * turns, as far as the run has room.
 */
function withMainKinds(random: Random, round: readonly FaultKind[], field: FaultField): readonly FaultKind[] {
  const turns = field.turns!;
  const main = round.filter((kind) => MAIN_KINDS.includes(kind) && maxFaults(kind, field) > 1);
  if (turns.firstMicros === undefined || main.length === 0 || 2 * main.length >= round.length) return round;
  const kinds = [...round];
  const hasRoom = (): boolean => turns.firstMicros! + turnsMicros(kinds.length + 1, turns) <= field.healMicros;
  for (let i = 0; kinds.length < 3 * (round.length - main.length) && hasRoom(); i++) kinds.push(main[i % main.length]!);
  return kinds.length === round.length ? round : random.shuffle(kinds);
}

/**
 * Shuffles the fault kinds. If there are many kinds and runs are short, each run starts with a different pair of kinds,
 * so that ten runs cover them all.
 */
function orderOf(
  random: Random,
  kinds: readonly FaultKind[],
  { turns, repetition = 0 }: FaultField,
): readonly FaultKind[] {
  const shuffled = random.shuffle(kinds);
  if (turns?.firstMicros === undefined || kinds.length <= MAX_SHUFFLED_KINDS) return shuffled;
  const leading = [2 * repetition, 2 * repetition + 1].map((i) => kinds.at(i % kinds.length)!);
  return [...new Set([...random.shuffle(leading), ...shuffled])];
}

/** Returns a function that generates the next fault of one kind. At least half of them hit the leader, if any. */
function createDrawer(
  random: Random,
  kind: FaultKind,
  preset: Preset,
  field: FaultField,
): (interval: Interval) => Fault {
  const eligible = field.targetsOf(kind);
  const { leaders } = field.turns!;
  const hasLeader = leaders.length > 0 && leaders.every((name) => eligible.includes(name));
  const nextHost = inTurn(random, eligible);
  const nextCut = inTurn<PartitionShape | Grudge>(random, [...preset.shapes, ...(preset.cuts ?? [])]);
  let count = 0;
  return (interval) => {
    const isAtLeader =
      hasLeader && (field.turns?.firstMicros === undefined ? count++ % 2 === 0 : random.percent(LEADER_PERCENT));
    if (kind === 'partition') {
      const cut = isAtLeader && preset.shapes.includes('random-node') ? 'primaries' : nextCut();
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
