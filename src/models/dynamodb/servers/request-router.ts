import { Component, Connections } from 'capcheck/unstable/parts';
import type { Host, Request, Task } from 'capcheck/unstable/simulation';
import {
  LOCATE_MICROS,
  MAP_REFRESH_MICROS,
  ROUTER_PAUSE_MICROS,
  STORAGE_READ_MICROS,
  STORAGE_TRY_MICROS,
} from './config.ts';
import type {
  Admit,
  DynamodbMessage,
  GetItem,
  ItemReply,
  ItemRequest,
  Locate,
  PutItem,
  Query,
  Replicate,
  StorageRequest,
  TransactGetItems,
  TransactWriteItems,
} from './messages.ts';
import { indexedKeyOf, PartitionMap } from './partition-map.ts';
import type { IndexEntry } from './replicator.ts';
import type { LocalCopy } from './table.ts';
import { TransactionCoordinator } from './transactions.ts';

/** The maximum back-off after a storage node refuses a request, as a multiple of `ROUTER_PAUSE_MICROS`. */
const MAX_PAUSES = 8;

interface RequestRouterContext {
  readonly host: Host<DynamodbMessage>;
  readonly members: readonly string[];
  readonly copy: LocalCopy;
}

/**
 * Forwards requests to storage nodes: to the leader of a partition, or to a local replica. It learns the partition of a
 * key from the metadata service, which it polls at a constant rate, regardless of demand (Elhemali et al., section
 * 6.6).
 */
export class RequestRouter extends Component<RequestRouterContext> {
  readonly #connections = new Connections(this.host, 'dynamodb');
  readonly #coordinator = new TransactionCoordinator({
    host: this.host,
    askLeader: (action, id = this.#nextId()) => this.#askLeader(id, action),
  });
  readonly #map = new PartitionMap();
  /** The leader of each partition, as far as this router knows. */
  readonly #leaders = new Map<string, string>();
  #requests = 0;
  /**
   * A round-robin counter for choosing a metadata node. Only the start is random, because random choices could hit a
   * dead node repeatedly.
   */
  #polls: number | undefined = undefined;

  start(): void {
    this.host.spawn('renew map part 0', this.#renew());
  }

  receive(request: Request<ItemRequest | Replicate>): void {
    const { kind, message } = request;
    if (kind === 'replicate') return this.host.serve(request, this.#mergeAll(message), 'merge');
    if (message.connection === null || this.#connections.admit(request, message.connection))
      this.route(request, message.action);
  }

  /** Answers eventually consistent reads from the local copy. All other requests need the leaders of their partitions. */
  protected route(request: Request<ItemRequest>, action: ItemRequest['action']): void {
    if (action.type === 'connect') return request.reply({ status: 'done', value: null });
    if (action.type === 'query') return request.reply(this.#find(action));
    if (action.type === 'get' && !action.isConsistent) return request.reply(this.#readNearby(action));
    this.host.serve(request, this.#serve(action), action.type);
  }

  #readNearby({ key }: GetItem): ItemReply {
    return { status: 'done', value: this.copy.get(key)?.value ?? null };
  }

  #find({ group }: Query): ItemReply {
    const entries = [...this.copy.items].flatMap(([key, { value }]) => {
      const indexed = indexedKeyOf(key);
      const entry = value as IndexEntry | null;
      return indexed === undefined || entry?.group !== group ? [] : [[indexed, entry.value] as const];
    });
    return { status: 'done', value: entries };
  }

  *#serve(action: GetItem | PutItem | TransactGetItems | TransactWriteItems): Task<ItemReply> {
    if (action.type === 'transact-get') return yield* this.#coordinator.read(action);
    if (action.type === 'transact-write') return yield* this.#coordinator.write(action);
    const id = this.#nextId();
    if (action.type === 'put' && !(yield* this.#isAdmitted(id, action.key))) return { status: 'throttled' };
    const reply = yield* this.#askLeader(id, action);
    // A transaction has reserved the item. Check whether its coordinator has failed, or the item would stay blocked
    // until another transaction touched it.
    if (reply.status === 'conflict') this.host.spawn('inspect', this.#coordinator.inspect([action.key]));
    return reply;
  }

  /**
   * Asks global admission control, which limits the writes of the whole region. Its state is volatile, and the write
   * proceeds if there is no answer.
   */
  *#isAdmitted(id: string, key: string): Task<boolean> {
    const message: Admit = { kind: 'admit', id, key, expiresAt: this.host.now() + LOCATE_MICROS };
    const isAdmitted = yield* this.host.call(this.members[0] ?? '', message, LOCATE_MICROS);
    return isAdmitted !== false;
  }

  *#mergeAll({ items }: Replicate): Task<boolean> {
    const merges = items.map((item) => this.host.spawn('merge item', this.#askLeader(this.#nextId(), item)));
    let isMerged = true;
    for (const merge of merges) {
      const reply = yield* this.host.wait(merge, Infinity, 'an item to be merged');
      if (reply?.status !== 'done') isMerged = false;
    }
    return isMerged;
  }

  /**
   * Sends a request to the partition's leader. A write is sent to another node only after an explicit refusal, because
   * a node that timed out may have applied it. Reads and merges are idempotent, so they are also retried after a
   * timeout.
   * If the key has moved, the deadline is reset once, because the search for a leader has to start over.
   */
  *#askLeader(id: string, action: StorageRequest['action']): Task<ItemReply> {
    let deadline = this.host.now() + STORAGE_TRY_MICROS;
    let hasMoved = false;
    const isRepeatable = action.type === 'get' || action.type === 'inspect' || action.type === 'merge';
    const tryMicros = isRepeatable ? STORAGE_READ_MICROS : STORAGE_TRY_MICROS;
    let refusals = 0;
    let triedLocallyFor: string | undefined = undefined;
    for (let i = this.host.randomBelow(this.members.length); this.host.now() < deadline; i++) {
      const partition = this.#map.find(action.key);
      if (partition === undefined) {
        yield* this.refreshMap();
        if (this.#map.find(action.key) === undefined) yield* this.#backOff(++refusals);
        continue;
      }
      // The local node is alive and usually knows the leader.
      const nearby = partition === triedLocallyFor ? undefined : this.members.find((name) => name === this.host.name);
      const server = this.#leaders.get(partition) ?? nearby ?? this.members[i % this.members.length] ?? '';
      if (server === nearby) triedLocallyFor = partition;
      const message: StorageRequest = { kind: 'storage', partition, id, action };
      const timeout = Math.min(tryMicros, deadline - this.host.now());
      const reply = yield* this.host.call(server, message, timeout);
      if (reply === undefined) this.#leaders.delete(partition);
      else if (reply.status === 'not-leading') yield* this.#followHint(partition, reply.leader, refusals++);
      else {
        // Remember the leader even if it replied `moved`. During a split, the new partition will soon own the key, and
        // searching for its leader again would use up the timeout.
        this.#leaders.set(partition, server);
        if (reply.status !== 'moved') return reply;
        if (!hasMoved) deadline = this.host.now() + STORAGE_TRY_MICROS;
        hasMoved = true;
        if (!this.#map.learn(reply.ranges)) yield* this.#backOff(++refusals);
      }
    }
    return { status: 'unknown' };
  }

  /**
   * Records a leader hint. Repeated refusals mean that an election is in progress or the hints form a cycle, so the
   * router backs off.
   */
  *#followHint(partition: string, leader: string | null, refusals: number): Task<void> {
    if (leader === null) this.#leaders.delete(partition);
    else this.#leaders.set(partition, leader);
    if (refusals > 0) yield* this.#backOff(refusals);
  }

  *#backOff(refusals: number): Task<void> {
    yield* this.host.sleep(Math.min(2 ** refusals, MAX_PAUSES) * ROUTER_PAUSE_MICROS);
  }

  /** Refreshes the cached partition map. Without an answer, the old one stays in use. */
  *#renew(): Task<void> {
    yield* this.host.sleep(this.host.randomBelow(MAP_REFRESH_MICROS));
    for (;;) {
      yield* this.refreshMap();
      yield* this.host.sleep(MAP_REFRESH_MICROS);
    }
  }

  /**
   * Polls the next metadata node, and returns whether it answered in time. A late answer still updates the partition
   * map.
   */
  protected *refreshMap(): Task<boolean> {
    const message: Locate = { kind: 'locate' };
    const others = this.members.filter((name) => name !== this.host.name);
    if (others.length === 0) others.push(this.host.name);
    this.#polls ??= this.host.randomBelow(others.length);
    const server = others[this.#polls++ % others.length] ?? '';
    const answer = this.host.ask(server, message);
    answer.onResolved((ranges) => void this.#map.learn(ranges));
    return (yield* this.host.wait(answer, LOCATE_MICROS, `${server} to answer locate`)) !== undefined;
  }

  #nextId(): string {
    return `${this.host.name}/${this.host.restarts}/${++this.#requests}`;
  }
}
