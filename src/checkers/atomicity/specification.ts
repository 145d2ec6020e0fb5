// A service as its own sequential specification, after Burckhardt, Dern, Musuvathi and Tan, "Line-Up: A Complete and
// Automatic Linearizability Checker", PLDI 2010.
import { sameValue } from '../../history/canonical.ts';
import { groupBy } from '../../support/group-by.ts';
import { type Difference, differencesOf } from './differences.ts';
import type { Baseline, Experiment, ExperimentRequest, Trial } from './experiment.ts';
import { Masks } from './masks.ts';
import { type AcceptedDifference, appliesTo, type AtomicityOptions, covers } from './options.ts';
import { type Filter, type State, stateOf } from './state.ts';
import { Tables } from './tables.ts';
import { VaryingColumns } from './varying-columns.ts';

/** The number of trials of one experiment that must differ from all serial orders, before it fails a test. */
export const MIN_REPEATS = 3;

/** How much must be left out to make two states equal: nothing, logs, or also what is accepted or never repeats. */
const TOLERANCES = ['equal', 'minor', 'accepted'] as const;
type Tolerance = (typeof TOLERANCES)[number];

/** How a trial relates to the serial orders of its requests. */
export interface Comparison {
  readonly result: Tolerance | 'different';
  /** The serial trials that explain it; if it is different, the nearest one. */
  readonly serial: readonly Trial[];
  /** From the first of these: those that `result` is about. */
  readonly differences: readonly Difference[];
}

const NO_REQUEST: Trial = {
  experiment: { kind: 'serial', requests: [] },
  ...{ replies: [], changes: [], isSerial: true, reads: [], writes: [] },
};

/** The outcomes of serial orders. The experiments consult it as it grows, and the checker builds it again from the history. */
export class Specification {
  readonly masks: Masks;
  readonly varying: VaryingColumns = new VaryingColumns();
  readonly tables: Tables;
  readonly #accepted: readonly AcceptedDifference[];
  /** All serial trials, by their requests in any order. */
  readonly #outcomes = new Map<string, Trial[]>([['', [NO_REQUEST]]]);
  /** Those that should be equal, by their experiment. */
  readonly #repetitions = new Map<string, Trial[]>();
  /** Valid until more is learned. */
  #states = new WeakMap<Trial, Map<string, State>>();

  constructor(baseline: Baseline, { accept = [], compare = [] }: AtomicityOptions) {
    this.masks = new Masks(baseline.nowMillis);
    this.tables = new Tables(baseline, compare);
    this.#accepted = accept;
  }

  /** The runs of each serial order. */
  get repetitions(): readonly (readonly Trial[])[] {
    return [...this.#repetitions.values()];
  }

  /** Learns from a trial, if it is serial. */
  add(trial: Trial): void {
    const { experiment, replies, isSerial } = trial;
    if (!isSerial) return;
    this.#outcomes.set(nameSet(replies), [...(this.#outcomes.get(nameSet(replies)) ?? []), trial]);
    if (experiment.kind !== 'serial' || experiment.gapsMillis !== undefined) return;
    const isPlain = experiment.defers === undefined;
    const earlier = isPlain
      ? this.runsOf(replies)
      : this.#outcomes.get(nameSet(replies))!.filter((one) => one !== trial && sameValue(one.experiment, experiment));
    if (isPlain) this.#repetitions.set(nameOrder(replies), [...earlier, trial]);
    for (const other of earlier.slice(-2)) {
      this.masks.learn(other.changes, trial.changes);
      this.tables.learn(other, trial);
      this.#states = new WeakMap();
    }
    const outcomes = earlier.length === 0 ? [] : this.outcomesOf(replies).map(([run]) => run!);
    if (outcomes.length < 2) return;
    this.varying.learn(outcomes, (one, other) => this.differences(one, other));
    this.#states = new WeakMap();
  }

  /** The trials of a serial order, without those that let background work continue. */
  runsOf(order: readonly ExperimentRequest[]): readonly Trial[] {
    return this.#repetitions.get(nameOrder(order)) ?? [];
  }

  /** The runs of a serial order, grouped by their outcome, the most frequent first. */
  outcomesOf(order: readonly ExperimentRequest[], tolerance: Tolerance = 'accepted'): readonly (readonly Trial[])[] {
    const outcomeOf = (trial: Trial): string =>
      trial.replies.map(({ outcome }) => outcome).join() + this.stateOf(trial, trial.experiment, tolerance).text;
    return [...groupBy(this.runsOf(order), outcomeOf).values()].sort((a, b) => b.length - a.length);
  }

  /** Whether most runs of a serial order, and at least two, have had the same outcome. */
  repeats(order: readonly ExperimentRequest[]): boolean {
    const usual = this.outcomesOf(order)[0]?.length ?? 0;
    return usual > 1 && 2 * usual > this.runsOf(order).length;
  }

  /** Compares a trial with all serial trials of its requests. A request that has not succeeded may be absent from those. */
  compare(trial: Trial): Comparison {
    const candidates = [...new Set(subsetsOf(trial).map(nameSet))].flatMap((name) => this.#outcomes.get(name) ?? []);
    for (const [i, result] of TOLERANCES.entries()) {
      const { text } = this.stateOf(trial, trial.experiment, result);
      const serial = candidates.filter((one) => this.stateOf(one, trial.experiment, result).text === text);
      if (serial.length > 0)
        return { result, serial, differences: i === 0 ? [] : this.differences(trial, serial[0]!, TOLERANCES[i - 1]) };
    }
    const [nearest = { serial: [], differences: [] }] = candidates
      .map((one) => ({ serial: [one], differences: this.differences(trial, one) }))
      .sort((a, b) => sizeOf(a.differences) - sizeOf(b.differences));
    return { result: 'different', ...nearest };
  }

  differences(trial: Trial, other: Trial, tolerance?: Tolerance): readonly Difference[] {
    const { experiment } = trial;
    return differencesOf(this.stateOf(trial, experiment, tolerance), this.stateOf(other, experiment, tolerance));
  }

  /** The part of a trial's final state that matters in an experiment. */
  stateOf(trial: Trial, experiment: Experiment, tolerance: Tolerance = 'accepted'): State {
    const { ofBackground } = this.tables;
    const isMinor = this.tables.minorIn(experiment, trial);
    const accepted = tolerance === 'accepted' ? this.#accepted.filter((entry) => appliesTo(entry, experiment)) : [];
    const varying = tolerance === 'accepted' ? this.varying.in(experiment) : [];
    const isIgnored: Filter = (change, column) =>
      varying.some((place) => place === `${change.table}.${column}`) ||
      accepted.some((entry) => covers(entry, change.table, column)) ||
      (column === undefined && (ofBackground.includes(change.table) || (tolerance !== 'equal' && isMinor(change))));
    // Most experiments and tolerances leave out the same parts.
    const key = JSON.stringify([
      accepted,
      varying,
      trial.changes.flatMap((change, i) => (isIgnored(change) ? [i] : [])),
    ]);
    const known = this.#states.get(trial) ?? new Map<string, State>();
    if (!known.has(key)) known.set(key, stateOf(trial.changes, this.masks, isIgnored));
    this.#states.set(trial, known);
    return known.get(key)!;
  }
}

/** The serial orders that could explain a trial, the longest first. The empty one needs no run, and is left out. */
export function ordersOf(trial: Trial): readonly (readonly ExperimentRequest[])[] {
  const orders = subsetsOf(trial).flatMap((subset) => (subset.length === 0 ? [] : [subset, subset.toReversed()]));
  return [...new Map(orders.map((order) => [nameOrder(order), order])).values()];
}

function subsetsOf({ replies }: Trial): readonly (readonly ExperimentRequest[])[] {
  let subsets: readonly (readonly ExperimentRequest[])[] = [[]];
  for (const { operation, caller, instance, outcome } of replies)
    subsets = [
      ...subsets.map((one) => [...one, { operation, caller, instance }]),
      ...(outcome === 'ok' ? [] : subsets),
    ];
  return subsets;
}

function nameOrder(requests: readonly ExperimentRequest[]): string {
  return requests.map(({ operation, caller, instance }) => `${operation}/${caller}/${instance}`).join();
}

function nameSet(requests: readonly ExperimentRequest[]): string {
  const names = requests.map(({ operation, caller }) => `${operation}/${caller}`);
  return names.sort().join();
}

/** Rows count far more than their columns. */
function sizeOf(differences: readonly Difference[]): number {
  return differences.reduce((sum, { columns }) => sum + 1 + columns.length / 100, 0);
}
