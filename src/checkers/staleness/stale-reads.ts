import { isServedWell } from '../availability/asking.ts';
import { type CartItem, readCartItems, readCartViews, readPuts, readSiblings } from '../carts/updates.ts';
import { clientOf, readTopology } from '../cluster/topology.ts';
import { firstDisruption } from '../cluster/first-disruption.ts';
import { describeInvocation, indicesOf } from '../describe.ts';
import type { Guarantee, Measure, Tradeoff } from '../guarantee.ts';
import { verdictOf } from '../verdict.ts';
import { fieldsOf, pairOf, resultOf } from '../values.ts';
import { groupBy } from '../../group-by.ts';
import { canonicalText } from '../../history/canonical.ts';
import type { History, Invocation } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { partitionPoint } from '../../binary-search.ts';

/** Reads that are not linearizable with earlier updates, which an eventually consistent store allows. */
export const STALE_READS: Tradeoff = {
  name: 'stale-reads',
  meaning: 'reads that miss an update acknowledged before they began, out of all reads that had one to show',
  measure: (history) => measure(history.view(lookForUpdates)),
};

/** Violations of read-your-writes, a session guarantee (Terry et al., 1994). */
export const STALE_OWN_READS: Tradeoff = {
  name: 'stale-own-reads',
  meaning: 'reads that miss an acknowledged update by the same client, out of all reads that had one to show',
  measure: measureStaleOwnReads,
};

/** The guarantee that R + W > N provides while every quorum consists of owners of the key. */
export const READ_YOUR_WRITES: Guarantee = {
  name: 'read-your-writes',
  promise: 'As long as nothing has failed, a client reads its own acknowledged updates.',
  anomalies: {
    'missed-own-update': 'A client read without an update of its own, although nothing had failed yet.',
  },
  check(history) {
    const disruptedAt = firstDisruption(history);
    const looks = history
      .view(lookForOwnUpdates)
      .filter(({ read }) => (read.completion?.index ?? Infinity) < disruptedAt);
    const bound = looks.filter(({ due }) => due.length > 0);
    const anomalies = bound.filter(isStale).map((look) => ({
      kind: 'missed-own-update',
      message: `${describe(look)}, although both are of one client and nothing had failed yet.`,
      operations: indicesOf(look.read, ...look.due.filter(({ isSeen }) => !isSeen).map(({ update }) => update)),
    }));
    const exercised = { readsInCalm: looks.length, withOwnUpdates: bound.length };
    if (bound.length === 0)
      return { verdict: 'vacuous', exercised, reason: 'no client read after an update of its own' };
    return verdictOf(anomalies, exercised);
  },
};

function measureStaleOwnReads(history: History): Measure {
  return measure(history.view(lookForOwnUpdates));
}

function lookForOwnUpdates(history: History): readonly ComparedRead[] {
  const topology = readTopology(history);
  const sessionOf = ({ invoke }: Invocation): number | string =>
    topology === undefined ? invoke.process : clientOf(topology, invoke.process);
  return history.view(lookForUpdates).map(({ read, due }) => ({
    read,
    due: due.filter(({ update }) => sessionOf(update) === sessionOf(read)),
  }));
}

function measure(looks: readonly ComparedRead[]): Measure {
  const bound = looks.filter(({ due }) => due.length > 0);
  const stale = bound.filter(isStale);
  return { observed: stale.length, of: bound.length, example: stale[0] === undefined ? undefined : describe(stale[0]) };
}

function isStale({ due }: ComparedRead): boolean {
  return due.some(({ isSeen }) => !isSeen);
}

function describe({ read, due }: ComparedRead): string {
  const missed = due.find(({ isSeen }) => !isSeen)?.update;
  const what = missed === undefined ? 'an update' : describeInvocation(missed);
  return `${describeInvocation(read)} misses ${what}, acknowledged before it began (operation ${missed?.completion?.index})`;
}

/** A read, and the acknowledged updates that a read of the newest state would return. */
interface ComparedRead {
  readonly read: Invocation;
  readonly due: readonly { readonly update: Invocation; readonly isSeen: boolean }[];
}

/**
 * Finds for every successful read the updates that a fresh read must return: acknowledged before the read began, and
 * not undone before it completed.
 */
function lookForUpdates(history: History): readonly ComparedRead[] {
  return [
    ...lookIntoCarts(history),
    ...lookIntoSiblings(history),
    ...lookIntoRegisters(history),
    ...lookIntoHomePages(history),
  ];
}

/** Sweeps over the reads, and keeps only the items that a cart may still owe. */
function lookIntoCarts(history: History): readonly ComparedRead[] {
  const coming = [...readCartItems(history).values()]
    .filter(({ add }) => add.outcome === 'ok')
    .sort((a, b) => b.add.invoke.index - a.add.invoke.index);
  const carts = new Map<string, Set<CartItem>>();
  return readCartViews(history.of('cart')).map(({ cart, items, read }) => {
    while ((coming.at(-1)?.add.invoke.index ?? Infinity) < read.invoke.index) {
      const added = coming.pop()!;
      carts.set(added.cart, (carts.get(added.cart) ?? new Set<CartItem>()).add(added));
    }
    const held = carts.get(cart) ?? new Set<CartItem>();
    for (const item of held) if ((item.removes[0]?.invoke.index ?? Infinity) < read.invoke.index) held.delete(item);
    const seen = new Set(items);
    const due = [...held].filter(
      ({ add, removes: [remove] }) => isAcknowledgedBefore(add, read) && !(remove && mayPrecede(remove, read)),
    );
    return { read, due: due.map(({ add, item }) => ({ update: add, isSeen: seen.has(item) })) };
  });
}

function lookIntoSiblings(history: History): readonly ComparedRead[] {
  const lastBefore = lastWrites(readPuts(history));
  return readSiblings(history.of('get')).map(({ key, siblings, operation: read }) => {
    const last = lastBefore(key, read);
    if (last === undefined || last.isDeletion) return { read, due: [] };
    return { read, due: [{ update: last.operation, isSeen: siblings.includes(last.value) }] };
  });
}

function lookIntoRegisters(history: History): readonly ComparedRead[] {
  // Without writes of registers, deletes are those of siblings.
  if (history.of('write', 'cas').length === 0) return [];
  const writes = groupBy(
    history
      .of('write', 'cas', 'delete')
      .filter(({ outcome }) => outcome !== 'fail')
      .map((operation) => ({ operation, pair: textsOf(operation.invoke) })),
    ({ pair }) => pair[0],
  );
  const lastBefore = lastWrites(writes);
  const reads = history.of('read', 'get').filter(({ outcome }) => outcome === 'ok');
  return reads.map((read) => {
    const [key, found] = textsOf(resultOf(read));
    const last = lastBefore(key, read);
    return { read, due: last === undefined ? [] : [{ update: last.operation, isSeen: last.pair[1] === found }] };
  });
}

/** A personal home page must have the title that its profile played last. A degraded one has read no profile. */
function lookIntoHomePages(history: History): readonly ComparedRead[] {
  const plays = groupBy(
    history.of('play').flatMap((operation) => (operation.outcome === 'fail' ? [] : { operation })),
    ({ operation }) => String(fieldsOf(operation.invoke, '{ profile, title }')['profile']),
  );
  const lastBefore = lastWrites(plays);
  const pages = history.of('browse').filter(isServedWell);
  return pages.map((read) => {
    const { profile, titles } = fieldsOf(resultOf(read), '{ profile, titles }');
    const update = lastBefore(String(profile), read)?.operation;
    if (update === undefined) return { read, due: [] };
    const { title } = fieldsOf(update.invoke, '{ profile, title }');
    return { read, due: [{ update, isSeen: Array.isArray(titles) && titles.includes(title) }] };
  });
}

/** The key, and the value that was written or read. A `cas` has `[old, new]`; a `get` returns a list. */
function textsOf(operation: Operation): readonly [key: string, value: string] {
  const [key, held] = pairOf(operation);
  const isList = (operation.f === 'cas' || operation.f === 'get') && Array.isArray(held);
  return [canonicalText(key), canonicalText(isList ? (held.at(-1) ?? null) : held)];
}

/**
 * Finds the write of a key that a read must return. It can only be the last one to begin before the read ends, and only if
 * all earlier ones were acknowledged before it, and itself before the read. O(log writes) for a read.
 */
function lastWrites<Write extends { readonly operation: Invocation }>(
  byKey: ReadonlyMap<string, readonly Write[]>,
): (key: string, read: Invocation) => Write | undefined {
  const unrivalled = new Set<Write>();
  for (const writes of byKey.values()) {
    let settledAt = -Infinity;
    for (const write of writes) {
      const { operation } = write;
      if (settledAt < operation.invoke.index) unrivalled.add(write);
      settledAt = Math.max(settledAt, operation.outcome === 'ok' ? resultOf(operation).index : Infinity);
    }
  }
  return (key, read) => {
    const writes = byKey.get(key) ?? [];
    const last = writes[countPreceding(writes, read) - 1];
    return last !== undefined && unrivalled.has(last) && isAcknowledgedBefore(last.operation, read) ? last : undefined;
  };
}

/** The number of updates that may precede a read. They must be in the order of their invocations. */
export function countPreceding(updates: readonly { readonly operation: Invocation }[], read: Invocation): number {
  return partitionPoint(0, updates.length, (nth) => mayPrecede(updates[nth]!.operation, read));
}

export function isAcknowledgedBefore({ outcome, completion }: Invocation, { invoke }: Invocation): boolean {
  return outcome === 'ok' && completion !== undefined && completion.index < invoke.index;
}

/** Whether an update may have taken effect before a read completed. */
export function mayPrecede({ invoke }: Invocation, { completion }: Invocation): boolean {
  return invoke.index < (completion?.index ?? Infinity);
}
