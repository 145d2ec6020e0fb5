import { Component } from 'capcheck/unstable/parts';
import type { Host, Task } from 'capcheck/unstable/simulation';
import { ROUTER_PAUSE_MICROS, STORAGE_TRY_MICROS, TAKE_OVER_MICROS } from './config.ts';
import type { ItemReply, StorageReply, StorageRequest, TransactGetItems, TransactWriteItems } from './messages.ts';
import { ledgerKeyOf } from './partition-map.ts';
import { type ItemState, prepareIdOf } from './table.ts';

type Action = StorageRequest['action'];

/** Sends an action to its partition's leader. Actions with the same `id` take effect only once. */
type AskLeader = (action: Action, id?: string) => Task<StorageReply>;

/**
 * Coordinates transactions in two phases (Idziorek et al., "Distributed Transactions at Scale in Amazon DynamoDB",
 * USENIX ATC 2023): items are prepared, then the outcome is written to a ledger, then the items are released. The ledger
 * has one outcome for each transaction, so that any coordinator can finish it.
 */
export class TransactionCoordinator extends Component<{ host: Host; askLeader: AskLeader }> {
  /** Atomically appends to all the lists. A repeated request returns the outcome of the original request. */
  *write({ token, appends }: TransactWriteItems): Task<ItemReply> {
    // Prepare each item under the transaction's timestamp.
    const at = this.host.now();
    const prepared = yield* this.#askAll(
      appends.map(([key, element]) => ({ type: 'prepare', key, transaction: token, at, element }) as const),
    );

    // Record the decision in the ledger. If another coordinator got there first, its decision stands.
    const isCommitted = yield* this.decide(
      token,
      prepared.every(({ status }) => status === 'done'),
    );
    if (isCommitted === undefined) return { status: 'unknown' };
    this.#verifyDecision(token, isCommitted, prepared);

    // Finish: apply or drop the appends, and release the items.
    yield* this.#askAll(appends.map(([key]) => ({ type: 'finish', key, transaction: token, isCommitted }) as const));
    if (isCommitted) return { status: 'done', value: null };
    yield* this.inspect(appends.map(([key]) => key));
    return { status: 'cancelled' };
  }

  /**
   * Reads the items repeatedly until two consecutive reads agree. The read is cancelled if other transactions keep
   * changing the items.
   */
  *read({ keys }: TransactGetItems): Task<ItemReply> {
    const deadline = this.host.now() + STORAGE_TRY_MICROS;
    let isContended = false;
    let earliest: readonly ItemState[] | undefined = undefined;
    while (this.host.now() < deadline) {
      const first = yield* this.inspect(keys);
      const second = yield* this.inspect(keys);
      if (first !== undefined && second !== undefined && this.isSnapshot(first, second))
        return { status: 'done', value: first.map(({ value }) => value) };
      earliest ??= first;
      const isMoving = [first, second].every((states) => states?.every(({ prepared }) => !this.#isStalled(prepared)));
      isContended = isMoving && !isHeldThroughout(earliest ?? [], second ?? []);
      this.host.reachable('dynamodb: a transaction changes what another one reads');
      yield* this.host.sleep(ROUTER_PAUSE_MICROS);
    }
    return { status: isContended ? 'cancelled' : 'unknown' };
  }

  /** Whether two consecutive reads form a consistent snapshot, meaning that no item was reserved or changed. */
  protected isSnapshot(first: readonly ItemState[], second: readonly ItemState[]): boolean {
    const isUnreserved = [...first, ...second].every(({ prepared }) => prepared === null);
    return isUnreserved && first.every(({ at }, i) => at === second[i]?.at);
  }

  #isStalled(prepared: ItemState['prepared']): boolean {
    return prepared !== null && this.host.now() - prepared.at >= TAKE_OVER_MICROS;
  }

  /** Reads the state of items, and finishes transactions that their coordinators have abandoned. */
  *inspect(keys: readonly string[]): Task<readonly ItemState[] | undefined> {
    const replies = yield* this.#askAll(keys.map((key) => ({ type: 'inspect', key }) as const));
    const states = replies.flatMap((reply) => (reply.status === 'done' ? [reply.value as ItemState] : []));
    for (const { prepared } of states) {
      if (prepared === null || !this.#isStalled(prepared)) continue;
      const { key, transaction } = prepared;
      const isCommitted = yield* this.decide(transaction, false);
      this.host.reachable("dynamodb: a coordinator finishes another coordinator's transaction");
      if (isCommitted !== undefined) yield* this.askLeader({ type: 'finish', key, transaction, isCommitted });
    }
    return states.length === keys.length ? states : undefined;
  }

  /**
   * Writes a transaction's outcome to the ledger, unless an outcome is already recorded. Returns whether the
   * transaction committed, or undefined if that is unknown.
   */
  protected *decide(transaction: string, isCommitted: boolean): Task<boolean | undefined> {
    const key = ledgerKeyOf(transaction);
    const value = isCommitted ? 'committed' : 'cancelled';
    const reply = yield* this.askLeader({ type: 'put', key, value, condition: { value: null } });
    if (reply.status === 'done') return isCommitted;
    if (reply.status !== 'condition-failed') return undefined;
    const known = yield* this.askLeader({ type: 'get', key, isConsistent: true });
    if (known.status !== 'done') return undefined;
    this.host.always(known.value !== null, 'a ledger entry that failed a condition can be read', () => ({
      transaction,
    }));
    return known.value === 'committed';
  }

  *#askAll(actions: readonly Action[]): Task<readonly StorageReply[]> {
    const pending = actions.map((action) => {
      const id = action.type === 'prepare' ? prepareIdOf(action) : undefined;
      return this.host.spawn(action.type, this.askLeader(action, id));
    });
    const replies: StorageReply[] = [];
    for (const answer of pending)
      replies.push((yield* this.host.wait(answer, Infinity, 'an item')) ?? { status: 'unknown' });
    return replies;
  }

  #verifyDecision(token: string, isCommitted: boolean, prepared: readonly StorageReply[]): void {
    const isRefused = prepared.some(({ status }) => status === 'conflict');
    this.host.always(!isCommitted || !isRefused, 'no item has refused a committed transaction', () => ({ token }));
  }
}

/**
 * Whether the same transaction holds an item in both reads. If so, its coordinator may have just failed, even though
 * the transaction does not count as stalled yet.
 */
function isHeldThroughout(earlier: readonly ItemState[], later: readonly ItemState[]): boolean {
  return later.some(
    ({ prepared }, i) => prepared !== null && prepared.transaction === earlier[i]?.prepared?.transaction,
  );
}
