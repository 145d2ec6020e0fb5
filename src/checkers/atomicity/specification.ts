// A service as its own sequential specification, after Burckhardt, Dern, Musuvathi and Tan, "Line-Up: A Complete and
// Automatic Linearizability Checker", PLDI 2010.
import { type AcceptedDifference, appliesTo, covers } from './accept.ts';
import { compareRows, type Difference, isInTimestamp, rowOf } from './differences.ts';
import { cachesIn, hasSkippedLocked, isExpiringLeftover } from './exceptions.ts';
import type { SerialOrder } from './experiment.ts';
import { inOrder, keyOf, ordersOf } from './orders.ts';
import { isReplyTable, learnShapes, learnValues, type Outcome, outcomeOf } from './outcome.ts';
import { pairReplies } from './replies.ts';
import type { Trial } from './trial.ts';
import { Variation } from './variation.ts';

/** How a trial relates to the nearest run of a serial order. */
export interface Comparison {
  readonly trial: Trial;
  readonly serial: Trial;
  /** Empty if that run explains the trial. */
  readonly differences: readonly Difference[];
  /** The further differences, which the user has accepted. */
  readonly accepted: readonly Difference[];
}

const NO_REQUEST: Trial = {
  experiment: inOrder(),
  actors: [],
  changes: [],
  drawn: [],
  startMillis: 0,
  endMillis: 0,
  isDisturbed: false,
  reads: [],
  unlockedRows: [],
};

/** The outcomes of serial orders. The experiments consult it as it grows, and the checker builds it again from the history. */
export class Specification {
  readonly variation: Variation = new Variation();
  /** The tables that queries read, in lower case. */
  readonly readTables: Set<string> = new Set();
  readonly #changedTables = new Set<string>();
  readonly #caches = new Set<string>();
  readonly #accepted: readonly AcceptedDifference[];
  readonly #runs = new Map<string, readonly Trial[]>();
  /** Both are valid until more is learned. */
  #outcomes = new WeakMap<Trial, Outcome>();
  #variants = new WeakMap<readonly Trial[], readonly (readonly Trial[])[]>();

  constructor(accepted: readonly AcceptedDifference[]) {
    this.#accepted = accepted;
  }

  /** The serial orders that have run while background work was under control. */
  get orders(): readonly SerialOrder[] {
    const all = [...this.#runs.values()].map(([run]) => run!.experiment as SerialOrder);
    return all.filter(({ repairMillis }) => repairMillis === undefined);
  }

  /** Learns from a trial, if it is a run of a serial order. */
  add(run: Trial): void {
    const { experiment: order } = run;
    if (order.kind !== 'serial') return;
    const earlier = this.runsOf(order);
    this.#runs.set(keyOf(order), [...earlier, run]);
    learnValues(this.variation, run, earlier);
    if (earlier.length > 0) this.#forget();
    if (order.repairMillis !== undefined) return;
    for (const table of run.reads) this.readTables.add(table);
    for (const { table } of run.changes) this.#changedTables.add(table);
    for (const table of cachesIn(run)) this.#caches.add(table);
    if (earlier.length === 0 || this.compareWith(run, earlier.at(-1)!).differences.length === 0) return;
    learnShapes(this.variation, this.runsOf(order));
    this.#forget();
  }

  /** The order without any actor needs no run, and always repeats. */
  runsOf(order: SerialOrder): readonly Trial[] {
    return order.actors.length === 0 ? [NO_REQUEST, NO_REQUEST] : (this.#runs.get(keyOf(order)) ?? []);
  }

  /** The runs of a serial order, grouped by their outcome. The latest run and its group come first. */
  variantsOf(order: SerialOrder): readonly (readonly Trial[])[] {
    const runs = this.runsOf(order);
    if (this.#variants.has(runs)) return this.#variants.get(runs)!;
    const variants: Trial[][] = [];
    for (const run of runs.toReversed()) {
      const alike = variants.find(([other]) => this.compareWith(run, other!).differences.length === 0);
      if (alike === undefined) variants.push([run]);
      else alike.push(run);
    }
    this.#variants.set(runs, variants);
    return variants;
  }

  /** Whether most runs of a serial order have had an outcome that another run had too. */
  repeats(order: SerialOrder): boolean {
    const unique = this.variantsOf(order).filter(({ length }) => length === 1);
    return 2 * unique.length < this.runsOf(order).length;
  }

  /** Compares a trial with the runs of all its serial orders. Undefined if none of them has run. */
  compare(trial: Trial): Comparison | undefined {
    const orders = ordersOf(trial);
    const comparisons: Comparison[] = [];
    for (const order of orders)
      for (const [run] of this.variantsOf(order).toSorted((a, b) => b.length - a.length)) {
        const comparison = this.compareWith(trial, run!);
        if (comparison.differences.length + comparison.accepted.length === 0) return comparison;
        comparisons.push(comparison);
      }
    const [nearest] = comparisons.sort(
      (a, b) => sizeOf(a.differences) - sizeOf(b.differences) || sizeOf(a.accepted) - sizeOf(b.accepted),
    );
    const runs = orders.flatMap((order) => this.runsOf(order));
    return nearest && hasSkippedLocked(trial, runs) ? { ...nearest, differences: [], accepted: [] } : nearest;
  }

  compareWith(trial: Trial, serial: Trial): Comparison {
    const entries = this.#accepted.filter((entry) => appliesTo(entry, trial.experiment));
    const isAccepted = (difference: Difference): boolean => entries.some((entry) => covers(entry, difference));
    const isCorrect = (difference: Difference): boolean =>
      (difference.damage === 'missing-row' && this.#caches.has(difference.table)) ||
      (isExpiringLeftover(difference, trial) && !this.#changedTables.has(difference.table));
    const own = this.outcomeOf(trial);
    const other = this.outcomeOf(serial);
    const replies = pairReplies(trial, own, other);
    const rows = compareRows(
      [...own.rows, ...replies.actual],
      [...other.rows, ...replies.expected],
      (difference) => isCorrect(difference) || isAccepted(difference),
    );
    const all = [...rows, ...replies.differences].filter((difference) => !isCorrect(difference));
    return { trial, serial, differences: all.filter((one) => !isAccepted(one)), accepted: all.filter(isAccepted) };
  }

  /** All differences between the rows and effects of two trials, whatever their requests are. */
  compareData(one: Trial, other: Trial): readonly Difference[] {
    return compareRows(this.outcomeOf(one).rows, this.outcomeOf(other).rows, () => false);
  }

  outcomeOf(trial: Trial): Outcome {
    if (!this.#outcomes.has(trial)) this.#outcomes.set(trial, outcomeOf({ variation: this.variation, trial }));
    return this.#outcomes.get(trial)!;
  }

  #forget(): void {
    this.#outcomes = new WeakMap();
    this.#variants = new WeakMap();
  }
}

/** Rows and the success of requests count far more than the bodies of replies, and those more than columns or timestamps. */
function sizeOf(differences: readonly Difference[]): number {
  const weights = new Map(
    differences
      .filter((one) => !isInTimestamp(one))
      .map((one) => [rowOf(one), isReplyTable(one.table) && one.column !== undefined ? 100 : 1_000]),
  );
  return [...weights.values()].reduce((sum, weight) => sum + weight, differences.length);
}
