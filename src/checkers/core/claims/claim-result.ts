import { clipped, countOf, countText, listText, MASK, partOf, patternOf } from '../../../history/text/plain-text.ts';
import type { OutcomeCount } from '../../availability/outcome-counts.ts';
import type { Guarantee, Rate } from '../guarantee.ts';
import { verdictOnRun, type Verdict, type VerdictKind } from '../verdict.ts';
import type { Profile } from './profile.ts';

/** One guarantee's verdict in one run. `evidence` is undefined for a plain checker, as with `check --spec`. */
export interface GuaranteeResult extends Partial<Pick<Guarantee, 'evidence' | 'parameters' | 'isRequired'>> {
  readonly name: string;
  readonly verdict: Verdict;
}

/** How often a documented trade-off occurred: `observed` counts the occurrences, and `of` counts the opportunities. */
export interface TradeoffMeasure extends SampledShare {
  readonly name: string;
  readonly rate?: Rate;
  /** An example in words, if the trade-off was observed. */
  readonly example: string | undefined;
}

/**
 * The cost of the CAP choice in one run. Counts client operations that sent a request to a server; times are in
 * microseconds.
 */
export interface AvailabilityCost {
  readonly operations: number;
  /** Answered with success, or with a decision to reject: `sold out`, `card declined`. */
  readonly answered: number;
  /** Refused because the system could not serve them. */
  readonly refused: number;
  readonly unknown: number;
  /**
   * Operations invoked while their client's side of a partition had no majority of voters, and the number of those that
   * were answered.
   */
  readonly minorityOperations: number;
  readonly minorityAnswered: number;
  /** How many of the minority operations were reads or read-only transactions. The rest were writes. */
  readonly minorityReads: number;
  readonly minorityReadsAnswered: number;
  /** How each kind of operation fared with and without faults. Missing before capcheck 1.3, and without a topology. */
  readonly outcomes?: readonly OutcomeCount[];
  /** The longest time from the end of a client's isolation, or its first request after that, to its first success. */
  readonly serveAgainMicros: number | undefined;
}

/** A share with its sample size. */
export interface SampledShare {
  readonly observed: number;
  readonly of: number;
}

/** The answered writes and reads of clients that were cut off from the majority. */
function minorityShares(cost: AvailabilityCost): {
  readonly writes: SampledShare;
  readonly reads: SampledShare;
} {
  const reads = { observed: cost.minorityReadsAnswered, of: cost.minorityReads };
  return {
    writes: { observed: cost.minorityAnswered - reads.observed, of: cost.minorityOperations - reads.of },
    reads,
  };
}

/** Formats `minorityShares`, as in `0 of 17 writes and 3 of 20 reads`. Empty if no client was cut off. */
export function minorityText(cost: AvailabilityCost): string {
  const { writes, reads } = minorityShares(cost);
  const text = ({ observed, of }: SampledShare, noun: string) => (of === 0 ? [] : [partOf(observed, of, noun)]);
  return listText([...text(writes, 'write'), ...text(reads, 'read')]);
}

/** The reason of a kind that was skipped only by chance. */
export const NEVER_CHOSEN = 'never chosen at random; run more seeds, or make faults more frequent';

/** A kind of fault that was requested, but did not occur. */
export interface SkippedFault {
  readonly kind: string;
  readonly reason: string;
}

/** One sentence for each reason, such as `skipped crash and pause: all nodes are stores`. */
export function describeSkipped(skipped: readonly SkippedFault[] = []): readonly string[] {
  return [...Map.groupBy(skipped, ({ reason }) => reason)].map(
    ([reason, own]) => `skipped ${listText(own.map(({ kind }) => kind))}: ${reason}`,
  );
}

/** How many faults of one kind a live run injected, and how they affected the clients. */
export interface FaultEffect {
  readonly kind: string;
  readonly count: number;
  /** `errors` or `latency` if clients saw a clear increase in either during these faults. */
  readonly effect: 'errors' | 'latency' | 'none';
}

/** Client errors whose messages differ at most in ids and durations. */
export interface ErrorCount {
  /** The message, with `#` in place of each word that differs. */
  readonly error: string;
  readonly count: number;
}

/** The errors for one kind of operation. For HTTP responses, `error` looks like `status 500`. */
export interface OperationErrors extends ErrorCount {
  readonly f: string;
}

/** A word with up to this many values is probably a host or an error code. With more, it is an id or a duration. */
const MAX_VALUES_KEPT = 5;

/** Adds up the counts of similar errors, most frequent first. */
export function mergeErrors<Count extends ErrorCount & { readonly f?: string }>(
  counts: readonly Count[],
): readonly Count[] {
  const similar = Map.groupBy(counts, ({ f = '', error }) => `${f} ${patternOf(error)}`);
  return [...similar.values()]
    .flatMap((alike) => [...Map.groupBy(maskIds(alike), ({ error }) => error).values()])
    .map((same) => ({ ...same[0]!, count: same.reduce((sum, { count }) => sum + count, 0) }))
    .sort((a, b) => b.count - a.count);
}

/** In errors with the same pattern, masks the words that have many values, or that an earlier merge has masked. */
function maskIds<Count extends ErrorCount>(alike: readonly Count[]): readonly Count[] {
  const messages = alike.map(({ error }) => error.split(/(\s+)/));
  const isId = messages[0]!.map((_, position) => {
    const values = new Set(messages.map((words) => words[position]));
    return values.size > MAX_VALUES_KEPT || values.has(MASK);
  });
  return alike.map((one, i) => ({ ...one, error: messages[i]!.map((word, at) => (isId[at] ? MASK : word)).join('') }));
}

/** Statistics for one distinct call between two roles. They are only collected in runs with the `lost-call` fault. */
export interface CallCount {
  readonly from: string;
  readonly to: string;
  /** The request without its data. */
  readonly call: string;
  readonly count: number;
  /** How often its request or its reply was lost. */
  readonly failed: number;
}

const CALLS_SHOWN = 2;

const MAX_SHOWN_LENGTH = 60;

/** Adds up the counts of equal calls, most frequent first. */
export function mergeCalls(calls: readonly CallCount[]): readonly CallCount[] {
  const keyOf = ({ from, to, call }: CallCount): string => `${from} ${to} ${call}`;
  return [...Map.groupBy(calls, keyOf).values()]
    .map((equal) => equal.reduce((a, b) => ({ ...a, count: a.count + b.count, failed: a.failed + b.failed })))
    .sort((a, b) => b.count - a.count || (keyOf(a) < keyOf(b) ? -1 : 1));
}

/** A short note on the calls that never failed, if there are any. */
export function describeNeverFailed(calls: readonly CallCount[] = []): readonly string[] {
  const never = calls.filter(({ failed }) => failed === 0);
  if (never.length === 0) return [];
  const shown = never.slice(0, CALLS_SHOWN).map(({ from, call }) => `"${clipped(call, MAX_SHOWN_LENGTH)}" of ${from}`);
  const rest =
    never.length > CALLS_SHOWN
      ? `, and ${never.length - CALLS_SHOWN} more (see --json, or the report that --out writes)`
      : '';
  return [`${never.length} of ${countOf(calls.length, 'distinct call')} never failed: ${shown.join(', ')}${rest}`];
}

/** The unanswered requests that one limitation excused. */
export interface Excused {
  /** The caveat that names the limitation. */
  readonly note: string;
  readonly requests: number;
}

/** The verdicts and measurements of one run. */
export interface ClaimResult {
  /** One run need not exercise every guarantee, so this can be `holds` although some are `vacuous`. */
  readonly verdict: VerdictKind;
  readonly guarantees: readonly GuaranteeResult[];
  readonly tradeoffs: readonly TradeoffMeasure[];
  readonly availabilityCost: AvailabilityCost;
  /** Missing before capcheck 1.6. */
  readonly profile?: Profile;
  /** For a run of a system: where the latencies of the profile come from, in a sentence. */
  readonly delays?: string;
  /** Warnings for the user about what the run could not test and about processes that exited. */
  readonly caveats?: readonly string[];
  readonly excused?: readonly Excused[];
  readonly skippedFaults?: readonly SkippedFault[];
  /** The kinds that occurred only in a narrower form, such as `partition` for a `server-partition`. */
  readonly impliedFaults?: readonly string[];
  /** For a variant: the members of its overrides that were never called, such as `Replica.merge`. */
  readonly uncalledOverrides?: readonly string[];
  /** For a test with the fault `lost-call`: the distinct calls between its servers. */
  readonly calls?: readonly CallCount[];
  /** For a live run: the faults that were injected, by kind. */
  readonly faultEffects?: readonly FaultEffect[];
  /** For a live run: the most frequent errors of its clients. */
  readonly clientErrors?: readonly ErrorCount[];
  /** For a test: the errors before the first fault, by operation and by HTTP status or message. */
  readonly errorsWithoutFaults?: readonly OperationErrors[];
}

/** A note on overrides that had no effect. */
export function describeUncalled(overrides: readonly string[]): string {
  return `the variant's override of ${overrides.join(' and ')} was never called: the code was not reached, or a subclass replaces it`;
}

/** Restricts a result to some guarantees, and recomputes the verdict. */
export function narrowResult(claimResult: ClaimResult, names: readonly string[]): ClaimResult {
  const guarantees = claimResult.guarantees.filter(({ name }) => names.includes(name));
  return { ...claimResult, guarantees, verdict: verdictOnRun(guarantees) };
}

/** Marks a run as having tested nothing, so `holds` becomes `kind`. Violations are kept. */
export function untestedResult(
  claimResult: ClaimResult,
  reason: string,
  kind: 'vacuous' | 'unknown' = 'vacuous',
): ClaimResult {
  if (claimResult.verdict === 'violated') return claimResult;
  const guarantees = claimResult.guarantees.map((result): GuaranteeResult => {
    const { verdict, exercised } = result.verdict;
    return verdict === 'holds' ? { ...result, verdict: { verdict: kind, exercised, reason } } : result;
  });
  return { ...claimResult, guarantees, verdict: verdictOnRun(guarantees) };
}

/**
 * Formats a trade-off's rate with its unit, such as `12 per hour`. Returns undefined if the trade-off is measured as a
 * plain proportion or never had a chance to occur.
 */
export function rateText({ observed, of, rate }: Omit<TradeoffMeasure, 'example'>): string | undefined {
  if (rate === undefined || of === 0) return undefined;
  const [whole, ...fraction] = ((observed / of) * rate.factor).toFixed(rate.decimals).split('.');
  return `${[countText(Number(whole)), ...fraction].join('.')} ${rate.unit}`;
}
