import { assume } from '../../history/assumption.ts';
import { identityOf } from '../../history/canonical.ts';
import { History, type Invocation } from '../../history/history.ts';
import { HistoryError } from '../../history/history-error.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { countOf } from '../../history/text/plain-text.ts';
import { cite } from '../../history/text/sentence.ts';
import { partitionPoint } from '../../support/binary-search.ts';
import { checkOptions, is, type Schema } from '../../support/options.ts';
import { withAssumptions } from '../core/assumptions.ts';
import { isOfCore, readCore } from '../core/cluster/core.ts';
import { reachesCore } from '../core/cluster/in-core.ts';
import { finalPhaseStart } from '../core/cluster/phases.ts';
import { readTopology } from '../core/cluster/topology.ts';
import type { Guarantee } from '../core/guarantee.ts';
import {
  type Access,
  type Entry,
  KEY_OPERATIONS,
  type KeyOperations,
  readAccesses,
  REGISTER_OPERATIONS,
  withTransactions,
} from '../core/operations/accesses.ts';
import { hasFinalMarks, HINT_ON_FINAL, isMarkedFinal } from '../core/operations/final-reads.ts';
import { isEmpty } from '../core/operations/signatures.ts';
import { resultOf } from '../core/operations/values.ts';
import { type Verdict, verdictOf, withHints } from '../core/verdict.ts';
import { compareCopies, type Copy, type CopyComparison, finalObservations, nodeOf, replicaUsedBy } from './copies.ts';
import { unsettledKeys } from './unsettled-writes.ts';

export interface ConvergenceOptions extends CopyComparison {
  /**
   * The client operations used to compare final reads, or `false` to compare only replicas. Default: `read`, `get`,
   * `write`, `put`, `cas` and `delete`, each with a plain value or `[key, value]`, and `txn`.
   */
  readonly operations?: KeyOperations | false;
  /**
   * A read counts as final if it begins this long after both the last write to its key and the last nemesis event.
   * Default: the reads after the `final` nemesis event, or else reads marked `final?`, or else each process's last
   * read at each `node`.
   */
  readonly settleMicros?: number;
  /** Also compares the states that servers report at the end, which makes the check white-box. */
  readonly replicas?: ReplicaOptions;
}

export interface ReplicaOptions {
  /** The name (`f`) of the observation that reports a server's state. Each server's last report is used. */
  readonly observation: string;
  /** Extracts the state. `owners` lists the servers that must hold the key. Default: all reporting servers. */
  readonly entries: (observation: Operation) => readonly (Entry & { readonly owners?: readonly string[] })[];
  /** Whether a key may be missing from a replica, as in a cache. Default: false. */
  readonly allowMissing?: boolean;
}

export const CONVERGENCE_OPTIONS: Schema<ConvergenceOptions> = {
  operations: is.either(is.false, is.fields(KEY_OPERATIONS)),
  settleMicros: is.nonNegative,
  replicas: is.fields<ReplicaOptions>({
    observation: is.required(is.string),
    entries: is.required(is.function),
    allowMissing: is.boolean,
  }),
  normalize: is.function,
  kind: is.either(is.string, is.function),
  describe: is.function,
};

/** A history's final reads, with the notes to include in the verdict. */
interface FinalReads {
  readonly copies: readonly ReadCopy[];
  readonly whyVacuous?: string;
  readonly assumed: readonly string[];
  /** Hints to show if the reads differ. */
  readonly hints: readonly string[];
}

const UNSETTLED = 'the replicas reported before a late write had had the recovery time';

const NO_FINAL_READS: FinalReads = { copies: [], assumed: [], hints: [] };

/** The writes of a key that may have taken effect, in the order of their invocations. */
interface Writes {
  readonly key: unknown;
  readonly starts: number[];
  /**
   * `ends[i]` is the latest completion among writes 0 to `i`. A write with an unknown outcome counts as completed when
   * its client gives up.
   */
  readonly ends: Operation[];
}

type ReadCopy = Copy & { readonly source: Invocation };

/** Whether a read is final, given the end of the last write of its key. */
type IsFinal = (read: Invocation, lastWrite: Operation | undefined) => boolean;

/**
 * {@link checkConvergence} as a guarantee for a claim.
 *
 * @example
 * ```ts
 * import { convergence, entry } from 'capcheck';
 *
 * const operations = { reads: { fetch: entry.fields('id', 'doc') }, writes: { store: entry.fields('id', 'doc') } };
 * const guarantees = [convergence({ operations })];
 * ```
 */
export function convergence(options: Omit<ConvergenceOptions, 'kind'> = {}): Guarantee {
  checkOptions('convergence()', options, CONVERGENCE_OPTIONS);
  const { settleMicros, replicas, normalize } = options;
  return {
    name: 'convergence',
    property: { name: 'convergence', of: 'replicas' },
    promise:
      'Once faults and writes have stopped and the system has recovered, all copies of a key have the same value.',
    evidence: replicas === undefined ? 'black-box' : 'white-box',
    ...(settleMicros === undefined ? { fields: ['final?'] } : { parameters: { settleMicros } }),
    anomalies: {
      'diverged-replicas': 'Replicas of a key still differed after recovery.',
      'diverged-reads': 'Reads of a key still returned different values after the last write and recovery.',
    },
    check: (history) => checkConvergence(history, options),
    ...(replicas && { replicas: { comparedIn: (history) => copiesByReport(history, replicas), normalize } }),
  };
}

/**
 * Checks convergence (eventual consistency): all final reads of a key return the same value, and so do the servers' final
 * reports, if `replicas` is given. {@link convergedValues} checks that the value is right. Vacuous if no key was read twice at
 * the end or reported by two replicas, or if nothing was written. O(n log n).
 *
 * @throws HistoryError for an unknown operation, or for `settleMicros` on a history without times
 *
 * @example
 * ```ts
 * import { assertHolds, checkConvergence, readHistory } from 'capcheck';
 *
 * assertHolds(checkConvergence(await readHistory('registers.jsonl'), { settleMicros: 5_000_000 }));
 * ```
 */
export function checkConvergence(history: History, options: ConvergenceOptions = {}): Verdict {
  checkOptions('checkConvergence()', options, CONVERGENCE_OPTIONS);
  const { operations = withTransactions(REGISTER_OPERATIONS), settleMicros, replicas } = options;
  const copies = replicas === undefined ? [] : replicaCopies(history, replicas);
  const isUnsettled = unsettledKeys(history, operations);
  const settled = copies.filter(({ key }) => !isUnsettled(key));
  const stored = compareCopies(settled, options);
  const final = operations === false ? NO_FINAL_READS : findFinalReads(history, operations, settleMicros);
  const read = compareCopies(final.copies, options);
  const exercised = {
    ...(replicas === undefined ? {} : { keys: stored.keys, comparedReplicas: stored.comparisons }),
    ...(operations === false ? {} : { finalReads: final.copies.length, comparedReads: read.comparisons }),
  };
  const lacking = [
    ...(replicas === undefined
      ? []
      : [settled.length < copies.length ? UNSETTLED : 'no key was reported by two replicas']),
    ...(final.whyVacuous === undefined ? [] : [final.whyVacuous]),
  ];
  const isTested = stored.comparisons > 0 || (operations !== false && final.whyVacuous === undefined);
  const verdict = verdictOf(
    [...stored.anomalies, ...read.anomalies],
    exercised,
    isTested ? undefined : lacking.join(', and '),
  );
  return withAssumptions(
    withHints(verdict, read.anomalies.length > 0 ? final.hints : []),
    replicas === undefined ? final.assumed.map(assume.declared) : [],
  );
}

function copiesByReport(history: History, options: ReplicaOptions) {
  const copies = replicaCopies(history, options);
  return finalObservations(history, options.observation).map((report) => {
    return { report, copies: copies.filter(({ source }) => source === report) };
  });
}

/**
 * Collects each server's copies of the keys that it owns. If a server lacks a key, but every server that has the key
 * lists it as an owner, an empty copy is added for it so that the gap is reported. `allowMissing` turns that off.
 */
export function replicaCopies(history: History, options: ReplicaOptions): readonly Copy[] {
  const { observation, entries, allowMissing = false } = options;
  const core = readCore(history);
  const reports = new Map(finalObservations(history, observation).map((report) => [String(report.process), report]));
  const servers = [...reports.keys()];
  const copies: Copy[] = [];
  const absences = new Map<unknown, { readonly key: unknown; readonly lacking: readonly string[] }>();
  for (const [server, source] of reports)
    for (const { key, value, owners = servers } of entries(source)) {
      if (owners.includes(server)) copies.push({ key, value, source });
      if (allowMissing) continue;
      const lacking = absences.get(identityOf(key))?.lacking ?? owners;
      absences.set(identityOf(key), {
        key,
        lacking: lacking.filter((name) => name !== server && owners.includes(name)),
      });
    }
  const stored = new Set(copies.map(({ key }) => identityOf(key)));
  for (const [identity, { key, lacking }] of absences)
    for (const name of stored.has(identity) ? lacking : [])
      if (core?.has(name) !== false) copies.push({ key, value: undefined, source: reports.get(name) ?? name });
  return copies;
}

/**
 * Marks a guarantee on final reads as a check of convergence on the right value. If only a core recovers, results from outside it count as
 * unknown: an update there may never spread, and a read may never catch up.
 */
export function converging(guarantee: Guarantee, of: string): Guarantee {
  return {
    ...guarantee,
    property: { name: 'convergence', also: 'converged-values', of },
    check: (history) => guarantee.check(readCore(history) === undefined ? history : withinCore(history)),
  };
}

function withinCore(history: History): History {
  const [isFinalInside, isInside] = [isOfCore(history), reachesCore(history)];
  const entries = [...history.operations];
  const clients = readTopology(history)?.clients.length ?? 1;
  for (const request of history.invocations) {
    const { invoke, completion, outcome } = request;
    if (outcome !== 'ok' || (isMarkedFinal(request) ? isFinalInside : isInside)(request)) continue;
    // A process ends with an unknown outcome, so use a new one of the same client.
    const process = (Number(invoke.process) % clients) + clients * (entries.length + invoke.index);
    entries[invoke.index] = { ...invoke, process };
    entries[completion!.index] = { ...completion!, process, type: 'info', value: invoke.value };
  }
  return new History(entries, { hasRealTime: history.hasRealTime, approximateTime: true });
}

/**
 * Selects the reads that must agree.
 *
 * @throws HistoryError for an unknown operation, or for `settleMicros` on a history without times
 */
export function findFinalReads(
  history: History,
  operations: KeyOperations,
  settleMicros: number | undefined,
): FinalReads {
  const isCovered = isOfCore(history);
  const accesses = readAccesses(history, operations);
  const writesByKey = new Map<unknown, Writes>();
  for (const { key, operation } of accesses.writes) {
    if (operation.outcome === 'fail' || !isCovered(operation)) continue;
    const writes = writesByKey.get(identityOf(key)) ?? { key, starts: [], ends: [] };
    const end = resultOf(operation);
    const latest = writes.ends.at(-1);
    writes.starts.push(operation.invoke.index);
    writes.ends.push(latest !== undefined && latest.index > end.index ? latest : end);
    writesByKey.set(identityOf(key), writes);
  }
  const stated = settleMicros === undefined ? statedFinal(history) : hasSettled(history, settleMicros);
  const isUnsettled = unsettledKeys(history, operations);
  const reads = accesses.reads.filter(({ key, operation }) => isCovered(operation) && !isUnsettled(key));
  const copies = (stated === undefined ? lastReads(reads) : reads).flatMap(({ key, value, operation }): ReadCopy[] => {
    const { starts, ends } = writesByKey.get(identityOf(key)) ?? { starts: [], ends: [] };
    const round = partitionPoint(0, starts.length, (i) => starts[i]! < resultOf(operation).index);
    const isQuiet = (ends[round - 1]?.index ?? -1) < operation.invoke.index;
    const isFinal = stated === undefined ? round === starts.length : stated(operation, ends.at(-1));
    return isQuiet && isFinal ? [{ key, value, source: operation, round }] : [];
  });
  const hasEffect =
    accesses.writes.some(({ operation }) => operation.outcome === 'ok') || copies.some(({ value }) => !isEmpty(value));
  const { compared, untested } = coverageOf(copies, writesByKey);
  const isRead = ({ invoke }: Invocation): boolean => Object.hasOwn(operations.reads, invoke.f);
  const failed = history.invocations.filter(
    (call) => isRead(call) && call.outcome !== 'ok' && isMarkedFinal(call),
  ).length;
  const keys = cite.list(untested.map(cite.key), MAX_LISTED).message;
  const assumed = [
    ...(untested.length > 0
      ? [
          `not checked because fewer than two final reads followed the last update: ${untested.length === 1 ? 'key' : 'keys'} ${keys}`,
        ]
      : []),
    ...(stated === undefined && copies.length < reads.length
      ? ['no read is marked `final?`, so only the last read of each process at each `node` had to agree']
      : []),
    ...(failed > 0 ? [`${countOf(failed, 'final read')} that did not succeed would have agreed`] : []),
  ];
  const whyVacuous = whyUntested(copies.length, compared, hasEffect);
  return {
    copies,
    assumed,
    ...(whyVacuous !== undefined && { whyVacuous }),
    hints: stated === undefined ? [HINT_ON_FINAL] : [],
  };
}

/** Each process's last reads of each key at each node. Its earlier reads may have met a replica that was catching up. */
function lastReads(reads: readonly Access[]): readonly Access[] {
  const seriesOf = ({ key, operation }: Access) =>
    identityOf([key, operation.invoke.process, nodeOf(operation) ?? null]);
  const last = new Map(reads.map((read) => [seriesOf(read), read.operation]));
  return reads.filter((read) => last.get(seriesOf(read)) === read.operation);
}

const MAX_LISTED = 5;

function whyUntested(finalReads: number, comparedKeys: number, hasEffect: boolean): string | undefined {
  if (finalReads === 0) return 'no final read succeeded while its key was not being updated';
  if (comparedKeys === 0)
    return 'no key had two final reads after its last update from different nodes (or, without `node`, by different processes)';
  return hasEffect ? undefined : 'no update succeeded, and every final read was empty';
}

/** Counts the keys that were read from two replicas after their last write, and lists the other written keys. */
function coverageOf(
  copies: readonly ReadCopy[],
  writesByKey: ReadonlyMap<unknown, Writes>,
): { readonly compared: number; readonly untested: readonly unknown[] } {
  const latest = copies.filter(({ key, round }) => round === (writesByKey.get(identityOf(key))?.starts.length ?? 0));
  const compared = new Set<unknown>();
  for (const [identity, reads] of Map.groupBy(latest, ({ key }) => identityOf(key)))
    if (new Set(reads.map(({ source }) => identityOf(replicaUsedBy(source)))).size > 1) compared.add(identity);
  const untested = [...writesByKey].flatMap(([identity, { key }]) => (compared.has(identity) ? [] : [key]));
  return { compared: compared.size, untested };
}

/**
 * Returns a predicate for final reads, based on the history's final phase or its `final?` marks. Returns undefined if
 * the history has neither.
 */
function statedFinal(history: History): IsFinal | undefined {
  const phase = finalPhaseStart(history);
  // A key that is written in the final phase has had no time to converge, so none of its reads count.
  if (phase !== undefined)
    return (read, lastWrite) =>
      (lastWrite?.index ?? -1) < phase && read.invoke.index > phase && read.invoke['final?'] !== false;
  return hasFinalMarks(history.invocations) ? isMarkedFinal : undefined;
}

function hasSettled(history: History, settleMicros: number): IsFinal {
  if (settleMicros > 0 && history.invocations.length > 0 && !history.hasTimes)
    throw new HistoryError(
      'the history has no times; mark its final reads with "final?" instead of using --settle (`settleMicros`)',
    );
  const lastFault = history.nemesis().findLast(({ f }) => f !== 'final');
  // A fault that is still active at the end may keep replicas apart indefinitely.
  if (lastFault?.f.startsWith('start') === true) return () => false;
  const follows = ({ invoke }: Invocation, event: Operation | undefined): boolean =>
    event === undefined || (event.index < invoke.index && event.time + settleMicros * 1000 <= invoke.time);
  return (read, lastWrite) => follows(read, lastFault) && follows(read, lastWrite);
}
