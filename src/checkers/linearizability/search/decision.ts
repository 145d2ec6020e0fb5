// Decides whether a problem is linearizable. Runs the exact search, and also tries approximations whenever that search
// is stuck at a return.
//
// The exact search usually reaches a violation quickly, but proving it means exhausting the configurations of all
// earlier returns. If values repeat, those configurations contain exponentially many combinations of crashed calls. For
// the same reason, the search may never recover after using a crashed call too early. Three strategies take turns with
// the exact search:
//
// - Search short spans around the stuck return, each starting at an overwrite. This finds local violations.
// - Search the whole problem, but only count the crashed calls. This finds values that are needed more often than they
//   are written.
// - Search the whole problem, using crashed calls as sparingly as possible. This finds orders that need most of the
//   crashed calls.
//
//     client 0   … 1,000 calls, many crashed … |─ write 2 ─|  |─ read 1 ─|
//
// Here the first span has only write 2, read 1, and the updates that may take effect between them, such as the crashed
// ones. If none of those writes 1, the read is stale, whatever came before. The spans are our own. The other two
// strategies come from decision diagrams (see `Limit` in `problem.ts`).
//
// Crashed calls also slow down a search that is not stuck, because each of them is tried at every later return. So a
// slow search takes turns with one in which they expire (see `withExpiringCrashes`).
import { NEVER } from '../call-table.ts';
import { Problem, type ProblemCall } from './problem.ts';
import { LinearizationSearch, type SearchState } from './search.ts';
import type { ReturnOrder } from './timeline.ts';

/** The calls from a completed overwriting call up to a return. */
interface Span {
  /** The row of the overwriting call, or `undefined` if the span starts at the beginning of the problem. */
  readonly overwrite: number | undefined;
  /** Position of the last return. */
  readonly end: number;
}

/** Calls that are not linearizable. */
interface RefutedSpan extends Span {
  /** Row of a call whose return a search could not pass. */
  readonly failing: number;
  /**
   * Set if a relaxed search found the violation, to that search's width. Confirming the violation with an exact search
   * may be too expensive.
   */
  readonly width?: number;
}

/** Where a problem is not linearizable, and how many steps it took to find out. */
export interface Refutation extends RefutedSpan {
  readonly steps: number;
}

/**
 * A search of an approximation of the problem. A relaxation can only prove a violation, and a restriction can only
 * prove linearizability.
 *
 * A relaxation is an easier version of a problem that is linearizable whenever the original is.
 */
interface Attempt {
  readonly search: LinearizationSearch;
  /** Continues the search for about `steps`. */
  run(steps: number, bytes: number): void;
  /** Whether to abandon the attempt. Checked after each call to `run`. */
  isHopeless?(): boolean;
  /** For a relaxation: the calls that a violation refutes. Undefined for a restriction, which only finds orders. */
  refuted?(): RefutedSpan;
}

/** A series of attempts, cheaper ones first. */
interface Strategy {
  readonly attempts: Iterator<Attempt, undefined>;
  current?: Attempt | undefined;
}

const SLICE_STEPS = 8_192;
/** Maximum number of returns by which a span extends beyond the return at which the search is stuck. */
const MAX_REACH = 128;
/** The limits of the relaxed and of the restricted searches (see `Limit`). */
const WIDTHS = [1, 4, 16, 64];
const RESTRICTIONS = [
  { width: 1, penalty: 2 },
  { width: 1, penalty: 8 },
  { width: 1, penalty: 32 },
  { width: 4, penalty: 32 },
  { width: 16, penalty: 32 },
];
const STUCK_STEPS = 16_384;
/** The steps for which a search with expiring calls may be stuck at first. */
const EXPIRY_SLACK = 262_144;
/** The numbers of returns after which crashed calls expire. */
const LIFETIMES = [64, 512, 4_096];
/** The fewest classes of crashed calls for which expiry pays. Where calls overwrite, other strategies cope with more. */
const MIN_EXPIRING = { withOverwrites: 64, without: 4 };
/** The exact search is slow if it passes fewer returns in a slice. With few crashed calls, it usually passes more. */
const SLOW_RETURNS = 512;
/** The number of rows that can be scanned for the cost of one step. */
const ROWS_A_STEP = 32;

/** Decides a problem with the exact search and its approximations, in slices of a budget. */
export class Decision {
  state: SearchState;
  /** Set once the state is `violation`. */
  refutation: Refutation | undefined;
  /** The exact search. */
  readonly search: LinearizationSearch;
  readonly #problem: Problem;
  /** The search that found an order. */
  #ordered: LinearizationSearch;
  /** Steps of all attempts, and of building their problems. */
  #otherSteps = 0;
  /** Empty until the search is stuck for the first time. */
  #strategies: readonly Strategy[] = [];
  /** The rank of the return that the first strategy's spans surround. */
  #stuckAt = -1;
  readonly #expiry: Strategy = { attempts: this.#expirations() };

  constructor(problem: Problem) {
    this.#problem = problem;
    this.#ordered = this.search = new LinearizationSearch(problem);
    this.state = this.search.state;
  }

  get steps(): number {
    return this.search.steps + this.#otherSteps;
  }

  /** Memory of all searches and their model. */
  get bytes(): number {
    const shared = this.#problem.model.bytes;
    return [this.#expiry, ...this.#strategies].reduce(
      (sum, { current }) => sum + (current === undefined ? 0 : current.search.bytes - shared),
      this.search.bytes,
    );
  }

  /** The linearization that was found: rows of the calls that took effect. */
  order(): number[] {
    return this.#ordered.order();
  }

  /** See `LinearizationSearch.choices`. */
  choices(): ReadonlyMap<number, unknown> {
    return this.#ordered.choices();
  }

  /** Continues until the verdict is final, for about `steps`, or until it exceeds `bytes` of memory. */
  decide(steps: number, bytes: number): SearchState {
    const { search } = this;
    const end = this.steps + steps;
    const slice = (): number => Math.min(SLICE_STEPS, end - this.steps);
    const isOpen = (): boolean => this.state === 'searching' && this.steps < end && this.bytes <= bytes;
    while (isOpen()) {
      const reached = search.furthest;
      this.state = search.decide(slice(), this.#roomFor(search, bytes));
      if (this.state === 'violation') this.#refute(this.#upToFailure(search));
      const passed = search.furthest - reached;
      // The search with expiring calls keeps its turn for as long as it is the faster one.
      for (let isFaster = passed < SLOW_RETURNS; isFaster && isOpen();) {
        const before = this.#expiry.current?.search.furthest ?? 0;
        this.#pursue(this.#expiry, slice(), bytes);
        isFaster = (this.#expiry.current?.search.furthest ?? 0) - before > passed;
      }
      if (this.state !== 'searching' || passed > 0) continue;
      for (const strategy of this.#strategiesAt(reached)) if (isOpen()) this.#pursue(strategy, slice(), bytes);
    }
    return this.state;
  }

  #strategiesAt(rank: number): readonly Strategy[] {
    if (rank === this.#stuckAt) return this.#strategies;
    const whole = this.#stuckAt < 0 ? this.#wholeStrategies() : this.#strategies.slice(1);
    this.#stuckAt = rank;
    return (this.#strategies = [{ attempts: this.#spansAround(rank) }, ...whole]);
  }

  #wholeStrategies(): readonly Strategy[] {
    const { model, classes } = this.#problem;
    // These strategies only limit combinations of crashed calls. Without overwriting calls, the bottleneck is the
    // number of states, so they would not help.
    if (this.search.timeline.crashedClasses.length < 2 || !classes.some((klass) => model.overwriting[klass])) return [];
    return [{ attempts: this.#relaxations() }, { attempts: this.#restrictions() }];
  }

  #pursue(strategy: Strategy, steps: number, bytes: number): void {
    const end = this.#otherSteps + steps;
    while (this.state === 'searching' && this.#otherSteps < end) {
      const attempt = (strategy.current ??= strategy.attempts.next().value);
      if (attempt === undefined) return;
      const { search } = attempt;
      const before = search.steps;
      attempt.run(end - this.#otherSteps, this.#roomFor(search, bytes));
      this.#otherSteps += search.steps - before;
      const { state } = search;
      if (state === 'searching' && attempt.isHopeless?.() !== true) return;
      if (state === 'violation' && attempt.refuted !== undefined) this.#refute(attempt.refuted());
      if (state === 'linearizable' && attempt.refuted === undefined) [this.state, this.#ordered] = [state, search];
      strategy.current = undefined;
    }
  }

  /**
   * Yields searches of ever longer spans around the stuck call. The first span requires only that call and the last
   * overwrite before it, which is enough to prove a stale read.
   */
  *#spansAround(rank: number): Generator<Attempt, undefined> {
    const problem = this.#problem;
    const { timeline } = this.search;
    const stuck = timeline.returningAt(rank);
    let first = stuck;
    for (let reach = 0; reach <= MAX_REACH; reach = Math.max(2, 2 * reach)) {
      first = Math.min(first, timeline.returningAt(Math.max(0, rank - reach)));
      const overwrite = overwriteBefore(problem, first);
      this.#otherSteps += Math.ceil(stuck / ROWS_A_STEP);
      if (overwrite === undefined) return;
      // With monotone states the search looks ahead, and gets stuck before the return that fails.
      const ahead = problem.model.spec.monotone === undefined ? 0 : reach;
      const failing = timeline.returningAt(Math.min(rank + ahead, timeline.returns.length - 1));
      const span = { overwrite, end: problem.endOf(failing), failing, width: 1 };
      const calls = problemOfSpan(problem, overwrite, span.end, (row) => reach > 0 || row === stuck);
      const search = this.#searchOf(withCountedCrashes(calls, span.width));
      yield { search, run: (steps, bytes) => search.decide(steps, bytes), refuted: () => span };
    }
  }

  *#relaxations(): Generator<Attempt, undefined> {
    for (const width of WIDTHS) {
      const search = this.#searchOf(withCountedCrashes(this.#problem, width));
      const refuted = (): RefutedSpan => ({ ...this.#upToFailure(search), width });
      // Search breadth-first, because a depth-first search would expand the same returns again after each merge.
      yield { search, run: (steps, bytes) => search.run('wide', steps, bytes), refuted };
    }
  }

  *#restrictions(): Generator<Attempt, undefined> {
    for (const limit of RESTRICTIONS) {
      const restricted = this.#problem.withLimit({ kind: 'restricted', ...limit });
      yield this.#attemptToOrder(restricted, limit.penalty * limit.width * STUCK_STEPS);
    }
  }

  *#expirations(): Generator<Attempt, undefined> {
    const { timeline } = this.search;
    // An overwriting call is tried only where another call needs its value, so it costs nothing to keep.
    const costly = timeline.crashedClasses.filter(({ klass }) => !this.#problem.model.overwriting[klass]);
    const hasOverwrites = costly.length < timeline.crashedClasses.length;
    if (costly.length < (hasOverwrites ? MIN_EXPIRING.withOverwrites : MIN_EXPIRING.without)) return;
    for (const lifetime of LIFETIMES.filter((returns) => returns < timeline.returns.length))
      yield this.#attemptToOrder(withExpiringCrashes(this.#problem, timeline, lifetime), EXPIRY_SLACK);
  }

  /** @param slack the steps for which the search of the restriction may be stuck at first */
  #attemptToOrder(restriction: Problem, slack: number): Attempt {
    const search = this.#searchOf(restriction);
    let progressAt = 0;
    const run = (steps: number, bytes: number): void => {
      const reached = search.furthest;
      search.run('deep', steps, bytes);
      if (search.furthest > reached) progressAt = search.steps;
    };
    // Once a search has been stuck for longer than it took to get there, a more cautious one is a better bet.
    return { search, run, isHopeless: () => search.steps > 2 * progressAt + slack };
  }

  #searchOf(problem: Problem): LinearizationSearch {
    this.#otherSteps += problem.length;
    return new LinearizationSearch(problem);
  }

  #upToFailure({ timeline, furthest }: LinearizationSearch): RefutedSpan {
    const failing = timeline.returningAt(furthest);
    const end = this.#problem.model.spec.monotone === undefined ? this.#problem.endOf(failing) : NEVER;
    return { overwrite: undefined, end, failing };
  }

  #refute(span: RefutedSpan): void {
    this.state = 'violation';
    this.refutation = { ...span, steps: this.steps };
  }

  /** The memory available to `search`: `bytes` minus what the other searches use. */
  #roomFor(search: LinearizationSearch, bytes: number): number {
    return bytes - (this.bytes - search.bytes);
  }
}

/**
 * Relaxes a problem by grouping crashed calls by their effect and only counting them. A crashed `cas [a, v]` counts as
 * another crashed `write v`, if there is one. Instead of every minimal combination of used calls, the search keeps only
 * `width` lower bounds on their counts (see `Limit`). That is still enough to reject a history that needs a value more
 * often than its crashed calls can produce it.
 */
export function withCountedCrashes(problem: Problem, width: number): Problem {
  const { model, classes } = problem;
  const crashed = new Set(classes.filter((_, row) => problem.isCrashed(row)));
  const writeOf = new Map<number | undefined, number>();
  for (const klass of crashed) if (model.overwriting[klass] === true) writeOf.set(model.stateAfter(klass), klass);
  writeOf.delete(undefined);
  const counted = new Map([...crashed].map((klass) => [klass, writeOf.get(model.stateAfter(klass)) ?? klass]));
  return problem.withCrashedAs((klass) => counted.get(klass)!).withLimit({ kind: 'relaxed', width });
}

/**
 * Restricts a problem so that a crashed update takes effect within `lifetime` returns of its invocation, or never. Most
 * requests that time out do so, and only a few are then open at once, however long the history is.
 */
export function withExpiringCrashes(problem: Problem, timeline: ReturnOrder, lifetime: number): Problem {
  const calls = Array.from(problem.classes, (klass, row): ProblemCall => {
    const call = problem.startOf(row);
    const last = timeline.returns[timeline.returnsBefore(row) + lifetime];
    if (last !== undefined && problem.isCrashed(row) && !problem.isRead(row) && call < problem.endOf(last))
      return { klass, call, ret: problem.endOf(last), skippable: true };
    return { klass, call, ret: problem.endOf(row), skippable: problem.isSkippable(row) };
  });
  return Problem.of(problem.model, problem.roots, calls);
}

/**
 * The calls of a span. In a linearization, the overwriting call erases the effect of all calls before it, so the rest is
 * legal from any state. The rest has no call that returned before the overwriting one was invoked, and may lack those
 * that overlap it, which therefore count as crashed, as do those that are pending at the end:
 *
 *     |─ write 1 ─|      |─ write 2 ─|      |─ read 1 ─|       removed, overwrite, kept
 *                    |── write 3 ──|              |── cas ──|  both crashed
 *
 * @param isRequired whether a call within the span must take effect; the others count as crashed, too
 */
export function problemOfSpan(
  problem: Problem,
  overwrite: number,
  end: number,
  isRequired: (row: number) => boolean = () => true,
): Problem {
  const isCertain = (row: number): boolean => {
    const isWithin = problem.startOf(row) > problem.endOf(overwrite) && problem.endOf(row) <= end;
    return row === overwrite || (isWithin && !problem.isSkippable(row) && isRequired(row));
  };
  const calls: ProblemCall[] = [];
  for (let row = 0; row < problem.length && problem.startOf(row) < end; row++) {
    if (problem.endOf(row) <= problem.startOf(overwrite) || (problem.isRead(row) && !isCertain(row))) continue;
    const ret = isCertain(row) ? problem.endOf(row) : NEVER;
    calls.push({ klass: problem.classOf(row), call: problem.startOf(row), ret, skippable: false });
  }
  return Problem.of(problem.model, [{ state: problem.model.initial, done: [] }], calls);
}

/** The most recently invoked overwriting call that definitely took effect before a row's invocation. */
function overwriteBefore(problem: Problem, later: number): number | undefined {
  for (let row = later - 1; row >= 0; row--) {
    if (!problem.overwrites(row) || problem.endOf(row) > problem.startOf(later) || problem.isSkippable(row)) continue;
    if (!problem.roots.some(({ done }) => done.includes(row))) return row;
  }
  return undefined;
}
