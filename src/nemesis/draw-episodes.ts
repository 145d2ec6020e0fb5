// The schedules for real applications. One that is always down or restarting does no work in which a bug could show.
import type { Random } from '../workloads/random.ts';
import { drawDuration, drawFault, expandSwizzle, type FaultField, maxFaults } from './draw-fault.ts';
import { definitionOf, type Fault, type FaultKind } from './faults/catalogue.ts';
import type { Preset } from './preset.ts';

/** The possible numbers of faults in an episode. */
const EPISODE_SIZES: readonly number[] = [1, 1, 1, 2, 2, 3];
/** A start costs more CPU time than hundreds of operations, so servers work longer after one. */
const WORK_AFTER_START_MICROS = 2_000_000;
/** The ranges of the times for which a deployment keeps a host down, and then waits. */
const DOWN_MICROS = [50_000, 300_000] as const;
const DEPLOYED_MICROS = [400_000, 1_000_000] as const;
const MAX_STARTUP_FAULTS = 3;
const MAX_STARTUP_FAULT_MICROS = 1_500_000;
/** Leaves room for the ids of the faults of a swizzle. */
const ID_STEP = 1_000;

/**
 * Draws episodes of up to three overlapping faults. After each, the servers have time to start, and then to work: a
 * single server for at least half as long as both took, and several for less, since a fault hits only one of them. Every
 * kind occurs before any is repeated.
 *
 * @param leading the kinds that occur first
 */
export function drawEpisodes(
  random: Random,
  preset: Preset,
  field: FaultField,
  leading: readonly FaultKind[] = [],
): readonly Fault[] {
  const { healMicros, startMicros = 0 } = field;
  const schedule = new Schedule(random, preset, field, leading);
  const servers = Math.max(1, field.targetsOf('crash').length);
  let beginMicros = Math.ceil(random.between(1, 4) * Math.min(preset.gapMicros / 2, healMicros / 8));
  while (beginMicros < healMicros && schedule.hasKinds) {
    let endMicros = beginMicros;
    const first = schedule.faults.length;
    for (let size = random.pick(EPISODE_SIZES); size > 0 && schedule.hasKinds; size--) {
      // A later fault may also hit a server that is starting again.
      const atMicros = endMicros === beginMicros ? beginMicros : random.between(beginMicros, endMicros + startMicros);
      endMicros = Math.max(endMicros, schedule.add(atMicros, drawDuration(random, preset)));
    }
    const workMicros = Math.max(preset.gapMicros, Math.ceil((endMicros + startMicros - beginMicros) / 2));
    const starts = schedule.faults.slice(first).filter(({ kind }) => definitionOf(kind).serverState === 'down').length;
    const calmMicros = starts * WORK_AFTER_START_MICROS + random.between(workMicros, 2 * workMicros);
    beginMicros = endMicros + startMicros + Math.ceil(calmMicros / servers);
  }
  return schedule.faults;
}

/** Draws the shutdowns of deployments: the hosts take turns, and each is back before the next one stops. */
export function drawDeployments(random: Random, field: FaultField): readonly Fault[] {
  const { healMicros, startMicros = 0 } = field;
  const hosts = random.shuffle(field.targetsOf('shutdown'));
  const faults: Fault[] = [];
  let atMicros = Math.min(random.between(...DEPLOYED_MICROS), Math.floor(healMicros / 2));
  while (atMicros < healMicros) {
    const interval = { id: ID_STEP * (faults.length + 1), atMicros, durationMicros: random.between(...DOWN_MICROS) };
    faults.push({ kind: 'shutdown', ...interval, targets: [hosts[faults.length % hosts.length]!] });
    atMicros += interval.durationMicros + 2 * startMicros + random.between(...DEPLOYED_MICROS);
  }
  return faults;
}

/** Draws up to three faults, each within the start that follows the previous one. They end by `maxStartupMicros`. */
export function drawDuringStartup(random: Random, preset: Preset, field: FaultField): readonly Fault[] {
  const { startMicros = 0 } = field;
  const schedule = new Schedule(random, preset, field);
  let endMicros = 0;
  for (let count = random.between(1, MAX_STARTUP_FAULTS); count > 0 && schedule.hasKinds; count--)
    endMicros = schedule.add(endMicros + random.below(startMicros + 1), random.between(1, MAX_STARTUP_FAULT_MICROS));
  return schedule.faults;
}

/** The time by which the faults of `drawDuringStartup` have ended. */
export function maxStartupMicros(startMicros: number): number {
  return MAX_STARTUP_FAULTS * (startMicros + MAX_STARTUP_FAULT_MICROS);
}

/** Collects faults whose kinds take turns. */
class Schedule {
  readonly faults: Fault[] = [];
  readonly #random: Random;
  readonly #preset: Preset;
  readonly #field: FaultField;
  readonly #leading: readonly FaultKind[];
  readonly #drawn: FaultKind[] = [];
  #round: FaultKind[] = [];

  constructor(random: Random, preset: Preset, field: FaultField, leading: readonly FaultKind[] = []) {
    this.#random = random;
    this.#preset = preset;
    this.#field = field;
    this.#leading = leading;
  }

  /** Whether some kind may occur again. */
  get hasKinds(): boolean {
    return this.#remainingKinds().length > 0;
  }

  /** Adds a fault of the next kind, and returns the time of its end. */
  add(atMicros: number, drawnMicros: number): number {
    if (this.#round.length === 0) this.#round = this.#random.shuffle(this.#remainingKinds());
    const rank = (kind: FaultKind): number => this.#leading.toReversed().indexOf(kind);
    if (this.#drawn.length === 0) this.#round.sort((a, b) => rank(a) - rank(b));
    const kind = this.#round.pop()!;
    const durationMicros = definitionOf(kind).lastsMicros ?? drawnMicros;
    const interval = { id: ID_STEP * this.#drawn.push(kind), atMicros, durationMicros };
    const fault = drawFault(this.#random, kind, interval, this.#preset, this.#field);
    this.faults.push(...expandSwizzle(this.#random, fault, this.#field.topology));
    return atMicros + durationMicros;
  }

  #remainingKinds(): readonly FaultKind[] {
    const countOf = (kind: FaultKind): number => this.#drawn.filter((drawn) => drawn === kind).length;
    return this.#preset.kinds.filter((kind) => countOf(kind) < maxFaults(kind, this.#field));
  }
}
