// Reads that go through a leader hide a follower that is wrong or stuck. So after recovery, a runner repeats the final
// reads at each replica, and records the results. They must equal what the clients read. The workload's own guarantees
// check the clients' reads against the acknowledged writes, so together the two cover every replica.
import { canonicalText, isPlainObject } from '../../history/canonical.ts';
import type { History, Invocation } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { clipped, countOf, listText } from '../../history/text/plain-text.ts';
import { cite, type Sentence, sentence } from '../../history/text/sentence.ts';
import { valueText } from '../../history/text/values.ts';
import { Findings } from '../core/findings.ts';
import type { Guarantee } from '../core/guarantee.ts';
import type { Entry } from '../core/operations/accesses.ts';
import { isMarkedFinal } from '../core/operations/final-reads.ts';
import { type Verdict, verdictOf } from '../core/verdict.ts';
import { bagOf, compareCopies, type Copy, describeDifference, finalObservations, sourceOf } from './copies.ts';

const MAX_LISTED = 5;
const MAX_ELEMENT_LENGTH = 60;
const EMPTY =
  'every replica was empty; if the final operations remove the data, let "state" count the writes that a replica has applied';

export const REPLICAS_AGREE = 'replicas-agree';
/** The `f` of the observation that holds a `ReplicaReport`. */
export const REPLICA = 'replica';

/**
 * For each final read that shows stored data, by its `f`: the keys and values in a result. Equal data must give equal
 * values, so a set is sorted, for example. A reader may throw for a result of the wrong shape.
 */
export type CopyReaders = Readonly<Record<string, (result: unknown, argument: unknown) => readonly Entry[]>>;

/** A read with its result. Plain data. */
export interface ReadResult {
  readonly f: string;
  readonly argument: unknown;
  readonly result: unknown;
}

interface FinalRead extends ReadResult {
  readonly source: Invocation;
}

/** What one replica holds, or why it could not be read. Plain data. */
export type ReplicaReport = { readonly role: string } & (
  { readonly reads: readonly ReadResult[]; readonly state?: unknown } | { readonly error: string }
);

/** The latest answer to each distinct final read. Malformed ones are left to the workload's own guarantees. */
export function finalReadsOf({ invocations }: History, readers: CopyReaders): readonly FinalRead[] {
  const reads = invocations.flatMap((source): readonly FinalRead[] => {
    const { invoke, completion, outcome } = source;
    if (outcome !== 'ok' || !isMarkedFinal(source) || !Object.hasOwn(readers, invoke.f)) return [];
    const read = { f: invoke.f, argument: invoke.value, result: completion!.value };
    return whyMalformed(read, readers) === undefined ? [{ ...read, source }] : [];
  });
  return [...new Map(reads.map((read) => [canonicalText([read.f, read.argument]), read])).values()];
}

export function whyMalformed(read: ReadResult, readers: CopyReaders): string | undefined {
  try {
    return void entriesOfRead(read, readers);
  } catch (error) {
    return (error as Error).message;
  }
}

export function entriesOfRead({ f, argument, result }: ReadResult, readers: CopyReaders): readonly Entry[] {
  return readers[f]!(result, argument);
}

/**
 * The copies in the readable reports. A state is compared only within its role, since two roles may be separate
 * clusters. Its fields count as keys, and a field that only some states have is missing from the others.
 */
export function entriesOfReports(
  reports: readonly ReplicaReport[],
  readers: CopyReaders,
): readonly (readonly Entry[])[] {
  const states = reports.map((report): ReadonlyMap<string, unknown> => {
    if ('error' in report || report.state === undefined) return new Map();
    const name = reports.every(({ role }) => role === report.role) ? 'state' : `${report.role}.state`;
    if (!isPlainObject(report.state)) return new Map([[name, report.state]]);
    return new Map(Object.entries(report.state).map(([field, value]) => [`${name}.${field}`, value]));
  });
  return reports.map((report, i) => {
    if ('error' in report) return [];
    const keys = new Set(states.flatMap((state, j) => (reports[j]!.role === report.role ? [...state.keys()] : [])));
    const fields = [...keys].map((key) => ({ key, value: states[i]!.get(key) }));
    return [...report.reads.flatMap((read) => entriesOfRead(read, readers)), ...fields];
  });
}

/**
 * The guarantee of a test with `replicas`.
 *
 * @param hosts the number of hosts in its roles
 */
export function replicasAgree(hosts: number, readers: CopyReaders = {}): Guarantee {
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
    check: (history) => check(history, hosts, readers),
    notes: (history) => describeOmitted(history, readers),
    replicas: { comparedIn: (history) => copiesByReport(history, readers) },
  };
}

function check(history: History, hosts: number, readers: CopyReaders): Verdict {
  const reports = finalObservations(history, REPLICA);
  const unread = reports.filter((report) => errorOf(report) !== undefined);
  if (reports.length === 0) return verdictOf([], {}, 'no replica was read');
  if (unread.length === reports.length) {
    const reason = `no replica could be read; for ${unread[0]!.process}, "replicas" failed with: ${errorOf(unread[0]!)}`;
    return { verdict: 'unknown', exercised: {}, reason };
  }
  const stored = copiesByReport(history, readers).flatMap(({ copies }) => copies);
  const read = finalReadsOf(history, readers).flatMap(({ source, ...one }) =>
    entriesOfRead(one, readers).map((entry) => ({ ...entry, source })),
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
  const whyUntested = [
    reports.length === 1 && hosts > 1 && `only ${reports[0]!.process} was read`,
    comparisons === 0 && 'no key had two copies',
    stored.every(({ value }) => isBlank(value)) && EMPTY,
  ].find((reason) => reason !== false);
  return verdictOf([...anomalies, ...findings.all()], exercised, whyUntested);
}

/** Whether a replica that never applied a write could hold this value. */
function isBlank(value: unknown): boolean {
  return typeof value === 'object' && value !== null ? Object.values(value).every(isBlank) : !value;
}

function copiesByReport(history: History, readers: CopyReaders) {
  const reports = finalObservations(history, REPLICA).filter((report) => errorOf(report) === undefined);
  const entries = entriesOfReports(
    reports.map(({ value }) => value as ReplicaReport),
    readers,
  );
  return reports.map((report, i) => ({
    report,
    copies: entries[i]!.map((entry): Copy => ({ ...entry, source: report })),
  }));
}

/** A test may compare only some of its final reads. With `state` alone, it is clear that it compares none. */
function describeOmitted(history: History, readers: CopyReaders): readonly string[] {
  const reports = history.observations(REPLICA).map(({ value }) => value as ReplicaReport);
  const compared = new Set(reports.flatMap((report) => ('error' in report ? [] : report.reads.map(({ f }) => f))));
  const omitted = new Set(finalReadsOf(history, readers).flatMap(({ f }) => (compared.has(f) ? [] : [f])));
  if (compared.size === 0 || omitted.size === 0) return [];
  return [`The replicas were not compared on ${listText([...omitted])}, for which "replicas" has no function.`];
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
  const take = bagOf(other);
  return list.filter((element) => !take(element));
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
