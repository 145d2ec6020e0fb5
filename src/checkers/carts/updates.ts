import { clientOf, readTopology } from '../cluster/topology.ts';
import { cartItemOf, cartItemsOf, pairOf, resultOf, siblingsOf } from '../values.ts';
import { canonicalText } from '../../history/canonical.ts';
import type { History, Invocation } from '../../history/history.ts';

/** An item that was added to a cart, with all operations that may have removed it. Items are unique. */
export interface CartItem {
  readonly cart: string;
  readonly item: string | number;
  readonly add: Invocation;
  readonly removes: Invocation[];
}

/** The contents of a cart, as one read returned them. */
export interface CartView {
  readonly cart: string;
  readonly items: readonly unknown[];
  readonly read: Invocation;
}

/**
 * All additions, by `cart/item`, with the removals that may have taken them out. A removal counts unless it completed
 * before the addition began.
 */
export function readCartItems(history: History): ReadonlyMap<string, CartItem> {
  const items = new Map<string, CartItem>();
  for (const add of history.of('add')) {
    const { cart, item } = cartItemOf(add.invoke);
    items.set(itemName(cart, item), { cart, item, add, removes: [] });
  }
  for (const remove of history.of('remove')) {
    const { cart, item } = cartItemOf(remove.invoke);
    const added = items.get(itemName(cart, item));
    if (added !== undefined && remove.outcome !== 'fail' && !isOverBefore(remove, added.add))
      added.removes.push(remove);
  }
  return items;
}

/** Whether an operation took effect before another began. With an unknown outcome, it may take effect at any time. */
function isOverBefore({ outcome, completion }: Invocation, { invoke }: Invocation): boolean {
  return outcome === 'ok' && completion !== undefined && completion.index < invoke.index;
}

function itemName(cart: string, item: string | number): string {
  return JSON.stringify([cart, item]);
}

/** The results of successful cart reads, in the order of their invocations. */
export function readCartViews(reads: readonly Invocation[]): readonly CartView[] {
  return reads
    .filter(({ invoke, outcome }) => invoke.f === 'cart' && outcome === 'ok')
    .map((read) => ({ ...cartItemsOf(resultOf(read)), read }));
}

/** A write to a register that keeps siblings. Values are unique; that of a deletion is one that no read returns. */
export interface Put {
  readonly key: string;
  readonly value: string;
  readonly isDeletion: boolean;
  /**
   * The values that the client had last read or written there. The put replaces them, and everything that they had
   * replaced.
   */
  readonly seen: readonly string[];
  readonly operation: Invocation;
}

/** The result of a successful read: the siblings as canonical texts. */
export interface SiblingsRead {
  readonly key: string;
  readonly siblings: readonly string[];
  readonly operation: Invocation;
}

/**
 * Puts and deletions that did not fail, by key, in the order of their invocations. A client's session continues when its process
 * changes; without a topology, each process is a session.
 */
export function readPuts(history: History): ReadonlyMap<string, readonly Put[]> {
  const topology = readTopology(history);
  const puts = new Map<string, Put[]>();
  const seenBy = new Map<string, readonly string[]>();
  for (const operation of history.of('put', 'delete', 'get')) {
    const { invoke, outcome } = operation;
    const key = canonicalText(pairOf(invoke)[0]);
    const session = `${topology === undefined ? invoke.process : clientOf(topology, invoke.process)} ${key}`;
    if (invoke.f === 'get') {
      for (const { siblings } of readSiblings([operation])) seenBy.set(session, siblings);
      continue;
    }
    if (outcome === 'fail') continue;
    const isDeletion = invoke.f === 'delete';
    const value = isDeletion ? `tombstone ${invoke.index}` : canonicalText(pairOf(invoke)[1]);
    const put: Put = { key, value, isDeletion, seen: seenBy.get(session) ?? [], operation };
    if (outcome === 'ok') seenBy.set(session, [put.value]);
    const known = puts.get(key);
    if (known === undefined) puts.set(key, [put]);
    else known.push(put);
  }
  return puts;
}

/** The results of the successful reads among these operations. */
export function readSiblings(operations: readonly Invocation[]): readonly SiblingsRead[] {
  return operations
    .filter(({ invoke, outcome }) => invoke.f === 'get' && outcome === 'ok')
    .map((operation) => {
      const [key, siblings] = siblingsOf(resultOf(operation));
      return { key: canonicalText(key), siblings: siblings.map((value) => canonicalText(value)), operation };
    });
}

/**
 * Whether another put can have replaced this one. Its writer must have seen this one, so it must not have completed
 * before this one began.
 */
export function mayBeReplaced(put: Put, puts: readonly Put[]): boolean {
  const begin = put.operation.invoke.index;
  return puts.some((other) => other !== put && (other.operation.completion?.index ?? Infinity) > begin);
}
