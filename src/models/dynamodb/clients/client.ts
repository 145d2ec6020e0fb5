import { askAll, Component } from 'capcheck/unstable/parts';
import type { Client, Completion, Host, PlannedOperation, Task } from 'capcheck/unstable/simulation';
import { FIRST_BACK_OFF_MICROS, READ_TIMEOUT_MICROS } from '../servers/config.ts';
import type { DynamodbMessage, GetItem, ItemReply, PutItem, Query } from '../servers/messages.ts';
import { GROUPS } from '../servers/replicator.ts';
import { onHotKey } from '../workload.ts';
import type { Answer, Endpoint, Sdk } from './sdk.ts';

/** A user session with a time to live. `token` is null if the session does not exist. */
interface Session {
  readonly session: string;
  readonly token: string | null;
}

interface NewSession extends Session {
  readonly lifeMicros: number;
}

/** A step of a transaction: reads a list, or appends an element. */
type MicroOperation = readonly [step: 'r' | 'append', key: string, element: unknown];

const THROTTLED_PAUSE_MICROS = 250_000;
const NO_ANSWER = 'timeout or internal server error';
const ERRORS = {
  unknown: NO_ANSWER,
  throttled: 'throttled',
  cancelled: 'transaction cancelled',
  conflict: 'transaction conflict',
  'condition-failed': 'condition failed',
} as const;

interface ApplicationContext {
  readonly host: Host<DynamodbMessage>;
  readonly sdk: Sdk;
  readonly region: Endpoint;
  readonly elsewhere: readonly Endpoint[];
}

/**
 * An application that maps operations to DynamoDB calls:
 * - `read`, `get`: GetItem with and without `ConsistentRead`
 * - `query`: Query on the secondary index
 * - `write`: PutItem
 * - `delete`: DeleteItem, which writes a tombstone
 * - `cas`: PutItem, conditional on the item's old value
 * - `txn`: a transaction on lists
 * - `append`: UpdateItem on one of the same lists
 * - `put-session`, `get-session`: a write and a read of an item with a time to live
 */
export class Application extends Component<ApplicationContext> implements Client {
  perform({ f, value, phase }: PlannedOperation): Task<Completion> {
    if (f === 'query') return this.#query((value as { readonly group: number }).group);
    if (f === 'txn') return this.#transact(value as readonly MicroOperation[]);
    if (f === 'put-session') return this.#putSession(value as NewSession);
    if (f === 'get-session') return this.#getSession(value as Session);
    const [key, argument] = value as readonly [string, unknown];
    switch (f) {
      case 'get':
        return this.#readAnywhere(key);
      case 'read':
        return this.#read(key);
      case 'write':
      case 'delete':
        return this.#write(key, argument, phase === 'final');
      case 'append':
        return this.#append(key, argument);
      case 'cas':
        return this.#replace(key, argument as readonly [old: unknown, value: unknown]);
      default:
        throw new RangeError(
          `unknown operation "${f}". Available: get, read, query, write, delete, append, cas, txn, put-session, get-session`,
        );
    }
  }

  aimAtHotKey(operation: PlannedOperation): PlannedOperation {
    return onHotKey(operation);
  }

  /**
   * Calls TransactGetItems if all steps are reads, or TransactWriteItems if all are appends. The idempotency token is
   * derived from the appended element, so an operation with the same steps counts as a retry.
   */
  *#transact(steps: readonly MicroOperation[]): Task<Completion> {
    if (steps.some(([step]) => step === 'append')) {
      const token = `${this.host.name}/${String(steps[0]?.[2])}`;
      const appends = steps.map(([, key, element]) => [key, element] as const);
      const { reply } = yield* this.sdk.send({ type: 'transact-write', token, appends }, this.#resolve);
      if (reply.status === 'done') return { type: 'ok', value: steps };
      this.host.sometimes('dynamodb: a transaction is cancelled', reply.status === 'cancelled');
      return { type: reply.status === 'cancelled' ? 'fail' : 'info', value: steps, error: ERRORS[reply.status] };
    }
    const keys = steps.map(([, key]) => key);
    const { reply } = yield* this.sdk.send({ type: 'transact-get', keys }, this.#resolve);
    if (reply.status !== 'done') return { type: 'fail', value: steps, error: ERRORS[reply.status] };
    const lists = reply.value as readonly unknown[];
    return { type: 'ok', value: keys.map((key, i) => ['r', key, lists[i] ?? []]) };
  }

  *#readAnywhere(key: string): Task<Completion> {
    const reply = yield* this.#askAnyone({ type: 'get', key, isConsistent: false });
    if (reply === undefined) return { type: 'fail', value: [key, null], error: NO_ANSWER };
    return { type: 'ok', value: [key, reply.value === null ? [] : [reply.value]] };
  }

  *#query(group: number): Task<Completion> {
    const reply = yield* this.#askAnyone({ type: 'query', group });
    if (reply === undefined) return { type: 'fail', value: { group, groups: GROUPS, items: null }, error: NO_ANSWER };
    return { type: 'ok', value: { group, groups: GROUPS, items: reply.value } };
  }

  /**
   * An eventually consistent read. Any server of any region can answer it, so the application tries them until one
   * does, regardless of the SDK's retry quota.
   */
  *#askAnyone(action: GetItem | Query): Task<Extract<ItemReply, { readonly status: 'done' }> | undefined> {
    const deadline = this.host.now() + READ_TIMEOUT_MICROS / 2;
    for (let turn = 0; this.host.now() < deadline; turn++) {
      const reply = yield* this.#readOnce(turn, action);
      if (reply?.status === 'done') return reply;
      yield* this.host.sleep(1 + this.host.randomBelow(FIRST_BACK_OFF_MICROS));
    }
    // Fall back to a broadcast without a connection. The attempts above need two consecutive round trips, which rarely
    // succeed on a slow or lossy link.
    const message = { kind: 'item', connection: null, action } as const;
    const addresses = [this.region, ...this.elsewhere].flatMap(({ seen }) => [...seen]);
    const answer = yield* askAll(this.host, addresses, message, READ_TIMEOUT_MICROS / 2);
    return answer?.reply.status === 'done' ? answer.reply : undefined;
  }

  /**
   * Tries the nearest server first, and then all servers of all regions at once. Trying them sequentially would spend
   * the whole timeout on dead servers.
   */
  *#readOnce(turn: number, action: GetItem | Query): Task<ItemReply | undefined> {
    const addresses = [...(yield* this.region.resolve())];
    if (turn === 0) return yield* this.sdk.sendOnce(action, addresses[0]);
    for (const region of this.elsewhere) addresses.push(...(yield* region.resolve()));
    let isWanted = true;
    const ask = (to: string): Task<ItemReply> => this.sdk.sendOnce(action, to, { isWanted: () => isWanted });
    const attempts = addresses.map((to) => [to, this.host.spawn(`ask ${to}`, ask(to))] as const);
    const { accepted } = yield* this.host.collect(attempts, 1, Infinity, ({ status }) => status === 'done', 'a read');
    isWanted = false;
    return accepted[0]?.reply;
  }

  readonly #resolve = (): Task<readonly string[]> => this.region.resolve();

  *#read(key: string): Task<Completion> {
    const { reply } = yield* this.sdk.send({ type: 'get', key, isConsistent: true }, this.#resolve);
    if (reply.status === 'done') return { type: 'ok', value: [key, reply.value] };
    return { type: 'fail', value: [key, null], error: NO_ANSWER };
  }

  *#putSession(argument: NewSession): Task<Completion> {
    const { session: key, token: value, lifeMicros } = argument;
    const action: PutItem = { type: 'put', key, value, condition: null, expiresAt: this.host.now() + lifeMicros };
    return this.outcome(argument, yield* this.sdk.send(action, this.#resolve, { isRepeatable: false }));
  }

  /** Expired items remain readable until they are deleted, so the reader has to filter them. */
  *#getSession({ session }: Session): Task<Completion> {
    const { reply } = yield* this.sdk.send({ type: 'get', key: session, isConsistent: true }, this.#resolve);
    if (reply.status !== 'done') return { type: 'fail', value: { session, token: null }, error: NO_ANSWER };
    const isOver = (reply.expiresAt ?? Infinity) <= this.host.now();
    this.host.sometimes('dynamodb: a reader finds an expired item', isOver);
    return { type: 'ok', value: { session, token: isOver ? null : reply.value } };
  }

  /**
   * An unconditional put must not be retried if it may have had an effect: it could overwrite later updates by other
   * clients.
   *
   * @param isPersistent whether to repeat the request for as long as it is throttled, as a batch job does
   */
  *#write(key: string, value: unknown, isPersistent: boolean): Task<Completion> {
    const action: PutItem = { type: 'put', key, value, condition: null };
    let answer = yield* this.sdk.send(action, this.#resolve, { isRepeatable: false });
    while (isPersistent && answer.reply.status === 'throttled' && !answer.isRepeated) {
      yield* this.host.sleep(THROTTLED_PAUSE_MICROS);
      const next = yield* this.sdk.send(action, this.#resolve, { isRepeatable: false });
      answer = { ...next, attempts: answer.attempts + next.attempts, throttled: answer.throttled + next.throttled };
    }
    return this.outcome([key, value], answer);
  }

  *#append(key: string, element: unknown): Task<Completion> {
    const action: PutItem = { type: 'put', key, value: element, condition: null, isAppend: true };
    const answer = yield* this.sdk.send(action, this.#resolve, { isRepeatable: false });
    this.host.sometimes('dynamodb: a plain write meets a prepared transaction', answer.reply.status === 'conflict');
    return this.outcome([key, element], answer);
  }

  /**
   * Performs a conditional put. A put that expects the item to be absent is not safe to retry, because it would succeed
   * a second time if the item were deleted in between.
   */
  *#replace(key: string, [old, value]: readonly [old: unknown, value: unknown]): Task<Completion> {
    const action: PutItem = { type: 'put', key, value, condition: { value: old } };
    const isRepeatable = old !== null;
    return this.outcome([key, [old, value]], yield* this.sdk.send(action, this.#resolve, { isRepeatable }));
  }

  /**
   * Converts the SDK's answer to a history entry. If an earlier attempt had an unknown outcome, a rejection is recorded
   * as `info`, because the condition may have failed precisely because that attempt succeeded.
   */
  protected outcome(value: unknown, { reply: { status }, attempts, throttled, isRepeated }: Answer): Completion {
    const extra = { attempts, ...(throttled > 0 && { throttled }) };
    if (status === 'done') return { type: 'ok', value, extra };
    this.host.sometimes('dynamodb: a condition fails in a retry', isRepeated && status === 'condition-failed');
    return { type: status === 'unknown' || isRepeated ? 'info' : 'fail', value, error: ERRORS[status], extra };
  }
}
