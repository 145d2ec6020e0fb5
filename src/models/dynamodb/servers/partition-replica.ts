import { boundedClock, type LogOwner, ReplicatedLog, TokenBucket } from 'capcheck/unstable/parts';
import type { Host, Request, Task } from 'capcheck/unstable/simulation';
import { Admission } from './admission.ts';
import { CLOCK_ERROR_MICROS, logOptions, MAP_REFRESH_MICROS, type StorageOptions } from './config.ts';
import type {
  Adopt,
  AdoptReply,
  DynamodbMessage,
  GetItem,
  InspectItem,
  Publish,
  StorageReply,
  StorageRequest,
  Write,
  WriteResult,
} from './messages.ts';
import { ExpiryScan } from './expiry.ts';
import { applyChecked } from './invariants.ts';
import { FIRST_RANGES, INDEX_PARTITION, isInLedger } from './partition-map.ts';
import { Replicator } from './replicator.ts';
import { Splitter } from './splitter.ts';
import { type Command, type LocalCopy, Table, type TableSnapshot } from './table.ts';

/**
 * One of three replicas of a partition (Elhemali et al., "Amazon DynamoDB", USENIX ATC 2022, section 3): the leader takes
 * writes and consistent reads, every replica serves other reads.
 */
export class PartitionReplica implements LogOwner {
  readonly log: ReplicatedLog;
  readonly #host: Host<DynamodbMessage>;
  readonly #options: StorageOptions;
  readonly #copy: LocalCopy;
  readonly #table: Table;
  readonly #bucket: TokenBucket;
  readonly #admission: Admission;
  protected readonly replicator: Replicator;
  readonly #splitter: Splitter;
  readonly #expiry: ExpiryScan;
  #isServing = false;
  #deletions = 0;

  constructor(host: Host<DynamodbMessage>, partition: string, copy: LocalCopy, options: StorageOptions) {
    const { regions, partitionWritesPerSecond } = options;
    this.#host = host;
    this.#options = options;
    this.#copy = copy;
    const range = FIRST_RANGES.find((first) => first.partition === partition);
    this.#table = new Table(host.region, range);
    const group = `${host.region}/${partition}`;
    const logged = logOptions(group, regions[host.region] ?? [], options);
    this.log = new ReplicatedLog(host, boundedClock(host, CLOCK_ERROR_MICROS), logged, this);
    this.#bucket = new TokenBucket(partitionWritesPerSecond, partitionWritesPerSecond, host.now());
    this.#admission = new Admission({ host, mark: 'dynamodb: a partition is at its throughput limit' });
    const context = { host, options, partition, table: this.#table, log: this.log };
    this.replicator = new Replicator(context);
    this.#splitter = new Splitter(context);
    this.#expiry = new ExpiryScan({
      ...context,
      put: (write) => this.#apply(`${host.name}/${host.restarts}/expiry/${partition}/${++this.#deletions}`, write),
    });
  }

  receive(request: Request<StorageRequest | Adopt>): void {
    if (!this.#isServing) {
      const { leaderHint = null } = this.log;
      const leader = leaderHint === this.#host.name ? null : leaderHint;
      return request.reply({ status: 'not-leading', leader });
    }
    if (request.kind === 'storage') this.#host.serve(request, this.#serve(request.message));
    else this.#host.serve(request, this.#adopt(request.message));
  }

  apply(_slot: number, line: unknown): void {
    const command = line as Command | null;
    if (command === null) return;
    for (const key of applyChecked(this.#host, this.#table, command)) this.#copy.follow(key, this.#table.get(key));
    if (command.type === 'write') this.replicator.news.notify();
    if (this.#isServing && (command.type === 'split' || command.type === 'adopt')) this.#publish();
  }

  takeSnapshot(): TableSnapshot {
    return this.#table.snapshot;
  }

  installSnapshot(state: unknown): void {
    for (const key of this.#table.install(state as TableSnapshot)) this.#copy.follow(key, this.#table.get(key));
  }

  elected(): void {
    this.#isServing = true;
    this.#host.sometimes('dynamodb: a partition leader changed', this.log.chosenUpTo > 1);
    const { leadership } = this.log;
    const isCurrent = (): boolean => this.log.leadership === leadership;
    this.#host.spawn(`publish ${this.log.options.group}`, this.#keepPublished(isCurrent));
    this.replicator.start(isCurrent);
    this.#splitter.start(isCurrent);
    if (this.log.options.group !== `${this.#host.region}/${INDEX_PARTITION}`)
      this.#host.spawn(`expiry in ${this.log.options.group}`, this.#expiry.run(isCurrent));
  }

  deposed(): void {
    this.#isServing = false;
  }

  /** Publishes the partition's range repeatedly, because the metadata service loses it on a restart. */
  *#keepPublished(isCurrent: () => boolean): Task<void> {
    while (isCurrent()) {
      this.#publish();
      yield* this.#host.sleep(MAP_REFRESH_MICROS);
    }
  }

  /** Sends the partition's key range to the metadata service. */
  #publish(): void {
    const { range } = this.#table;
    if (range === undefined) return;
    const message: Publish = { kind: 'publish', ranges: [range] };
    for (const server of this.log.options.members) this.#host.send(server, message);
  }

  #serve({ id, action }: StorageRequest): Task<StorageReply> {
    this.#splitter.count(action.key);
    return action.type === 'get' || action.type === 'inspect' ? this.#read(action) : this.write(id, action);
  }

  *#read({ type, key }: GetItem | InspectItem): Task<StorageReply> {
    if (!(yield* this.confirmLeadership())) return { status: 'unknown' };
    if (!this.#table.has(key)) return this.#moved();
    const state = this.#table.stateOf(key);
    this.#verifyCopy(key, state.at);
    const { expiresAt } = this.#table.get(key) ?? {};
    if (type === 'inspect') return { status: 'done', value: state };
    return { status: 'done', value: state.value, ...(expiresAt === undefined ? {} : { expiresAt }) };
  }

  /**
   * Confirms that no other leader can have accepted a write. A valid lease is enough. Without one, a majority must
   * accept a no-op.
   */
  protected *confirmLeadership(): Task<boolean> {
    return this.log.holdsLease || (yield* this.log.propose({ type: 'look' } satisfies Command));
  }

  protected *write(id: string, write: Write): Task<StorageReply> {
    if (!this.#table.has(write.key)) return this.#moved();
    if (write.type === 'merge' && this.#table.covers(write)) return { status: 'done', value: null };

    // Apply admission control. Only new client puts count towards the throughput limit.
    const isNew = write.type === 'put' && !isInLedger(write.key) && !this.#table.isDecided(id);
    const pay = (): boolean => this.#bucket.take(this.#host.now()) === 0;
    if (isNew && !this.#admission.admits(id, pay)) return { status: 'throttled' };

    // Replicate the write. Conditions are evaluated in log order, so all replicas reach the same result.
    const outcome = yield* this.#apply(id, write);
    if (outcome === undefined) return { status: 'unknown' };
    if (outcome === 'condition-failed' || outcome === 'conflict') return { status: outcome };
    if (outcome === 'moved') return this.#moved();
    return { status: 'done', value: null };
  }

  /** Commits a write through the log and returns its result, or undefined if the outcome is unknown. */
  *#apply(id: string, write: Write): Task<WriteResult | undefined> {
    const now = this.#host.now();
    const at = now - (now % this.#options.stampTickMicros);
    const command: Command = { type: 'write', id, at, write, sent: this.replicator.sent };
    if (!(yield* this.log.propose(command))) return undefined;
    const outcome = this.#table.outcomeOf(id);
    this.#host.always(outcome !== undefined, 'a write is answered only after it was applied', () => ({ outcome, id }));
    return outcome;
  }

  *#adopt({ kind: _, partition: __, ...adopted }: Adopt): Task<AdoptReply> {
    if (!(yield* this.log.propose({ type: 'adopt', ...adopted } satisfies Command))) return { status: 'unknown' };
    const { range } = this.#table;
    this.#host.always(
      !adopted.isLast || range?.low === adopted.range.low,
      'a new partition has the keys that it acknowledges',
      () => ({ low: range?.low, adoptedLow: adopted.range.low }),
    );
    return { status: 'adopted' };
  }

  #moved(): StorageReply {
    const { range, leaving } = this.#table;
    this.#host.reachable('dynamodb: a router sends a key to a partition that no longer owns it');
    return { status: 'moved', ranges: [range, leaving].filter((known) => known !== undefined) };
  }

  #verifyCopy(key: string, appliedAt: number): void {
    const copied = this.#copy.get(key)?.stamp.at ?? 0;
    this.#host.always(copied >= appliedAt, 'the local copy is at least as new as the applied log', () => ({ key }));
  }
}
