// Finds a minimal part of a subhistory that is not linearizable either. There are two ways to shrink it: `reduce`
// removes reads and values; a window keeps only the calls after some return, and starts in the configurations that are
// possible then:
//
//     |─ write 1 ─| |─ cas 1→2 ─| … 1,000 calls … |─ write 7 ─| |─ read 3 ─|
//                                                             └── window ──┘ starts in state 7
//
// Every linearization of the whole passes through one of those configurations, so a window that has no linearization
// proves the violation. The reduction is delta debugging (see `shrink`), and the windows are our own.
import { NEVER } from '../call-table.ts';
import { type Configurations, RecordedFrontier } from '../search/configuration.ts';
import { type Refutation, withCountedCrashes } from '../search/decision.ts';
import { LinearizationSearch } from '../search/search.ts';
import { ReturnOrder } from '../search/timeline.ts';
import { type Oracle, STEPS_A_CALL } from './oracle.ts';
import { cutAt, problemOf, startAt, type Subhistory, valueNumbersIn, withoutValues } from './subhistory.ts';

/**
 * A counterexample with at most this many calls is not cut down to a window (see `minimize`). A window has the drawback
 * that it must list every possible starting configuration.
 */
const SMALL = 6;
/** With more calls than this, finding a window is faster than reducing the whole subhistory. */
const LARGE = 500;
/** Maximum number of returns in a window if all windows share one search. */
const LONGEST_WINDOW = 100;
/** The maximum number of configurations at the start of a window. A longer list would be useless as an explanation. */
const MAX_CONFIGURATIONS = 1_000;
/** How many more windows to try after finding a small one. */
const MAX_SMALL_WINDOWS = 5;
/** Maximum number of overwriting calls to try as a later start. */
const MAX_STARTS = 8;
/** Each search may use twice the proof's steps, plus this many. */
const SLACK_STEPS = 200_000;
const QUICK_STEPS = 50_000;

/** How a subhistory was proven not to be linearizable. */
type Proof = Pick<Refutation, 'steps'> & Partial<Pick<Refutation, 'width' | 'overwrite'>>;

/** The limits of each search of a minimization. */
interface Effort {
  readonly oracle: Oracle;
  readonly steps: number;
  /**
   * If set, a relaxed search of this width computes each window's starting configurations. The result is a superset of
   * the configurations that are really possible.
   */
  readonly width: number | undefined;
}

/** Removes pieces from a subhistory: values or rows, by number. */
type Removal = (subhistory: Subhistory, pieces: ReadonlySet<number>) => Subhistory;

/** @param subhistory must not be linearizable */
export function minimize(subhistory: Subhistory, oracle: Oracle, proof: Proof): Subhistory {
  const each = 2 * proof.steps + SLACK_STEPS;
  const effort = { oracle, steps: each, width: proof.width };
  // If the proof needed a relaxed search, don't look for an earlier failing return. The exact search has already found
  // those returns too hard to decide.
  const isCut = proof.width !== undefined && subhistory.model.spec.monotone === undefined;
  const overwrite = subhistory.calls.find(({ row }) => row === proof.overwrite);
  const proven = overwrite === undefined ? subhistory : startAt(subhistory, overwrite);
  const cut = startLater(isCut ? proven : cutAtFailingReturn(proven, oracle, each), subhistory, effort);
  const hasValues = subhistory.model.separate !== undefined;
  if (!hasValues || (cut.calls.length > LARGE && cut.overwrite === undefined)) {
    const best = smallestWindow(cut, cut, effort);
    if (best !== cut && (!hasValues || best.calls.length <= SMALL)) return best;
  }
  const reduced = reduce(cut, oracle, each);
  if (reduced.calls.length <= SMALL) return reduced;
  const later = smallestWindow(cutAtFailingReturn(reduced, oracle, each), reduced, effort);
  if (later.calls.length <= SMALL || !hasValues) return later;
  return smallestWindow(cut, later, effort);
}

/**
 * Truncates the subhistory after the first return that can't be explained. Keeps all returns if finding that one takes
 * too long.
 */
function cutAtFailingReturn(subhistory: Subhistory, oracle: Oracle, steps: number): Subhistory {
  const returns = subhistory.calls.map(({ ret }) => ret).filter((ret) => ret !== NEVER);
  returns.sort((a, b) => a - b);
  // A call that was invoked after the last return can't explain any return.
  let cut = cutAt(subhistory, returns.at(-1)!);
  let low = 0;
  let high = returns.length - 1;
  // Binary search. The first probe is the second-to-last return, because usually the last one fails.
  for (let middle = high - 1; low < high && oracle.stepsLeft > 0; middle = (low + high) >>> 1) {
    const shorter = cutAt(subhistory, returns[middle]!);
    if (oracle.isNotLinearizable(shorter, steps)) {
      cut = shorter;
      high = middle;
    } else low = middle + 1;
  }
  return cut;
}

/**
 * If `part` starts at an overwriting call, moves its start to the latest overwrite that still shows the violation.
 * @param whole the subhistory that `part` was cut from. It still has the returns of the calls that overlap the start of
 *   `part`.
 */
function startLater(part: Subhistory, whole: Subhistory, { oracle, steps }: Effort): Subhistory {
  const { model, calls, overwrite } = part;
  if (overwrite === undefined) return part;
  const completed = calls.filter(({ ret, row }) => ret !== NEVER && row > overwrite.row);
  const cut = cutAt(
    whole,
    completed.reduce((end, { ret }) => Math.max(end, ret), overwrite.ret),
  );
  const starts = completed.filter(({ klass }) => model.overwriting[klass]).slice(-MAX_STARTS);
  const later = starts.map((start) => startAt(cut, start));
  return later.findLast((shorter) => oracle.isNotLinearizable(shorter, steps)) ?? part;
}

/**
 * The smallest reduced window, if it is smaller than `best`. Among small windows, prefers the one with the fewest
 * starting configurations, since it is the easiest to follow.
 */
function smallestWindow(subhistory: Subhistory, best: Subhistory, effort: Effort): Subhistory {
  const { oracle, steps } = effort;
  let found = best;
  let tried = 0;
  for (const window of windowsOf(subhistory, effort)) {
    const isSmall = found.calls.length <= SMALL;
    if (isSmall && (found.roots.length === 1 || tried++ === MAX_SMALL_WINDOWS)) break;
    if (!oracle.isNotLinearizable(window, steps)) continue;
    const core = reduce(window, oracle, steps);
    const isBetter = isSmall ? core.roots.length < found.roots.length : core.calls.length < found.calls.length;
    if (isBetter && (!isSmall || core.calls.length <= SMALL)) found = core;
  }
  return found;
}

/** The windows of a subhistory whose last return fails, shorter ones first. */
function* windowsOf(subhistory: Subhistory, effort: Effort): Generator<Subhistory> {
  if (effort.oracle.stepsLeft <= 0) return;
  const problem = problemOf(subhistory);
  const timeline = new ReturnOrder(problem);
  const latest = timeline.returns.length - 1;
  // With monotone states the search prunes by the reads of one window, so each window needs its own search.
  const isShared = subhistory.model.spec.monotone === undefined;
  const valuesBefore = subhistory.lacksValues ? valueNumbersIn(subhistory) : undefined;
  const longest = isShared ? Math.min(latest, LONGEST_WINDOW) : latest;
  const shared = isShared ? configurationsAfter(subhistory, latest - longest, latest, effort) : undefined;
  // If the proof needed a relaxed search, crashed updates usually produce too many states to list, so give up early.
  const single = effort.width === undefined ? effort : { ...effort, steps: QUICK_STEPS };
  for (
    let size = 0;
    size < longest && effort.oracle.stepsLeft > 0;
    size = size < 4 ? size + 1 : Math.ceil(size * 1.5)
  ) {
    const rank = latest - size;
    const configurations = (shared ?? configurationsAfter(subhistory, rank, rank, single))(rank);
    if (configurations === undefined || configurations.roots.length === 0) continue;
    yield { ...windowFrom(subhistory, problem.endOf(timeline.returningAt(rank - 1)), configurations), valuesBefore };
  }
}

/** The part of a subhistory from a return on. */
function windowFrom(subhistory: Subhistory, begin: number, { roots, skippable }: Configurations): Subhistory {
  const rows = subhistory.calls.map(({ row }) => row);
  const configurations = roots.map(({ state, done }) => ({ state, done: done.map((position) => rows[position]!) }));
  const doneSets = configurations.map(({ done }) => new Set(done));
  const calls = subhistory.calls.flatMap((call, position) => {
    // Drop calls that have already returned, or that have taken effect in every starting configuration.
    if (call.ret <= begin || doneSets.every((done) => done.has(call.row))) return [];
    return [skippable.has(position) ? { ...call, skippable: true } : call];
  });
  return { ...subhistory, begin, roots: configurations, calls };
}

/**
 * Returns a function that lists the possible configurations after a given number of returns, from `first` to `last`.
 * That function returns `undefined` if there are too many configurations.
 */
function configurationsAfter(
  subhistory: Subhistory,
  first: number,
  last: number,
  { oracle, steps, width }: Effort,
): (returns: number) => Configurations | undefined {
  const exact = problemOf(subhistory);
  const problem = width === undefined ? exact : withCountedCrashes(exact, width);
  const timeline = new ReturnOrder(problem);
  const frontier = new RecordedFrontier(problem, timeline, first, last);
  const search = new LinearizationSearch(problem, timeline, frontier);
  search.run('wide', Math.min(steps, oracle.stepsLeft / 2), oracle.bytes / 2);
  oracle.stepsLeft -= search.steps + STEPS_A_CALL * subhistory.calls.length;
  return (returns) => {
    if (search.state === 'searching' || frontier.countAfter(returns) > MAX_CONFIGURATIONS) return undefined;
    const before = search.steps;
    const configurations = search.configurationsAfter(returns);
    oracle.stepsLeft -= search.steps - before;
    return configurations;
  };
}

/**
 * Shrinks a subhistory while keeping it non-linearizable. Removes individual values, and calls that the spec allows to
 * be omitted, such as reads. Unless the oracle's budget runs out, the result is minimal, in that no single value or
 * omittable call can be removed.
 * @param steps the budget for each linearizability check
 */
function reduce(subhistory: Subhistory, oracle: Oracle, steps: number): Subhistory {
  const { omittable } = subhistory.model;
  let current = subhistory;
  for (;;) {
    const before = current.calls.length;
    current = shrink(current, removableValues(current), removeValues, oracle, steps);
    const rows = current.calls.filter(({ klass }) => omittable[klass] === true).map(({ row }) => row);
    current = shrink(current, rows, removeRows, oracle, steps);
    if (current.calls.length === before || current.calls.length === 0) return current;
  }
}

/** Delta debugging (Zeller and Hildebrandt, 2002): removes pieces, many at a time first. */
function shrink(
  subhistory: Subhistory,
  pieces: readonly number[],
  remove: Removal,
  oracle: Oracle,
  steps: number,
): Subhistory {
  let current = subhistory;
  let left = pieces;
  for (let size = left.length; size >= 1;) {
    let removed = false;
    for (let start = 0; start < left.length;) {
      if (oracle.stepsLeft <= 0) return current;
      const smaller = remove(current, new Set(left.slice(start, start + size)));
      // Charge only for the removed calls. The oracle charges for the rest.
      oracle.stepsLeft -= STEPS_A_CALL * (current.calls.length - smaller.calls.length);
      if (oracle.isNotLinearizable(smaller, steps)) {
        current = smaller;
        left = [...left.slice(0, start), ...left.slice(start + size)];
        removed = true;
      } else start += size;
    }
    if (size === 1 && !removed) return current;
    size = size === 1 ? 1 : size >>> 1;
  }
  return current;
}

function removeRows(subhistory: Subhistory, rows: ReadonlySet<number>): Subhistory {
  return { ...subhistory, calls: subhistory.calls.filter(({ row }) => !rows.has(row)) };
}

function removeValues(subhistory: Subhistory, values: ReadonlySet<number>): Subhistory {
  return withoutValues(subhistory, (value) => values.has(value));
}

/** The numbers of the values that can be removed from a subhistory. */
function removableValues(subhistory: Subhistory): readonly number[] {
  const { model, roots, overwrite, begin } = subhistory;
  const { separate } = model;
  if (separate === undefined) return [];
  if (!separate.fromAnyState && (roots.length !== 1 || roots[0]?.state !== model.initial)) return [];
  // Keep the overwrite that the subhistory starts with, because it justifies ignoring all earlier calls. It is no
  // longer needed if a window's starting configurations already account for it.
  const kept = overwrite === undefined || begin >= overwrite.ret ? [] : model.valuesOf(overwrite.klass);
  return valueNumbersIn(subhistory).filter((value) => !kept.includes(value));
}
