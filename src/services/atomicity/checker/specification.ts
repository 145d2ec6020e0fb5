// A service as its own sequential specification, after Burckhardt, Dern, Musuvathi and Tan, "Line-Up: A Complete and
// Automatic Linearizability Checker", PLDI 2010.
import { sameValue } from '../../../history/canonical.ts';
import { type Accepted, appliesTo, covers, type DifferenceKind } from './accept.ts';
import { compareRows, type Difference, isInTimestamp, rowOf } from './differences.ts';
import { cachesIn, exceptionFor, type ServiceFacts } from './exceptions.ts';
import { type Experiment, inOrder, isRequest, kindOf, plainActor, waitMillisOf } from './experiment.ts';
import { brokenInvariantsIn, failedJobsIn, repeatedEffectsIn } from './flaws.ts';
import { knownAmong, splitByField } from './known-damage.ts';
import { isLostEffect, isMissingEffect, mayBeSkippedNumber, omitsInterruptedRequest } from './lost-calls.ts';
import { candidatesOf, idleJobsOf, orderKey, type SerialCandidate } from './orders.ts';
import { isReplyTable, learnShapes, learnValues, type MaskedRow, outcomeOf, type TrialOutcome } from './outcome.ts';
import { isKeyedRetry, repeatedWritesAmong } from './retries.ts';
import { wrongShortLivedValues } from './short-lived.ts';
import { riskySkipsIn, type Skip } from './skipped-rows.ts';
import { repliesOf, type Reply, type Trial } from './trial.ts';
import { Variation } from './variation.ts';
import { type Warning, warningFor } from './warnings.ts';

/** The result of comparing a trial with the closest serial run. */
export interface TrialComparison {
  readonly trial: Trial;
  readonly serial: Trial;
  /** Empty if the serial run explains the trial. */
  readonly differences: readonly Difference[];
  /** Additional differences that the user accepts. */
  readonly accepted: readonly Difference[];
  /** The names of the exceptions that this comparison relies on. */
  readonly exceptions: readonly string[];
  /** Set if the differences do not fail the test. */
  readonly warning?: Warning;
}

const NO_REQUEST: Trial = {
  experiment: inOrder(),
  actors: [],
  changes: [],
  sequenceRanges: [],
  startMillis: 0,
  endMillis: 0,
  reads: [],
};

/** The known outcomes of serial orders. The experiments build it up, and the checker rebuilds it from the history. */
export class Specification implements ServiceFacts {
  readonly variation: Variation = new Variation();
  /** The tables that queries read, in lower case. */
  readonly readTables: Set<string> = new Set();
  readonly changedTables: Set<string> = new Set();
  readonly caches: Set<string> = new Set();
  readonly tablesChangedWhileIdle: readonly string[];
  /** The keys of orders that had an interleaved run (see `Trial.isInterleaved`). */
  readonly #interleaved = new Set<string>();
  readonly #accepted: Accepted;
  readonly #runs = new Map<string, readonly Trial[]>();
  /** Two caches, cleared whenever a run reveals more about which values vary. */
  #outcomes = new WeakMap<Trial, TrialOutcome>();
  #variants = new WeakMap<readonly Trial[], readonly (readonly Trial[])[]>();

  constructor(accepted: Accepted, tablesChangedWhileIdle: readonly string[]) {
    this.tablesChangedWhileIdle = tablesChangedWhileIdle;
    this.#accepted = accepted;
  }

  /** The serial orders that were run without repair time. */
  get orders(): readonly Experiment[] {
    const all = [...this.#runs.values()].map(([run]) => run!.experiment);
    return all.filter(({ repairMillis }) => repairMillis === undefined);
  }

  /** The first run of each of the `orders`. */
  get plainRuns(): readonly Trial[] {
    return this.orders.map((order) => this.runsOf(order)[0]!);
  }

  /** Whether an operation changed data in some serial order. */
  isWrite(operation: string): boolean {
    return this.plainRuns.some(({ actors }) =>
      actors.some((one) => isRequest(one) && one.operation === operation && one.outcome === 'ok' && one.hasWritten),
    );
  }

  /** Learns from a serial run. Other trials are ignored. */
  add(run: Trial): void {
    const { experiment: order } = run;
    if (order.kind !== 'serial') return;
    if (run.isInterleaved) return void this.#interleaved.add(orderKey(order));
    const earlier = this.runsOf(order);
    this.#runs.set(orderKey(order), [...earlier, run]);
    learnValues(this.variation, run, earlier);
    if (earlier.length > 0) this.#forget();
    if (order.repairMillis !== undefined) return;
    for (const table of run.reads) this.readTables.add(table);
    if (waitMillisOf(order) === 0) {
      for (const { table } of run.changes) this.changedTables.add(table);
      for (const table of cachesIn(run)) this.caches.add(table);
    }
    if (earlier.length === 0 || this.compareWith(run, earlier.at(-1)!).differences.length === 0) return;
    learnShapes(this.variation, this.runsOf(order));
    this.#forget();
  }

  /** Returns an order's runs. The empty order is never run, and always counts as repeatable. */
  runsOf(order: Experiment): readonly Trial[] {
    return order.actors.length === 0 && order.repairMillis === undefined
      ? [NO_REQUEST, NO_REQUEST]
      : (this.#runs.get(orderKey(order)) ?? []);
  }

  /** The runs of a serial order, grouped by their outcome. The latest run and its group come first. */
  variantsOf(order: Experiment): readonly (readonly Trial[])[] {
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

  /** Whether a serial order is repeatable: most of its runs share their outcome with another run. */
  repeats(order: Experiment): boolean {
    const unique = this.variantsOf(order).filter(({ length }) => length === 1);
    return 2 * unique.length < this.runsOf(order).length;
  }

  /** Whether the service proved unable to run the actors in this order, for example over a shared connection. */
  isImpossible(order: Experiment): boolean {
    return this.#interleaved.has(orderKey(order)) && this.runsOf(order).length === 0;
  }

  /** The serial orders that could explain a trial, the likeliest first. */
  ordersOf(trial: Trial): readonly Experiment[] {
    return this.#candidatesOf(trial).flatMap(({ order }) => (this.isImpossible(order) ? [] : [order]));
  }

  /** Returns the closest match among the trial's serial orders, or undefined if none of them has been run. */
  compare(trial: Trial): TrialComparison | undefined {
    const comparisons: TrialComparison[] = [];
    for (const { order, exceptions } of this.#candidatesOf(trial))
      for (const [run] of this.variantsOf(order).toSorted((a, b) => b.length - a.length)) {
        const own = this.#withRepeatedWrites(this.compareWith(trial, run!));
        const comparison = { ...own, exceptions: [...exceptions, ...own.exceptions] };
        if (own.differences.length + own.accepted.length + comparison.exceptions.length === 0) return comparison;
        comparisons.push(comparison);
      }
    const [nearest] = comparisons.sort(
      (a, b) => sizeOf(a.differences) - sizeOf(b.differences) || sizeOf(a.accepted) - sizeOf(b.accepted),
    );
    if (nearest === undefined) return undefined;
    if (nearest.differences.length === 0) {
      // Accepting a job's note that it sent a message must not pass off the request, and all its work, as never applied.
      const isPassedOff = nearest.accepted.length > 0 && omitsInterruptedRequest(nearest);
      return (isPassedOff && comparisons.find(({ accepted }) => accepted.some(isMissingEffect))) || nearest;
    }
    for (const comparison of this.#accepted.failOnWarnings ? [] : comparisons) {
      const warning = warningFor(trial, comparison.differences, this);
      if (warning !== undefined) return { ...comparison, warning };
    }
    // An order without the failed request, or with two, may be nearer. But to accept its differences would hide more.
    return comparisons.find((one) => isLostEffect(one) || mayBeSkippedNumber(one)) ?? nearest;
  }

  /** Checks a serial run. Its differences are the flaws that need no other run to show them. */
  judge(run: Trial): TrialComparison {
    const outcome = this.outcomeOf(run);
    const flaws = [...brokenInvariantsIn(outcome), ...failedJobsIn(run, outcome)];
    const differences = this.#unacceptedAmong(flaws, run, []);
    return {
      trial: run,
      serial: run,
      differences,
      accepted: flaws.filter((one) => !differences.includes(one)),
      exceptions: [],
    };
  }

  compareWith(trial: Trial, serial: Trial): TrialComparison {
    const own = this.outcomeOf(trial);
    const other = this.outcomeOf(serial);
    const context = { trial, serial, outcome: own, service: this };
    const isCorrect = (difference: Difference): boolean => exceptionFor(difference, context) !== undefined;
    const replies = pairReplies(trial, own, other);
    const unacceptedAmong = (some: readonly Difference[]): readonly Difference[] =>
      this.#unacceptedAmong(some, trial, replies.differences);
    const rows = compareRows([...own.rows, ...replies.actual], [...other.rows, ...replies.expected], (found) =>
      unacceptedAmong(found).every(isCorrect),
    );
    const shortLived = wrongShortLivedValues(trial, this.runsOf(serial.experiment), this.variation);
    const all = [...rows, ...shortLived, ...replies.differences];
    const wrong = [...all.filter((difference) => !isCorrect(difference)), ...this.#flawsBeyond(trial, serial)];
    const differences = unacceptedAmong(wrong);
    return {
      trial,
      serial,
      differences,
      accepted: wrong.filter((one) => !differences.includes(one)),
      exceptions: [...new Set(all.flatMap((one) => exceptionFor(one, context)?.name ?? []))],
    };
  }

  /** The calls that passed over a locked row, and may have lost work by it. */
  unacceptedSkipsIn(trial: Trial): readonly Skip[] {
    const { accept, baseline } = this.#accepted;
    return riskySkipsIn(trial, [...accept, ...(baseline?.entries ?? [])]);
  }

  /** Compares the rows and effects of two trials, even if they ran different requests. */
  compareData(one: Trial, other: Trial): readonly Difference[] {
    return compareRows(this.outcomeOf(one).rows, this.outcomeOf(other).rows);
  }

  outcomeOf(trial: Trial): TrialOutcome {
    if (!this.#outcomes.has(trial)) this.#outcomes.set(trial, outcomeOf({ variation: this.variation, trial }));
    return this.#outcomes.get(trial)!;
  }

  /** @param replies the trial's differences in the outcomes of requests, which may make a new reply field known */
  #unacceptedAmong(some: readonly Difference[], trial: Trial, replies: readonly Difference[]): readonly Difference[] {
    const { accept, baseline } = this.#accepted;
    const entries = accept.filter((entry) => appliesTo(entry, trial.experiment));
    const parts = some.map((one) => (baseline?.entries.length ? splitByField(one) : [one]));
    const known = knownAmong([...parts.flat(), ...replies], trial, baseline);
    return some.filter(
      (one, i) => !parts[i]!.every((part) => known.has(part)) && !entries.some((entry) => covers(entry, one)),
    );
  }

  /** The flaws of a race or an interruption. An invariant that the serial run breaks too is reported for that run. */
  #flawsBeyond(trial: Trial, serial: Trial): readonly Difference[] {
    if (trial.experiment.kind === 'serial') return [];
    const outcome = this.outcomeOf(trial);
    const known = this.outcomeOf(serial).invariants.map(({ change }) => change.table);
    const broken = brokenInvariantsIn(outcome).filter(({ table }) => !known.includes(table));
    // Compared with a single request, a repeated effect already shows as an extra row.
    if (repliesOf(serial).length < 2) return broken;
    return [...broken, ...repeatedEffectsIn(trial, outcome, this.#singlesOf(trial))];
  }

  /** If only an order with both a request and its retry explains a trial, checks whether the retry repeated a write. */
  #withRepeatedWrites(comparison: TrialComparison): TrialComparison {
    const { trial, serial, differences, accepted, exceptions } = comparison;
    if (trial.experiment.kind !== 'interruption' || repliesOf(serial).length < 2 || differences.length > 0)
      return comparison;
    const repeats = this.#singlesOf(trial).map((single): TrialComparison => {
      const own = this.compareWith(trial, single);
      return {
        ...comparison,
        serial: single,
        differences: repeatedWritesAmong(own.differences, single),
        accepted: [...accepted, ...repeatedWritesAmong(own.accepted, single)],
      };
    });
    const [nearest] = repeats.sort((a, b) => a.differences.length - b.differences.length);
    if (nearest === undefined || nearest.differences.length + nearest.accepted.length === accepted.length)
      return comparison;
    if (isKeyedRetry(trial)) return nearest;
    return { ...comparison, exceptions: [...exceptions, 'a retry without an idempotency key repeated a write'] };
  }

  /** The serial runs that could explain an interruption, and in which the interrupted request is sent once. */
  #singlesOf(trial: Trial): readonly Trial[] {
    const runs = this.ordersOf(trial).flatMap((order) => this.runsOf(order));
    return runs.filter((run) => repliesOf(run).length === 1);
  }

  /** Jobs multiply the number of orders, so idle jobs are only reordered if they turn out to write in some order. */
  #candidatesOf(trial: Trial): readonly SerialCandidate[] {
    const idle = idleJobsOf(trial);
    const few = candidatesOf(trial, 'writers');
    const mayWrite = ({ order }: SerialCandidate): boolean =>
      this.runsOf(order).some(({ actors }) => actors.some((one) => one.hasWritten && idle.includes(kindOf(one))));
    const all = idle.length > 0 && few.some(mayWrite) ? [...few, ...candidatesOf(trial)] : few;
    // An order in which an actor waits with its lock would repeat a skip, and so excuse whatever the skip has lost.
    const skippers = this.unacceptedSkipsIn(trial).map(({ call }) => plainActor(trial.actors[call.actor]!));
    const repeatsSkip = ({ actors, steps }: Experiment): boolean =>
      steps.some(({ until }) => until) && actors.some((one) => skippers.some((skipper) => sameValue(one, skipper)));
    return all.filter(({ order }) => !repeatsSkip(order));
  }

  #forget(): void {
    this.#outcomes = new WeakMap();
    this.#variants = new WeakMap();
  }
}

/** Scores differences. Rows and request outcomes weigh most, then reply bodies, then columns and timestamps. */
function sizeOf(differences: readonly Difference[]): number {
  const weights = new Map(
    differences
      .filter((one) => !isInTimestamp(one))
      .map((one) => [rowOf(one), isReplyTable(one.table) && one.column !== undefined ? 100 : 1_000]),
  );
  return [...weights.values()].reduce((sum, weight) => sum + weight, differences.length);
}

interface PairedReplies {
  /** Requests that succeeded in only one of the two trials, or that failed in different ways. */
  readonly differences: readonly Difference[];
  /** The replies to requests that succeeded in both trials. Their bodies are compared along with the rows. */
  readonly actual: readonly MaskedRow[];
  readonly expected: readonly MaskedRow[];
}

/** Pairs a trial's replies with a serial run's replies. */
function pairReplies(trial: Trial, own: TrialOutcome, serial: TrialOutcome): PairedReplies {
  const paired = { differences: [] as Difference[], actual: [] as MaskedRow[], expected: [] as MaskedRow[] };
  const { kind } = trial.experiment;
  const others = [...serial.replies];
  for (const [i, [reply, actual]] of [...own.replies].entries()) {
    const [twin, expected] =
      (kind === 'serial' ? others[i] : others.findLast(([one]) => one.caller === reply.caller)) ?? [];
    if (reply.outcome === 'ok' && twin?.outcome === 'ok') {
      paired.actual.push(actual);
      paired.expected.push(expected!);
      continue;
    }
    const damage = differenceKindOf(reply, twin);
    if (damage === undefined) continue;
    paired.differences.push({ table: actual.change.table, damage, actual, expected });
  }
  return paired;
}

/** @param twin undefined if the serial order lacks the request */
function differenceKindOf(reply: Reply, twin: Reply | undefined): DifferenceKind | undefined {
  if (reply.outcome === 'ok') return 'success';
  if (twin?.outcome === 'ok') return 'failure-with-effect';
  if (reply.outcome === twin?.outcome && reply.status === twin.status) return undefined;
  return reply.outcome === 'refused' ? 'refusal' : 'error';
}
