import { canonicalText } from '../../history/canonical.ts';
import type { History, Invocation } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { cite, sentence } from '../../history/text/sentence.ts';
import { checkOptions, is } from '../../support/options.ts';
import type { Guarantee } from '../core/guarantee.ts';
import { withStandardNames } from '../core/operations/names.ts';
import { endOf, isAcknowledgedBefore } from '../core/operations/precedence.ts';
import { microsOf, pairOf, resultOf } from '../core/operations/values.ts';
import { type Anomaly, type Verdict, verdictOf } from '../core/verdict.ts';

/** The no-lost-commit guarantee for histories that use Jepsen's operation names: `txn`, `read` and `write`. */
export const NO_LOST_COMMIT: Guarantee = {
  name: 'no-lost-commit',
  promise: 'A transaction that was acknowledged as committed is never lost, in whole or in part.',
  evidence: 'black-box',
  anomalies: {
    'lost-commit': 'A write was acknowledged as committed, and then lost.',
    'half-committed': 'A transaction took effect only in part: one of its writes was read, and another is missing.',
  },
  check: checkNoLostCommit,
};

/** The names (`f`) of the operations to check. */
export interface CommitNames {
  /** Transactions of `["append", key, element]` and `["r", key, list]`. */
  readonly txn?: string;
  /** Reads of a register, with the value `[key, value]`. */
  readonly read?: string;
  /** Writes of a register, with the value `[key, value]`. */
  readonly write?: string;
}

/** The guarantee that acknowledged appends and writes are in the last read of their key. */
export function noLostCommit(names: CommitNames): Guarantee {
  checkOptions('noLostCommit()', names, { txn: is.string, read: is.string, write: is.string });
  const { txn, read, write } = names;
  return {
    ...NO_LOST_COMMIT,
    mentions: [txn ?? [], read ?? [], write ?? []].flat(),
    check: (history) => checkNoLostCommit(withStandardNames(history, { txn, read, write })),
  };
}

/**
 * Checks that committed writes survive. The last read of each list contains every append that was committed before the
 * read began; the last read of each register returns no overwritten value; and no transaction is visible on one key but
 * missing on another. O(n).
 */
export function checkNoLostCommit(history: History): Verdict {
  const appends = findLostAppends(history);
  const writes = findLostWrites(history);
  const exercised = {
    appends: appends.commits,
    registers: writes.commits,
    reads: appends.reads + writes.reads,
  };
  return verdictOf(
    [...appends.anomalies, ...writes.anomalies],
    exercised,
    appends.commits + writes.commits + appends.anomalies.length === 0
      ? 'no committed write was followed by a read of its key'
      : undefined,
  );
}

/** The result of looking for committed writes in later reads. */
interface CommitSearch {
  readonly commits: number;
  readonly reads: number;
  readonly anomalies: readonly Anomaly[];
}

/**
 * Looks for every acknowledged append in the last read of its list. An append that some reads miss but later ones
 * contain is not lost; the isolation checker handles those reads.
 */
function findLostAppends(history: History): CommitSearch {
  const appends = readAppends(history);
  const lists = readLists(history);
  const last = new Map(lists.map((read) => [read.key, read]));
  const lost: Anomaly[] = [];
  let commits = 0;
  for (const append of appends) {
    const read = last.get(append.key);
    if (read === undefined || !isAcknowledgedBefore(append.transaction, read.transaction)) continue;
    commits++;
    if (!read.elements.has(append.element)) lost.push(describeLostAppend(append, read));
  }
  return { commits, reads: lists.length, anomalies: [...findHalves(appends, lists, last), ...lost] };
}

/**
 * Finds partly visible transactions: a read contains the append to one key, but the last read of another key lacks the
 * append to that key. A visible transaction must have committed, even if its outcome is unknown, so all of its writes
 * must be visible.
 */
function findHalves(
  appends: readonly Append[],
  lists: readonly ListRead[],
  last: ReadonlyMap<string, ListRead>,
): readonly Anomaly[] {
  const writers = new Map(appends.map(({ key, element, transaction }) => [`${key} ${element}`, transaction]));
  const firstSeen = new Map<string, ListRead>();
  for (const read of lists)
    for (const element of read.elements) {
      const name = `${read.key} ${element}`;
      const known = firstSeen.get(name);
      const isOwn = writers.get(name) === read.transaction;
      if (!isOwn && (known === undefined || endOf(read.transaction) < endOf(known.transaction)))
        firstSeen.set(name, read);
    }
  const readsOf = Map.groupBy(lists, ({ transaction }) => transaction);
  const anomalies: Anomaly[] = [];
  for (const [, parts] of Map.groupBy(appends, ({ transaction }) => transaction)) {
    const halves = findHalf(parts, firstSeen, last, readsOf);
    if (halves !== undefined) anomalies.push(halves);
  }
  return anomalies;
}

function findHalf(
  parts: readonly Append[],
  firstSeen: ReadonlyMap<string, ListRead>,
  last: ReadonlyMap<string, ListRead>,
  readsOf: ReadonlyMap<Invocation, readonly ListRead[]>,
): Anomaly | undefined {
  for (const missed of parts) {
    const miss = last.get(missed.key);
    if (miss === undefined || miss.elements.has(missed.element)) continue;
    for (const seen of parts) {
      const first = firstSeen.get(`${seen.key} ${seen.element}`);
      const isEarlier = first !== undefined && miss.transaction.invoke.index > endOf(first.transaction);
      const sight = isEarlier ? first : readsOf.get(miss.transaction)?.find((read) => shows(read, seen));
      if (sight !== undefined) return describeHalf(seen, sight, missed, miss);
    }
  }
  return undefined;
}

/** Whether a transaction other than the appending one read the append. */
function shows({ key, elements, transaction }: ListRead, append: Append): boolean {
  return key === append.key && transaction !== append.transaction && elements.has(append.element);
}

function describeLostAppend(append: Append, { transaction: read }: ListRead): Anomaly {
  const {
    transaction,
    micro: [, key, element],
  } = append;
  return {
    kind: 'lost-commit',
    ...sentence`${transaction} committed${cite.entries(transaction.completion!)}, but its append of ${cite.value(element)} to ${cite.key(key)} is missing from the last read of that key, ${read}.`,
  };
}

function describeHalf(seen: Append, sight: ListRead, missed: Append, miss: ListRead): Anomaly {
  const saw = sentence`${sight.transaction} saw ${cite.value(seen.micro[2])} in ${cite.key(seen.micro[1])}`;
  const lacks = sentence`${miss.transaction}, the last read of ${cite.key(missed.micro[1])}, is missing ${cite.value(missed.micro[2])}`;
  return { kind: 'half-committed', ...sentence`${seen.transaction} took effect only in part: ${saw}, but ${lacks}.` };
}

/** An element that a transaction appended to a list. Elements are unique within a list. */
interface Append {
  readonly key: string;
  readonly element: string;
  /** The micro-operation as it was recorded; `key` and `element` are its canonical texts. */
  readonly micro: readonly [f: string, key: unknown, element: unknown];
  readonly transaction: Invocation;
}

/** The elements that one transaction read from one list, without its own appends. */
interface ListRead {
  readonly key: string;
  readonly elements: ReadonlySet<string>;
  readonly transaction: Invocation;
}

/** Appends of all transactions that did not fail. */
function readAppends(history: History): readonly Append[] {
  return history.of('txn').flatMap((transaction) => {
    if (transaction.outcome === 'fail') return [];
    return microsOf(transaction.invoke)
      .filter(([f]) => f === 'append')
      .map((micro) => ({ key: canonicalText(micro[1]), element: canonicalText(micro[2]), micro, transaction }));
  });
}

/** Reads of lists by committed transactions, in the order of their invocations. */
function readLists(history: History): readonly ListRead[] {
  return history.of('txn').flatMap((transaction) => {
    if (transaction.outcome !== 'ok') return [];
    return microsOf(resultOf(transaction))
      .filter(([f, , value]) => f === 'r' && (value === null || Array.isArray(value)))
      .map(([, key, value]) => ({
        key: canonicalText(key),
        elements: new Set(((value ?? []) as readonly unknown[]).map((element) => canonicalText(element))),
        transaction,
      }));
  });
}

interface Write {
  readonly key: string;
  readonly value: string;
  readonly operation: Invocation;
}

const NOTHING = canonicalText(null);

/**
 * Finds registers whose last read missed an acknowledged write. The read missed the write if it returned the initial
 * value, or a value that had been acknowledged or read before the missed write began. Assumes that written values are
 * unique.
 */
function findLostWrites(history: History): CommitSearch {
  const writes = Map.groupBy(readWrites(history), ({ key }) => key);
  const reads = history.of('read').filter(({ outcome }) => outcome === 'ok');
  const last = new Map(reads.map((read) => [textsOf(resultOf(read))[0], read]));
  const readsByResult = Map.groupBy(reads, (read) => textsOf(resultOf(read)).join(' '));
  const anomalies: Anomaly[] = [];
  let commits = 0;
  for (const [key, read] of last) {
    const known = writes.get(key) ?? [];
    const settled = known.filter(({ operation }) => isAcknowledgedBefore(operation, read));
    if (settled.length === 0) continue;
    commits++;
    const [, value] = textsOf(resultOf(read));
    const source = known.find((write) => write.value === value);
    if (source === undefined && value !== NOTHING) continue;
    // A read proves that a write took effect, even if the write's own client never learned that.
    const isUnique = value !== NOTHING && known.filter((write) => write.value === value).length === 1;
    const sights = isUnique ? (readsByResult.get(`${key} ${value}`) ?? []) : [];
    const seenAt = sights.reduce((first, sight) => Math.min(first, resultOf(sight).index), Infinity);
    const lost = settled.find(
      ({ operation }) =>
        source === undefined ||
        isAcknowledgedBefore(source.operation, operation) ||
        (operation !== source.operation && seenAt < operation.invoke.index),
    );
    if (lost !== undefined) anomalies.push(describeLostWrite(lost, read, source));
  }
  return { commits, reads: reads.length, anomalies };
}

function readWrites(history: History): readonly Write[] {
  return history
    .of('write')
    .filter(({ outcome }) => outcome !== 'fail')
    .map((operation) => {
      const [key, value] = textsOf(operation.invoke);
      return { key, value, operation };
    });
}

function textsOf(operation: Operation): readonly [key: string, value: string] {
  const [key, held] = pairOf(operation);
  return [canonicalText(key), canonicalText(held)];
}

function describeLostWrite({ operation }: Write, read: Invocation, source: Write | undefined): Anomaly {
  const found =
    source === undefined ? sentence`found nothing` : sentence`returned the older value of ${source.operation}`;
  return {
    kind: 'lost-commit',
    ...sentence`${operation} was acknowledged${cite.entries(operation.completion!)}, but the last read of the key, ${read}, ${found}.`,
  };
}
