// Fault timing for real applications. An application that is always down or restarting never gets to show its bugs.
import type { Random } from '../../workloads/random.ts';
import { drawDuration, drawFault, expandSwizzle, type FaultField, maxFaults } from '../draw-fault.ts';
import { definitionOf, type Fault, type FaultKind } from '../faults/catalogue.ts';
import type { Preset } from '../preset.ts';

/** The possible numbers of faults in an episode. */
const EPISODE_SIZES: readonly number[] = [1, 1, 1, 2, 2, 3];
/**
 * Extra fault-free time after each restart. Starting a server costs more CPU time than hundreds of operations, so
 * frequent restarts would be wasteful.
 */
const WORK_AFTER_START_MICROS = 2_000_000;
const MAX_STARTUP_FAULTS = 3;
const MAX_STARTUP_FAULT_MICROS = 1_500_000;
/** The gap between fault ids. It leaves room for a swizzle, which expands into one fault per link. */
const ID_STEP = 1_000;

/**
 * Generates episodes of up to three overlapping faults. After each episode, the servers get time to restart, followed
 * by a fault-free period. With one server, that period is at least half as long as the episode and the restart
 * together. With more servers it is shorter, since a fault hits only one of them. Every fault kind occurs once before
 * any is repeated.
 * @param leading the kinds that occur first
 */
export function drawEpisodes(
  random: Random,
  preset: Preset,
  field: FaultField,
  leading: readonly FaultKind[] = [],
): readonly Fault[] {
  const { healMicros, startMicros = 0 } = field;
  const sequence = new FaultSequence(random, preset, field, leading);
  const servers = Math.max(1, field.targetsOf('crash').length);
  let beginMicros = Math.ceil(random.between(1, 4) * Math.min(preset.gapMicros / 2, healMicros / 8));
  while (beginMicros < healMicros && sequence.hasKinds) {
    let endMicros = beginMicros;
    const first = sequence.faults.length;
    for (let size = random.pick(EPISODE_SIZES); size > 0 && sequence.hasKinds; size--) {
      // A later fault may also hit a server that is starting again.
      const atMicros = endMicros === beginMicros ? beginMicros : random.between(beginMicros, endMicros + startMicros);
      endMicros = Math.max(endMicros, sequence.add(atMicros, drawDuration(random, preset)));
    }
    const workMicros = Math.max(preset.gapMicros, Math.ceil((endMicros + startMicros - beginMicros) / 2));
    const starts = sequence.faults.slice(first).filter(({ kind }) => definitionOf(kind).serverState === 'down').length;
    const calmMicros = starts * WORK_AFTER_START_MICROS + random.between(workMicros, 2 * workMicros);
    beginMicros = endMicros + startMicros + Math.ceil(calmMicros / servers);
  }
  return sequence.faults;
}

/** Generates up to three faults, each during the restart after the previous fault. All end by `maxStartupMicros`. */
export function drawDuringStartup(random: Random, preset: Preset, field: FaultField): readonly Fault[] {
  const { startMicros = 0 } = field;
  const sequence = new FaultSequence(random, preset, field);
  let endMicros = 0;
  for (let count = random.between(1, MAX_STARTUP_FAULTS); count > 0 && sequence.hasKinds; count--)
    endMicros = sequence.add(endMicros + random.below(startMicros + 1), random.between(1, MAX_STARTUP_FAULT_MICROS));
  return sequence.faults;
}

/** The time by which the faults of `drawDuringStartup` have ended. */
export function maxStartupMicros(startMicros: number): number {
  return MAX_STARTUP_FAULTS * (startMicros + MAX_STARTUP_FAULT_MICROS);
}

/** Builds a list of faults that cycles through the preset's kinds in random order. */
class FaultSequence {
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
