import { askAll, Component } from 'capcheck/unstable/parts';
import type {
  Client,
  Completion,
  Host,
  MessageOf,
  PlannedOperation,
  ReplyTo,
  Task,
} from 'capcheck/unstable/simulation';
import type { Config } from '../servers/config.ts';
import {
  type ClientMessage,
  type DynamoMessage,
  type GetReply,
  type Put,
  type PutReply,
  type Refusal,
  TOMBSTONE,
} from '../servers/messages.ts';
import { onHotKey } from '../workload.ts';
import { addDot, type Dot, type DotSet, NO_DOTS } from '../servers/dotted-versions.ts';

interface CartChange {
  readonly cart: string;
  readonly item: string;
}

/** The values that a write modifies, with their causal context. */
export type WriteBasis = Pick<GetReply, 'values'> & Pick<Put, 'context'>;

/**
 * The client of an online shop. A cart is a set of items, and the client merges concurrent versions (siblings) by
 * taking their union. Register reads return all siblings unmerged.
 */
export class ShopClient extends Component<{ host: Host<DynamoMessage>; session: Session }> implements Client {
  /** Causal context of this client's last read or write of each register. */
  readonly #seen = new Map<string, DotSet>();

  perform({ f, value }: PlannedOperation): Task<Completion> {
    switch (f) {
      case 'add': {
        const change = value as CartChange;
        return this.#change(change, (carts) => union([...carts, [change.item]]));
      }
      case 'remove': {
        const change = value as CartChange;
        return this.#change(change, (carts) => union(carts).filter((item) => item !== change.item));
      }
      case 'put': {
        const [key, written] = value as readonly [string, number];
        return this.#put(key, written);
      }
      case 'delete':
        return this.#put((value as readonly [string, null])[0], TOMBSTONE);
      case 'cart': {
        const { cart } = value as { readonly cart: string };
        return this.#read(cart, value, (carts) => ({ cart, items: union(carts) }));
      }
      case 'get': {
        const [key] = value as readonly [string, null];
        return this.#read(key, value, (values) => [key, values]);
      }
      default:
        throw new RangeError(`unknown operation "${f}". Available: add, remove, cart, put, delete, get`);
    }
  }

  aimAtHotKey(operation: PlannedOperation): PlannedOperation {
    return onHotKey(operation);
  }

  *#read(key: string, argument: unknown, show: (values: readonly unknown[]) => unknown): Task<Completion> {
    const reply = yield* this.session.get(key);
    if ('refused' in reply) return { type: 'fail', value: argument, error: reply.refused };
    this.host.sometimes('a client saw siblings', reply.values.length > 1);
    this.host.recordMax('siblings in one read', reply.values.length);
    this.#seen.set(key, reply.context);
    return { type: 'ok', value: show(reply.values), extra: { readFrom: reply.readFrom } };
  }

  /** Writes a register, replacing exactly the versions that this client last saw. */
  *#put(key: string, value: number | typeof TOMBSTONE): Task<Completion> {
    const dot = yield* this.session.reserve(key);
    if ('refused' in dot) return { type: 'fail', value: [key, value], error: dot.refused };
    const context = this.#seen.get(key) ?? null;
    const reply = yield* this.session.put(key, dot, context, value);
    if ('refused' in reply) return { type: 'info', value: [key, value], error: reply.refused };
    this.#seen.set(key, addDot(context ?? NO_DOTS, dot));
    return { type: 'ok', value: [key, value], extra: { durableOn: reply.durableOn } };
  }

  /**
   * Reads a cart, modifies it, and writes it back, replacing exactly the versions that were read. A duplicated put is
   * harmless, because readers take the union of all siblings.
   */
  *#change(value: CartChange, change: (carts: readonly unknown[]) => unknown): Task<Completion> {
    const { cart } = value;
    const basis = yield* this.session.getForUpdate(cart);
    if ('refused' in basis) return { type: 'fail', value, error: basis.refused };
    this.host.sometimes('a client merged siblings', basis.values.length > 1);
    const reply = yield* this.session.put(cart, null, basis.context, change(basis.values));
    if ('refused' in reply) return { type: 'info', value, error: reply.refused };
    return { type: 'ok', value, extra: { durableOn: reply.durableOn } };
  }
}

/** The union of all carts, sorted. */
function union(carts: readonly unknown[]): readonly string[] {
  return [...new Set((carts as readonly (readonly string[])[]).flat())].sort();
}

/**
 * A client's connection to the cluster. Retries alternate between the local coordinator and the others. Once half the
 * timeout has passed, the request is broadcast to all coordinators.
 */
export class Session extends Component<{ host: Host<DynamoMessage>; config: Config; coordinators: readonly string[] }> {
  #preferred = 0;
  #puts = 0;

  /** Reads a key. On failure, returns a `Refusal` with the reason. */
  get(key: string): Task<GetReply | Refusal> {
    return this.request({ kind: 'get', key }, 0, this.config.requestTimeoutMicros);
  }

  /** Reads a key before updating it. The read must succeed, because it supplies the write's causal context. */
  getForUpdate(key: string): Task<WriteBasis | Refusal> {
    return this.get(key);
  }

  /** Writes a key through the coordinator that answered last. After a refusal, the outcome is unknown. */
  put(key: string, dot: Dot | null, context: DotSet | null, value: unknown): Task<PutReply | Refusal> {
    const put: Put = { kind: 'put', key, dot, context, value };
    // Give the broadcast a version id (dot). Otherwise, each coordinator would create a separate sibling.
    const named: Put = { ...put, dot: dot ?? { actor: `${this.host.name}-${++this.#puts}`, count: 1 } };
    return this.request<'put'>(put, this.#preferred, this.config.requestTimeoutMicros, named);
  }

  /** Asks a coordinator to allocate an id (dot) for the key's next version. */
  reserve(key: string): Task<Dot | Refusal> {
    return this.request({ kind: 'reserve', key }, this.#preferred, this.config.requestTimeoutMicros);
  }

  protected *request<K extends ClientMessage['kind']>(
    message: MessageOf<ClientMessage, K>,
    first: number,
    timeoutMicros: number,
    broadcast: MessageOf<ClientMessage, K> = message,
  ): Task<ReplyTo<ClientMessage, K> | Refusal> {
    const { tryTimeoutMicros } = this.config;
    let refusal: Refusal = { refused: 'no coordinator answered' };
    const turns = Math.ceil(timeoutMicros / tryTimeoutMicros / 2);
    for (let turn = 0; turn < turns; turn++) {
      const i = this.#coordinatorFor(first, turn);
      const coordinator = this.coordinators[i] ?? this.host.name;
      this.#preferred = i;
      const reply = yield* this.host.call(coordinator, message, tryTimeoutMicros);
      if (reply === undefined) continue;
      this.host.sometimes(`a ${message.kind} succeeded after an earlier coordinator timed out`, turn > 0);
      if (!('refused' in reply)) return reply;
      refusal = reply;
      if (turn + 1 >= this.coordinators.length) return refusal;
    }
    const leftMicros = timeoutMicros - turns * tryTimeoutMicros;
    const answer = leftMicros > 0 ? yield* askAll(this.host, this.coordinators, broadcast, leftMicros) : undefined;
    if (answer === undefined) return refusal;
    this.#preferred = this.coordinators.indexOf(answer.from);
    return answer.reply;
  }

  /**
   * Returns the index of the coordinator for an attempt. Every other attempt returns to the first coordinator, in case
   * a message was simply lost.
   */
  #coordinatorFor(first: number, turn: number): number {
    const count = this.coordinators.length;
    if (turn % 2 === 0 || count === 1) return first;
    return (first + 1 + ((turn >> 1) % (count - 1))) % count;
  }
}
