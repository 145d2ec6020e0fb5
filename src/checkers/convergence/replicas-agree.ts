// Reads that go through a leader hide a follower that is wrong or stuck. So after recovery, a runner repeats the final
// reads at each replica, and records the results. They must equal what the clients read. The workload's own guarantees
// check the clients' reads against the acknowledged writes, so together the two cover every replica.
import { canonicalText, isPlainObject } from '../../history/canonical.ts';
import type { History, Invocation } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { clipped, countOf } from '../../history/text/plain-text.ts';
import { cite, type Sentence, sentence } from '../../history/text/sentence.ts';
import { valueText } from '../../history/text/values.ts';
import { groupBy } from '../../support/group-by.ts';
import { Findings } from '../core/findings.ts';
import type { Guarantee } from '../core/guarantee.ts';
import type { Entry } from '../core/operations/accesses.ts';
import { isMarkedFinal } from '../core/operations/final-reads.ts';
import { type Verdict, verdictOf } from '../core/verdict.ts';
import { compareCopies, type Copy, finalObservations, sourceOf } from './copies.ts';
import { describeDifference } from './difference.ts';

const MAX_LISTED = 5;
const MAX_ELEMENT_LENGTH = 60;

export const REPLICAS_AGREE = 'replicas-agree';
/** The `f` of the observation that holds a `ReplicaReport`. */
export const REPLICA = 'replica';

/**
 * For each final read that shows stored data, by its `f`: the keys and values in a result. Equal data must give equal
 * values, so a set is sorted, and an empty value is null.
 */
export type CopyReaders = Readonly<Record<string, (result: unknown, argument: unknown) => readonly Entry[]>>;

/** A read with its result. Plain data. */
export interface ReadResult {
  readonly f: string;
  readonly argument: unknown;
  readonly result: unknown;
}

/** What one replica holds, or why it could not be read. Plain data. */
export type ReplicaReport =
  { readonly reads: readonly ReadResult[]; readonly state?: unknown } | { readonly error: string };

/** The latest answer to each distinct final read. */
export function finalReadsOf({ invocations }: History, readers: CopyReaders): readonly Invocation[] {
  const answered = invocations
    .filter((one) => one.outcome === 'ok' && isMarkedFinal(one) && Object.hasOwn(readers, one.invoke.f))
    .sort((a, b) => a.invoke.index - b.invoke.index);
  return [...new Map(answered.map((read) => [canonicalText([read.invoke.f, read.invoke.value]), read])).values()];
}

/** The keys and values of a report. The fields of its state count as keys. */
export function entriesOf(report: ReplicaReport, readers: CopyReaders): readonly Entry[] {
  if ('error' in report) return [];
  const { reads, state } = report;
  const read = reads.flatMap(({ f, argument, result }) => readers[f]!(result, argument));
  if (state === undefined) return read;
  if (!isPlainObject(state)) return [...read, { key: 'state', value: state }];
  return [...read, ...Object.entries(state).map(([field, value]) => ({ key: `state.${field}`, value }))];
}

/** The guarantee of a test with `replicas`. */
export function replicasAgree(readers: CopyReaders = {}): Guarantee {
  return {
    name: REPLICAS_AGREE,
    property: { name: 'convergence', of: 'replicas' },
    promise: 'After recovery, every replica holds the same data, which is the data that clients read.',
    evidence: 'white-box',
    fields: ['final?'],
    anomalies: {
      'diverged-replicas': 'Replicas of a key still differed after recovery.',
      'unreadable-replica': 'A replica could not be read after recovery, although others could.',
    },
    check: (history) => check(history, readers),
    replicas: { comparedIn: (history) => copiesByReport(history, readers) },
  };
}

function check(history: History, readers: CopyReaders): Verdict {
  const reports = finalObservations(history, REPLICA);
  const unread = reports.filter((report) => errorOf(report) !== undefined);
  if (reports.length === 0) return verdictOf([], {}, 'no replica was read');
  if (unread.length === reports.length) {
    const reason = `no replica could be read; for ${unread[0]!.process}, "replicas" failed with: ${errorOf(unread[0]!)}`;
    return { verdict: 'unknown', exercised: {}, reason };
  }
  const stored = copiesByReport(history, readers).flatMap(({ copies }) => copies);
  const read = finalReadsOf(history, readers).flatMap((source) =>
    readers[source.invoke.f]!(source.completion!.value, source.invoke.value).map((entry) => ({ ...entry, source })),
  );
  const storedKeys = new Set(stored.map(({ key }) => canonicalText(key)));
  const expected = read.filter(({ key }) => storedKeys.has(canonicalText(key)));
  const { anomalies, keys, comparisons } = compareCopies([...expected, ...stored], {
    kind: 'diverged-replicas',
    describe: describeCopies,
  });
  const findings = new Findings();
  for (const report of unread) findings.add('unreadable-replica', () => describeUnread(report));
  const exercised = {
    replicas: reports.length,
    keys,
    comparedCopies: comparisons,
    keysCheckedAgainstClients: expected.length,
  };
  const hasData = stored.some(({ value }) => (value ?? null) !== null);
  const whyUntested = comparisons === 0 ? 'no key had two copies' : hasData ? undefined : 'every replica was empty';
  return verdictOf([...anomalies, ...findings.all()], exercised, whyUntested);
}

/** A field that only some states have is missing from the others. */
function copiesByReport(history: History, readers: CopyReaders) {
  const reports = finalObservations(history, REPLICA).filter((report) => errorOf(report) === undefined);
  const stateOf = ({ value }: Operation) => entriesOf({ ...(value as ReplicaReport), reads: [] }, readers);
  const fields = new Set(reports.flatMap(stateOf).map(({ key }) => key));
  return reports.map((report) => {
    const own = new Set(stateOf(report).map(({ key }) => key));
    const missing = [...fields].flatMap((key) => (own.has(key) ? [] : [{ key, value: undefined }]));
    const entries = [...entriesOf(report.value as ReplicaReport, readers), ...missing];
    return { report, copies: entries.map((entry): Copy => ({ ...entry, source: report })) };
  });
}

/** Names the elements that a list lacks or has in addition, since two long lists are hard to compare by eye. */
function describeCopies(first: Copy, other: Copy): Sentence {
  const [expected, actual] = [first.value ?? [], other.value ?? []];
  if (!Array.isArray(expected) || !Array.isArray(actual)) return describeDifference(first, other);
  const [lacking, extra] = [without(expected, actual), without(actual, expected)];
  if (lacking.length + extra.length === 0) return describeDifference(first, other);
  const parts = [
    ...(lacking.length > 0 ? [`lacks ${listElements(lacking)}`] : []),
    ...(extra.length > 0 ? [`also has ${listElements(extra)}`] : []),
  ];
  const subject = first.key === null ? sentence`The value` : sentence`Key ${cite.key(first.key)}`;
  return sentence`${subject} did not converge: compared with ${sourceOf(first)}, ${sourceOf(other)} ${parts.join(', and ')}.`;
}

/** The elements of a list that remain when each element of another list cancels one. */
function without(list: readonly unknown[], other: readonly unknown[]): readonly unknown[] {
  const unmatched = groupBy(other, (element) => canonicalText(element));
  const counts = new Map([...unmatched].map(([text, { length }]) => [text, length]));
  return list.filter((element) => {
    const count = counts.get(canonicalText(element)) ?? 0;
    counts.set(canonicalText(element), count - 1);
    return count <= 0;
  });
}

function listElements(elements: readonly unknown[]): string {
  const shown = elements.slice(0, MAX_LISTED).map((element) => clipped(valueText(element), MAX_ELEMENT_LENGTH));
  return `${countOf(elements.length, 'element')} (${shown.join(', ')}${elements.length > MAX_LISTED ? ', …' : ''})`;
}

function errorOf({ value }: Operation): string | undefined {
  return (value as { error?: string }).error;
}

function describeUnread(report: Operation): Sentence {
  return sentence`${cite.node(report.process)}${cite.entries(report)} still could not be read after recovery, although other replicas could: ${errorOf(report)!}`;
}
