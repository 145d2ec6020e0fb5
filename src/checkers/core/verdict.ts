import type { Declared, Guessed, Implied, Unconfirmed } from '../../history/assumption.ts';
import type { Sentence } from '../../history/text/sentence.ts';
import { unlessHeapFills } from '../../support/heap.ts';
import type { CoreCertificate, LinearizationCertificate } from '../linearizability/certificate.ts';

/**
 * A serial order of transactions that explains every result, as indices of their completions, or of their invocations
 * if the outcome is unknown.
 */
export interface SerialOrderCertificate {
  readonly kind: 'serial-order';
  readonly operations: readonly number[];
}

/**
 * Counts of the events that a guarantee is about, by name: concurrent reads, refused requests, fail-overs … They show
 * how thoroughly a run tested the guarantee.
 */
export type Exercised = Readonly<Record<string, number>>;

/** One way in which a history violates a guarantee: a sentence with a kind. */
export interface Anomaly extends Sentence {
  /** The established name of the anomaly: `stale-read`, `lost-update`, `G-single` … */
  readonly kind: string;
  /** A less exact kind, which a saved case may name instead. For `late`, what the final reads made it seem, such as `lost`. */
  readonly seemed?: string;
  /** The impact on users, for cases where the guarantee's description of `kind` is too general or inaccurate. */
  readonly headline?: Sentence;
  /** Set if the check has grouped its anomalies by cause: a short name, such as `cancel + pay in orders`. */
  readonly cause?: string;
  /** The file and line of a broken invariant's assertion. Not saved in histories or case files. */
  readonly source?: string;
  /** A step-by-step explanation, if one sentence is not enough. */
  readonly steps?: readonly Sentence[];
  /** Number of anomalies of this kind in the history, if more were found than are listed. */
  readonly count?: number;
  /** Indices of all completions with this anomaly, in time order; the first is nearest to the cause. */
  readonly occurrences?: readonly number[];
  /** The cycle of transactions: each edge says why one must precede the next. */
  readonly cycle?: readonly CycleEdge[];
  /** The inferred write orders that the cycle depends on. Each inference may rely on earlier entries in the list. */
  readonly forced?: readonly ForcedEdge[];
}

/** An inferred order of two writers of a key: the opposite order would close a cycle. */
export interface ForcedEdge {
  readonly from: number;
  readonly to: number;
  readonly key: unknown;
  /** The cycle under the opposite assumption. Its edge of type `order` is that assumption: `to` precedes `from`. */
  readonly otherwise: readonly CycleEdge[];
}

/** One edge of a cycle: the reason why one transaction precedes another. */
export interface CycleEdge {
  /** Indices of operations in the history: the completion, or the invocation when the outcome is unknown. */
  readonly from: number;
  readonly to: number;
  /** `ww`, `wr`, `rw`, `process`, `realtime`; `order` for an order that only the isolation level requires. */
  readonly type: 'ww' | 'wr' | 'rw' | 'process' | 'realtime' | 'order';
  readonly key?: unknown;
  /** The value that `from` wrote or read, and the value that `to` wrote or read. */
  readonly value?: unknown;
  readonly nextValue?: unknown;
  readonly because: Sentence;
}

/**
 * The result of a check against a lattice of isolation levels: the requested level, and which levels the history
 * allows.
 */
export interface LevelFindings {
  readonly requested: string;
  /** The strongest levels that hold. Every stronger level is refuted or undecided. */
  readonly strongest: readonly string[];
  /** The weakest levels that are refuted. */
  readonly refuted: readonly string[];
  /** Levels that could not be decided within the budget. */
  readonly undecided?: readonly string[];
}

export type VerdictKind = 'holds' | 'violated' | 'unknown' | 'vacuous';

/** What a check took for granted. A guess has the verdict under its other reading. See `withAssumptions`. */
export type Assumption = Declared | Implied | Guessed<VerdictKind> | Unconfirmed;

/** The verdict that a test declares in `expect`. */
export type ExpectedVerdict = 'holds' | 'violated';

/**
 * The fields, effects, tables, callback results and events that a check read. Each name maps to `true` if it exists in the run,
 * or else to a message saying that it is missing. A name that is never found in any run makes the guarantee vacuous
 * overall, even if the guarantee held in runs that did not read that name.
 */
export type Reads = Readonly<Record<string, true | string>>;

/** The guarantee holds in this history. `exercised` shows how thoroughly it was tested. */
export interface Holds {
  readonly verdict: 'holds';
  readonly exercised: Exercised;
  readonly reads?: Reads;
  /** Declarations, and guesses that made no difference. */
  readonly assumed?: readonly Assumption[];
  readonly levels?: LevelFindings;
  /** Problems that the history proves, although the guarantee allows them. */
  readonly warnings?: readonly Sentence[];
  /** A proof that a small independent program can verify. */
  readonly certificate?: SerialOrderCertificate | LinearizationCertificate;
}

/** The guarantee is violated; each anomaly is a witness. */
export interface Violated {
  readonly verdict: 'violated';
  readonly exercised: Exercised;
  readonly anomalies: readonly [Anomaly, ...Anomaly[]];
  readonly assumed?: readonly Assumption[];
  /** Other interpretations of the history under which it might be correct. */
  readonly hints?: readonly string[];
  /** Other problems that the history proves, whether or not the guarantee allows them. */
  readonly warnings?: readonly Sentence[];
  readonly certificate?: CoreCertificate;
  readonly levels?: LevelFindings;
}

/** A budget ran out before the check reached an answer, or the answer depends on a guess. */
export interface Unknown {
  readonly verdict: 'unknown';
  readonly exercised: Exercised;
  /** Which budget ran out and how far the check got, or the guess and what decides it. */
  readonly reason: string;
  /** The anomaly that a guess would prove. `reason` quotes its message. */
  readonly suspected?: Anomaly;
}

/** The history never exercised the guarantee, so it is not evidence either way. */
export interface Vacuous {
  readonly verdict: 'vacuous';
  readonly exercised: Exercised;
  readonly reads?: Reads;
  /** The events that the history lacks. */
  readonly reason: string;
  /** The writes that went unconfirmed. They keep other keys of the same history from making it hold. */
  readonly assumed?: readonly Unconfirmed[];
}

/** The result of checking one guarantee against one history. */
export type Verdict = Holds | Violated | Unknown | Vacuous;

/**
 * Builds a verdict: `violated` if there are anomalies, otherwise `vacuous` if `whyVacuous` is given, or else `holds`.
 *
 * @param whyVacuous what the history lacks, if it never exercised the guarantee
 *
 * @example
 * ```ts
 * import { type History, sentence, verdictOf } from 'capcheck';
 *
 * function checkBalances(history: History) {
 *   const reads = history.of('balance').filter(({ outcome }) => outcome === 'ok');
 *   const anomalies = reads
 *     .filter(({ completion }) => Number(completion?.value) < 0)
 *     .map((read) => ({ kind: 'overdrawn', ...sentence`${read} returned a negative balance.` }));
 *   return verdictOf(anomalies, { reads: reads.length }, reads.length === 0 ? 'no read succeeded' : undefined);
 * }
 * ```
 */
export function verdictOf(anomalies: readonly Anomaly[], exercised: Exercised): Holds | Violated;
export function verdictOf(anomalies: readonly Anomaly[], exercised: Exercised, whyVacuous: string | undefined): Verdict;
export function verdictOf(anomalies: readonly Anomaly[], exercised: Exercised, whyVacuous?: string): Verdict {
  const [first, ...rest] = anomalies;
  if (first !== undefined) return { verdict: 'violated', exercised, anomalies: [first, ...rest] };
  return whyVacuous === undefined
    ? { verdict: 'holds', exercised }
    : { verdict: 'vacuous', exercised, reason: whyVacuous };
}

/** The verdict on one guarantee over several runs or keys. It is enough that one of them exercised it. */
export function overallVerdict(verdicts: readonly VerdictKind[]): VerdictKind {
  const order: readonly VerdictKind[] = ['violated', 'unknown', 'holds'];
  return order.find((kind) => verdicts.includes(kind)) ?? 'vacuous';
}

/** Something that the user asked for: a guarantee, a CAP choice, a test or a file. */
export interface GuaranteeOutcome {
  readonly verdict: Verdict | VerdictKind;
  /** See `Guarantee.isRequired`. */
  readonly isRequired?: true;
}

/**
 * The rule behind every verdict and exit code: `holds` means that each demand was exercised, and holds.
 *
 * @param isNarrowed whether the user chose other faults or fewer runs than a default search has. A demand that went
 *   unexercised then counts as ruled out, unless it is required. The caller must list it as not tested.
 */
export function combinedVerdict(demands: readonly GuaranteeOutcome[], isNarrowed = false): VerdictKind {
  const kinds = demands.map(({ verdict }) => (typeof verdict === 'string' ? verdict : verdict.verdict));
  const overall = overallVerdict(kinds);
  const isOpen = demands.some(({ isRequired }, i) => kinds[i] === 'vacuous' && (isRequired ?? !isNarrowed));
  return overall === 'holds' && isOpen ? 'vacuous' : overall;
}

/** The verdict on a single run, which is the narrowest search. */
export function verdictOnRun(guarantees: readonly GuaranteeOutcome[]): VerdictKind {
  return combinedVerdict(guarantees, true);
}

/** Drops the certificate, which is as long as the history. */
export function withoutCertificate(verdict: Verdict): Verdict {
  if (!('certificate' in verdict)) return verdict;
  const { certificate: _, ...rest } = verdict;
  return rest;
}

/** Adds hints to a `violated` verdict. Other verdicts are returned unchanged. */
export function withHints(verdict: Verdict, hints: readonly string[]): Verdict {
  if (hints.length === 0 || verdict.verdict !== 'violated') return verdict;
  return { ...verdict, hints: [...(verdict.hints ?? []), ...hints] };
}

/** Returns a message if the verdict contradicts the test's `expect`. `unknown` and `vacuous` never do. */
export function describeUnexpected(
  expected: ExpectedVerdict | null | undefined,
  verdict: VerdictKind,
  subject = 'the test',
): string | undefined {
  if (!expected || verdict === expected || verdict === 'unknown' || verdict === 'vacuous') return undefined;
  const advice = verdict === 'holds' ? '; more seeds or a longer run may find the violation' : '';
  return `unexpected: ${subject} expects "${expected}", but the verdict is "${verdict}"${advice}`;
}

/** The verdict of a check, or `unknown` if it would fill the heap. */
export function withinHeap(check: () => Verdict): Verdict {
  return unlessHeapFills(check, (reason) => ({ verdict: 'unknown', exercised: {}, reason }));
}
