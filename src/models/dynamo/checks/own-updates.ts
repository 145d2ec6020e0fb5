import {
  checkStaleness,
  type Entry,
  type EntryAccessor,
  firstDisruption,
  type Guarantee,
  type History,
  type Invocation,
  mayPrecede,
  measureStaleness,
  type Tradeoff,
  type VersionOptions,
  visibility,
} from 'capcheck/checkers';
import { latestWrites } from 'capcheck/parts';
import { type CartItem, readCartItems, readCartViews, readPuts, readSiblings, sessionsIn } from './updates.ts';

/** The guarantee that R + W > N provides while every quorum consists of owners of the key. */
export const READ_YOUR_WRITES: Guarantee = {
  name: 'read-your-writes',
  promise: 'Until the first failure, a client reads its own acknowledged updates.',
  evidence: 'black-box',
  anomalies: { 'missed-own-update': 'A read missed an update by the same client, although nothing had failed yet.' },
  check: (history) =>
    checkStaleness(history, {
      ...ownUpdates(history, firstDisruption(history, 'join', 'leave')),
      bound: { versions: 0 },
      kind: 'missed-own-update',
    }),
};

/** Violations of read-your-writes, a session guarantee (Terry et al., 1994). */
export const STALE_OWN_READS: Tradeoff = {
  name: 'stale-own-reads',
  meaning: 'reads that miss an acknowledged update by the same client, out of all reads after such an update',
  measure: (history) => measureStaleness(history, ownUpdates(history, Infinity)),
};

/** Whether each read that completes before the index `until` shows the updates of its own client. */
function ownUpdates(history: History, until: number): VersionOptions {
  const own = history.view(findOwnUpdates);
  const read: EntryAccessor = ({ index }, operation) => (index < until ? (own.get(operation) ?? []) : []);
  const write: EntryAccessor = (_, operation) => visibility(operation);
  return {
    versioned: true,
    operations: {
      reads: { get: read, cart: read },
      writes: { put: write, add: write },
      ignore: ['delete', 'remove', 'join', 'leave'],
    },
  };
}

/** For each read, the updates of its client that nothing can have undone before it completed. */
function findOwnUpdates(history: History): ReadonlyMap<Invocation, readonly Entry[]> {
  const sessionOf = sessionsIn(history);
  const own = new Map<Invocation, readonly Entry[]>();
  const latestPut = latestWrites(readPuts(history));
  for (const { key, siblings, operation: read } of readSiblings(history.of('get'))) {
    const put = latestPut(key, read);
    if (put !== undefined && !put.isDeletion && sessionOf(put.operation) === sessionOf(read))
      own.set(read, [visibility(put.operation, siblings.includes(put.value))]);
  }
  const pending = [...readCartItems(history).values()].sort((a, b) => b.add.invoke.index - a.add.invoke.index);
  /** By session and cart, the items added so far whose removal has not begun. */
  const added = new Map<string, Set<CartItem>>();
  for (const { cart, items, read } of readCartViews(history.of('cart'))) {
    while ((pending.at(-1)?.add.invoke.index ?? Infinity) < read.invoke.index) {
      const item = pending.pop()!;
      const name = `${sessionOf(item.add)} ${item.cart}`;
      if (item.add.outcome === 'ok') added.set(name, (added.get(name) ?? new Set<CartItem>()).add(item));
    }
    const kept = added.get(`${sessionOf(read)} ${cart}`) ?? new Set<CartItem>();
    for (const item of kept) if (item.removes[0] !== undefined && mayPrecede(item.removes[0], read)) kept.delete(item);
    const shown = new Set(items);
    own.set(
      read,
      [...kept].map(({ add, item }) => visibility(add, shown.has(item))),
    );
  }
  return own;
}
