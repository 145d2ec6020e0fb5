import type { NotLeading } from 'capcheck/parts';
import type { Host, Program, Request, Task, Wait } from 'capcheck/simulation';
import { WriteBuffer } from './buffer.ts';
import { ClusterLog } from './cluster-log.ts';
import { REPLICATION_RETRY_MICROS, REPLICATION_TRY_MICROS } from './config.ts';
import { IndexRelay } from './index-relay.ts';
import type { ShardMap } from './layout.ts';
import type {
  AskLeader,
  Cell,
  Found,
  Frozen,
  LeaderReply,
  Moved,
  Placement,
  Promote,
  PutReply,
  ReadCells,
  ReplayReply,
  Replicate,
  StorageMessage,
} from './messages.ts';
import { Replication } from './replication.ts';
import { Router } from './router.ts';
import { ShardMover } from './shard-mover.ts';
import { TriggerFeed } from './triggers.ts';
import type { Mechanisms } from './variants.ts';

/**
 * A server of a cluster: its leader or a follower that replicates the leader's log. A leader is replaced only after it
 * lost its disk, and it chooses its successor itself, because no other server can know that it no longer leads.
 */
export class StorageServer implements Program {
  readonly #host: Host<StorageMessage>;
  readonly #cluster: number;
  readonly #members: readonly string[];
  readonly #mechanisms: Mechanisms;
  readonly #log: ClusterLog;
  readonly #replication: Replication;
  readonly #buffer: WriteBuffer;
  readonly #mover: ShardMover;
  readonly #index: IndexRelay;
  readonly #feed: TriggerFeed;
  /** Records of this term and earlier ones come from a former leader. */
  #endedTerm = -1;

  constructor(host: Host<StorageMessage>, map: ShardMap, cluster: number, mechanisms: Mechanisms) {
    this.#host = host;
    this.#cluster = cluster;
    this.#members = map.layout.clusters[cluster] ?? [];
    this.#mechanisms = mechanisms;
    this.#log = new ClusterLog(host, map.layout, this.#members[0] ?? '');
    this.#replication = new Replication(host, this.#log, this.#others());
    this.#buffer = new WriteBuffer(host, map, this.#log, mechanisms);
    this.#mover = new ShardMover(host, map, cluster, this.#log);
    this.#index = new IndexRelay(host, new Router(host, map), this.#log, mechanisms);
    this.#feed = new TriggerFeed(cluster, this.#log);
  }

  start(): void {
    // A leader's log begins with a `lead` record. An empty log after a restart means that the disk was lost, or that
    // the server stopped before the record was synced.
    const isEmpty = this.#host.restarts > 0 && this.#log.entries.length === 0;
    if (isEmpty && this.#others().length > 0) this.#host.spawn('hand over', this.#handOver());
    else if (this.#log.leader === this.#host.name) this.#lead();
    this.#host.spawn('settle the log', this.#log.settle());
  }

  isPrimary(): boolean {
    return this.#log.replication !== undefined;
  }

  /** Leads under a new term, because others refuse records of terms that have ended. */
  #leadAgain(term: number): void {
    this.#log.append({ type: 'lead', term, leader: this.#host.name });
    this.#lead();
  }

  #lead(): void {
    const { term, entries } = this.#log;
    if (entries.length === 0) this.#log.append({ type: 'lead', term, leader: this.#host.name });
    this.#log.replication = this.#replication;
    this.#replication.start();
    this.#host.spawn('replay the buffer', this.#buffer.run());
    this.#host.spawn('index cells', this.#index.run());
    this.#mover.start();
  }

  /**
   * Determines whether this server led. If so, promotes the follower with the longest log, which has every acknowledged
   * record.
   */
  *#handOver(): Task<void> {
    const inquiry: AskLeader = { kind: 'ask-leader' };
    for (;;) {
      const replies: (LeaderReply & { readonly from: string })[] = [];
      for (const from of this.#others()) {
        const reply = yield* this.#host.call(from, inquiry, REPLICATION_TRY_MICROS);
        if (reply !== undefined) replies.push({ from, ...reply });
      }
      if (replies.length === this.#others().length) {
        const [newest] = replies.toSorted((a, b) => b.term - a.term);
        const [longest] = replies.toSorted((a, b) => b.length - a.length);
        if (newest === undefined || longest === undefined || newest.leader !== this.#host.name) return;
        if (longest.length === 0) return this.#leadAgain(newest.term + 1);
        const order: Promote = { kind: 'promote', term: newest.term + 1 };
        if ((yield* this.#host.call(longest.from, order, REPLICATION_TRY_MICROS)) === true) return;
      }
      yield* this.#host.sleep(REPLICATION_RETRY_MICROS);
    }
  }

  *#promote({ term }: Promote): Task<true> {
    if (term > this.#log.term) {
      this.#host.reachable('schemaless: a follower replaced a leader that lost its disk');
      this.#leadAgain(term);
    }
    yield* this.#log.settle();
    return true;
  }

  #answerLeaderQuery(sender: string): LeaderReply {
    const { term, leader, entries } = this.#log;
    if (sender === leader) this.#endedTerm = term;
    return { term, leader, length: entries.length };
  }

  #others(): readonly string[] {
    return this.#members.filter((name) => name !== this.#host.name);
  }

  receive(request: Request<StorageMessage>): void {
    const { kind, message } = request;
    switch (kind) {
      case 'ask-leader':
        return request.reply(this.#answerLeaderQuery(request.from));
      case 'replicate':
        return this.#host.serve(request, this.#follow(message));
      case 'promote':
        return this.#host.serve(request, this.#promote(message));
      case 'buffer-cell':
        return this.#host.serve(request, this.#asLeader(this.#buffer.add(message.cell)));
      case 'put-cell':
        return this.#host.serve(request, this.#asLeader(this.#put(message.cell)));
      case 'replay-cells':
        return this.#host.serve(request, this.#asLeader(this.#replay(message.cells)));
      case 'read-cells':
        return this.#host.serve(
          request,
          message.mayBeBehind ? this.#read(message) : this.#asLeader(this.#read(message)),
        );
      case 'move-shard':
        return this.#host.serve(request, this.#asLeader(this.#mover.order(message)));
      case 'take-shard':
        return this.#host.serve(request, this.#asLeader(this.#mover.take(message)));
      case 'poll-cells':
        return this.#host.serve(request, this.#asLeader(this.#feed.poll(message)));
    }
  }

  report(): void {
    if (this.isPrimary()) {
      this.#host.observe('backlog', { queue: 'buffer', pending: this.#buffer.size });
      this.#host.observe('backlog', { queue: 'index', pending: this.#index.backlog });
    }
    const shards = this.#log.table.shardsOf(this.#cluster).map(({ placement, cells, entries }) => {
      const siblings = [...cells, ...entries].map(({ request }) => request);
      const state = { owners: this.#members, siblings, clock: `epoch ${placement.epoch}, ${siblings.length} cells` };
      return [`shard-${placement.shard}`, state] as const;
    });
    this.#host.observe('replica-state', { keys: Object.fromEntries(shards) });
  }

  /** Runs a task if this server leads. */
  *#asLeader<R>(task: Iterable<Wait<unknown>, R, unknown>): Task<R | NotLeading> {
    if (this.isPrimary()) return yield* task;
    const { leader } = this.#log;
    return { status: 'not-leading', leader: leader === this.#host.name ? null : leader };
  }

  /** Writes a cell unless it exists. A repeated request gets the same success again. */
  *#put(cell: Cell): Task<PutReply> {
    const refusal = this.#refusal(cell.row);
    if (refusal !== undefined) return refusal;
    const existing = this.#log.table.find(cell)?.cell;
    const { placement } = this.#log.table.shardOf(cell.row);
    if (existing === undefined || this.#mechanisms.isOverwriting) {
      yield* this.#log.write({ type: 'cell', shard: placement.shard, cell });
      this.#index.added(cell);
      return { status: 'stored' };
    }
    yield* this.#log.secure();
    return existing.request === cell.request ? { status: 'stored' } : { status: 'exists', cell: existing };
  }

  /**
   * Writes missing cells from a buffer. If another cell was written first, the buffered one is dropped without notice
   * to its writer.
   */
  *#replay(cells: readonly Cell[]): Task<ReplayReply> {
    const done: string[] = [];
    const moved: Placement[] = [];
    for (const cell of cells) {
      const refusal = this.#refusal(cell.row);
      if (refusal?.status === 'moved') moved.push(refusal.placement);
      if (refusal !== undefined) continue;
      const stored = this.#log.table.find(cell);
      if (stored === undefined) {
        this.#host.reachable('schemaless: a cell was replayed from a buffer');
        yield* this.#put(cell);
      } else if (stored.end <= this.#replication.everywhere) done.push(cell.request);
    }
    return { done, moved };
  }

  *#follow({ term, from, records }: Replicate): Task<number> {
    const { length } = this.#log.entries;
    const isOfLeader = term >= this.#log.term && term > this.#endedTerm && !this.isPrimary();
    if (isOfLeader && from <= length) for (const record of records.slice(length - from)) this.#log.append(record);
    yield* this.#log.settle();
    return this.#log.durable;
  }

  *#read({ row, latestOf }: ReadCells): Task<Found | Moved | Frozen> {
    const isLeader = this.isPrimary();
    const refusal = this.#refusal(row);
    // A follower answers even while its leader moves the shard, because its answers may be stale anyway.
    if (refusal?.status === 'moved' || (refusal !== undefined && isLeader)) return refusal;
    const cells = this.#log.table.read(row, latestOf);
    if (this.#mechanisms.areReadsDurable) yield* isLeader ? this.#log.secure() : this.#log.settle();
    return { status: 'found', cells, source: isLeader ? 'leader' : 'follower' };
  }

  #refusal(row: string): Moved | Frozen | undefined {
    const { placement, movesTo } = this.#log.table.shardOf(row);
    if (placement.cluster !== this.#cluster) return { status: 'moved', placement };
    return movesTo === null ? undefined : { status: 'frozen' };
  }
}
