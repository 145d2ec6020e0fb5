import {
  canonicalText,
  clientOf,
  faultsWith,
  fieldsOf,
  finalPhaseStart,
  type History,
  invalidValue,
  type Invocation,
  isAcknowledgedBefore,
  mayPrecede,
  type Operation,
  pairOf,
  reachesCore,
  readCore,
  readFields,
  readTopology,
  resultOf,
  siblingsOf,
} from 'capcheck/unstable/checkers';

/** @throws HistoryError if the value is not `{ cart, item }` */
function cartItemOf(operation: Operation): { readonly cart: string; readonly item: string | number } {
  const { cart, item } = fieldsOf(operation, '{ cart, item }');
  if (typeof cart !== 'string' || (typeof item !== 'string' && typeof item !== 'number'))
    throw invalidValue(operation, '{ cart, item }');
  return { cart, item };
}

/** @throws HistoryError if the value is not `{ cart, items }` */
export function cartItemsOf(operation: Operation): { readonly cart: string; readonly items: readonly unknown[] } {
  return readFields(operation, { cart: 'string', items: 'array' });
}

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
    if (added !== undefined && remove.outcome !== 'fail' && !isAcknowledgedBefore(remove, added.add))
      added.removes.push(remove);
  }
  return items;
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

/**
 * A write to a register that keeps siblings. Written values are unique. A deletion gets a placeholder value that no
 * read returns.
 */
export interface Put {
  readonly key: string;
  readonly value: string;
  readonly isDeletion: boolean;
  /**
   * The values that the client last read or wrote for this key. The put replaces these values and all their ancestors.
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
 * Returns a function that maps an operation to its session. A client keeps its session when it gets a new process id.
 * If the history has no topology, each process is its own session.
 */
export function sessionsIn(history: History): (operation: Invocation) => number | string {
  const topology = readTopology(history);
  return ({ invoke }) => (topology === undefined ? invoke.process : clientOf(topology, invoke.process));
}

/** Puts and deletions that did not fail, by key, in invocation order. */
export function readPuts(history: History): ReadonlyMap<string, readonly Put[]> {
  const sessionOf = sessionsIn(history);
  const puts: Put[] = [];
  const seenBy = new Map<string, readonly string[]>();
  for (const operation of history.of('put', 'delete', 'get')) {
    const { invoke, outcome } = operation;
    const key = canonicalText(pairOf(invoke)[0]);
    const session = `${sessionOf(operation)} ${key}`;
    if (invoke.f === 'get') {
      for (const { siblings } of readSiblings([operation])) seenBy.set(session, siblings);
      continue;
    }
    if (outcome === 'fail') continue;
    const isDeletion = invoke.f === 'delete';
    const value = isDeletion ? `tombstone ${invoke.index}` : canonicalText(pairOf(invoke)[1]);
    puts.push({ key, value, isDeletion, seen: seenBy.get(session) ?? [], operation });
    if (outcome === 'ok') seenBy.set(session, [value]);
  }
  return Map.groupBy(puts, ({ key }) => key);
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
 * Whether another put could have replaced `put`. The other writer must have seen the value, which rules out puts that
 * completed before `put` began.
 */
export function mayBeReplaced(put: Put, puts: readonly Put[]): boolean {
  return puts.some((other) => other !== put && mayPrecede(put.operation, other.operation));
}

/**
 * If an update was on just one server's disk when it was acknowledged, returns that server. Returns undefined if the
 * reply's `durableOn` field lists several servers or is missing.
 */
export function soleHolder({ outcome, completion }: Invocation): string | undefined {
  const holders = completion?.['durableOn'];
  return outcome === 'ok' && Array.isArray(holders) && holders.length === 1 ? String(holders[0]) : undefined;
}

/** Whether an acknowledged update was on a single disk that was lost or damaged later. */
export function restedOnLostDisk(history: History): (update: Invocation) => boolean {
  const damages = faultsWith(history, 'damaged', 'wiped', 'rolled-back');
  return (update) => {
    const holder = soleHolder(update);
    if (holder === undefined) return false;
    return damages.some(({ stop, targets }) => (stop?.index ?? -1) > update.invoke.index && targets?.includes(holder));
  };
}

/**
 * Returns a predicate for whether the final reads must show an acknowledged update. If some servers never recover,
 * quorums stay sloppy. Updates made in the final phase are then exempt, because they have had no time to propagate.
 */
export function isDueAtEnd(history: History): (update: Invocation) => boolean {
  const isInCore = reachesCore(history);
  const isOnLostDisk = restedOnLostDisk(history);
  const until = (readCore(history) === undefined ? undefined : finalPhaseStart(history)) ?? Infinity;
  return (update) => update.invoke.index < until && isInCore(update) && !isOnLostDisk(update);
}
