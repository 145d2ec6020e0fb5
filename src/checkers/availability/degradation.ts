// A rejection or a fallback counts as an answer, and `majority-serves` tolerates stray failures. Any of them could hide an
// outage, so a claim must bound those that faults make more frequent.
import type { Declarations } from '../../history/declarations.ts';
import { show } from '../../history/history-error.ts';
import { partOf } from '../../history/text/plain-text.ts';
import { is, type OptionRule } from '../../support/options.ts';
import {
  type PairCounts,
  NO_PAIRS,
  type OutcomeCount,
  outcomeKey,
  situationKey,
  sumOfCounts,
} from './outcome-counts.ts';

/**
 * For each kind of operation, the percentage of its requests that may have some outcome during faults. An outcome is one
 * of the operation's `rejections`, `fallback`, or `unanswered` (although the request was owed an answer).
 */
export type OutcomeBounds = Readonly<Record<string, Readonly<Record<string, number>>>>;

/** The level of significance, for all comparisons of a search together (Bonferroni's correction). */
const SIGNIFICANCE = 0.01;

/** Suggested bounds are multiples of this percentage. */
const BOUND_STEP = 5;

/** An outcome in one situation, with the number of all requests of its kind in that situation. */
interface Share extends OutcomeCount {
  readonly total: number;
}

/**
 * Why the outcomes during faults leave a system's availability in doubt, with the bounds that would settle it;
 * undefined if every outcome either keeps its bound, or has none and does not rise.
 *
 * @param operations those that the claim's choice covers
 */
export function whyDegraded(
  counts: readonly OutcomeCount[],
  operations: Declarations,
  bounds: OutcomeBounds = {},
): string | undefined {
  const shares = counts
    .filter((one) => Object.hasOwn(operations, one.f) && isSuspect(one, operations[one.f]!))
    .map((one): Share => ({ ...one, total: sumOfCounts(peersOf(counts, one)) }));
  const level = SIGNIFICANCE / shares.length;
  const exceeds = ({ count, total }: Share, percent: number): boolean =>
    binomialTail(count, total, percent / 100) <= level;
  const boundOf = (share: Share): number | undefined =>
    new Map(Object.entries(bounds[share.f] ?? {})).get(nameOf(share));
  const doubtful = shares
    .filter((share) => {
      const bound = boundOf(share);
      return bound === undefined ? rises(share, counts, level) : exceeds(share, bound);
    })
    .toSorted((a, b) => b.count / b.total - a.count / a.total);
  const [worst] = doubtful;
  if (worst === undefined) return undefined;
  const needed = { ...bounds };
  for (const share of doubtful.toReversed()) {
    const alike = shares.filter((one) => one.f === share.f && nameOf(one) === nameOf(share));
    let percent = BOUND_STEP * Math.ceil((100 * share.count) / share.total / BOUND_STEP);
    while (alike.some((one) => exceeds(one, percent))) percent += BOUND_STEP;
    needed[share.f] = { ...needed[share.f], [nameOf(share)]: percent };
  }
  const healthy = peersOf(counts, { f: worst.f, situation: 'healthy' });
  const usual = sumOfCounts(healthy.filter((one) => outcomeKey(one) === outcomeKey(worst)));
  const contrast =
    boundOf(worst) === undefined
      ? `in ${partOf(usual, sumOfCounts(healthy), 'request')} without faults`
      : `the claim allows only ${boundOf(worst)}%`;
  return `${describeShare(worst)}, but ${contrast}. If the design intends that, declare maxPercentInFaults: ${sourceOf(needed)}`;
}

/** Whether an outcome could stand for an outage that no guarantee reports. */
function isSuspect({ situation, outcome }: OutcomeCount, declared: Declarations[string]): boolean {
  if (situation === 'healthy' || situation === 'fault-free' || outcome === 'ok' || outcome === 'outlasting')
    return false;
  if (outcome === 'rejected' || situation === 'owed') return true;
  // Without its quorum, a request may fail in any way. Under `any-server`, an unanswered one is a violation.
  return outcome === 'fallback' && (declared.access === 'local' || declared.requires === 'any-server');
}

/**
 * Whether faults make an outcome more frequent. A rejection also depends on the data, which changes during a run: a
 * shop sells out. So it is put down to the data if later requests outside the situation got it about as often, unless runs without
 * faults show that it doesn't arise by itself.
 */
function rises(share: Share, counts: readonly OutcomeCount[], level: number): boolean {
  const { f, outcome, before = NO_PAIRS, after = NO_PAIRS } = share;
  const faultFree = peersOf(counts, { f, situation: 'fault-free' });
  const needsFaults = faultFree.length > 0 && faultFree.every((one) => outcomeKey(one) !== outcomeKey(share));
  const runs = peersOf(counts, share).find((one) => one.outcome === 'ok')?.runs ?? 0;
  const persists = share.recurs === true && !isSignificant(after, runs, level);
  return isSignificant(before, runs, level) && (outcome !== 'rejected' || needsFaults || !persists);
}

/**
 * A one-sided sign test. The requests of a run are correlated, so each run has one vote. A few runs can't reach the
 * level, so if most of them vote for a rise and none against, their requests vote instead, which errs on the side of doubt.
 */
function isSignificant({ inFaults, inControls, runsUp, runsDown }: PairCounts, runs: number, level: number): boolean {
  if (binomialTail(runsUp, runsUp + runsDown, 0.5) <= level) return true;
  return runsDown === 0 && 2 * runsUp > runs && binomialTail(inFaults, inFaults + inControls, 0.5) <= level;
}

/** The probability of at least `k` successes in `n` independent trials. O(n). */
export function binomialTail(k: number, n: number, p: number): number {
  if (p >= 1) return 1;
  // The terms are relative to the largest one, since their own values underflow for a large n.
  const mode = Math.floor((n + 1) * p);
  const terms = new Float64Array(n + 1);
  terms[mode] = 1;
  for (let i = mode; i < n; i++) terms[i + 1] = (terms[i]! * (n - i) * p) / ((i + 1) * (1 - p));
  for (let i = mode; i > 0; i--) terms[i - 1] = (terms[i]! * i * (1 - p)) / ((n - i + 1) * p);
  const sumFrom = (first: number): number => terms.subarray(first).reduce((sum, term) => sum + term, 0);
  return sumFrom(k) / sumFrom(0);
}

/** The counts of all requests of one kind that began and ended in one situation. */
function peersOf(
  counts: readonly OutcomeCount[],
  of: Pick<OutcomeCount, 'f' | 'situation' | 'missing'>,
): readonly OutcomeCount[] {
  return counts.filter(
    (one) => one.f === of.f && situationKey(one) === situationKey(of) && one.outcome !== 'outlasting',
  );
}

/** The name under which an outcome is bounded. */
function nameOf({ outcome, error }: OutcomeCount): string {
  return error ?? outcome;
}

function describeShare({ f, situation, missing, outcome, error, count, total }: Share): string {
  let what = `was rejected with ${show(error)}`;
  if (outcome !== 'rejected') what = outcome === 'fallback' ? 'got a fallback' : 'went unanswered';
  let where = missing === undefined ? 'during faults' : `while ${missing} was missing`;
  if (situation !== 'faulty') where = situation === 'minority' ? 'on a minority side' : 'after the failover time';
  return `${f} ${what} in ${partOf(count, total, 'request')} ${where}`;
}

/** Bounds as they are written in a claim. */
function sourceOf(value: object): string {
  const fields = Object.entries(value).map(([key, field]: [string, number | object]) => {
    const name = /^[a-z]\w*$/i.test(key) ? key : JSON.stringify(key);
    return `${name}: ${typeof field === 'number' ? field : sourceOf(field)}`;
  });
  return `{ ${fields.join(', ')} }`;
}

/** A claim's bounds, in phrases for the verdict. */
export function describeBounds(bounds: OutcomeBounds): readonly string[] {
  return Object.entries(bounds).flatMap(([f, own]) =>
    Object.entries(own).map(([name, percent]) => `${percent}% ${show(name)} for ${f}`),
  );
}

/** The rule for the bounds of some operations. It refuses a bound that could never apply. */
export function boundsRule(operations: Declarations): OptionRule {
  const ruleOf = ({ access, requires, rejections = [] }: Declarations[string]): OptionRule => {
    if (access === 'local') return is.recordOf(is.percent);
    const names = [...rejections, 'fallback', ...(requires === 'any-server' ? [] : ['unanswered'])];
    return is.fields(Object.fromEntries(names.map((name) => [name, is.percent])));
  };
  return is.fields(Object.fromEntries(Object.entries(operations).map(([f, declared]) => [f, ruleOf(declared)])));
}
