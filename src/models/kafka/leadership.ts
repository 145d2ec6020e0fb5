import { ORDERS } from './config.ts';
import type {
  Redirect,
  Fetch,
  FetchReply,
  Produce,
  ProduceReply,
  Refused,
  ReplicaFetch,
  ReplicaFetchReply,
} from './messages.ts';
import type { InsyncReplica, PartitionState } from './metadata.ts';
import type { PartitionLog } from './partition-log.ts';
import type { BrokerContext, Replica } from './replica.ts';
import type { Task } from '../../simulation/task.ts';

/** Progress of a follower, by its fetches. */
interface Progress {
  readonly brokerEpoch: number;
  end: number;
  /** The last time it was caught up. */
  caughtUpAt: number;
  fetchedAt: number;
  /** End offset of the leader's log at its last fetch. */
  leaderEnd: number;
}

/**
 * A replica's role as leader of a partition during one leader epoch. Maintains the in-sync replicas and the high
 * watermark.
 */
export class Leadership {
  readonly epoch: number;
  /** End of the log when the epoch began. */
  readonly startOffset: number;
  readonly #context: BrokerContext;
  readonly #partition: string;
  readonly #log: PartitionLog;
  readonly #startedAt: number;
  readonly #followers = new Map<string, Progress>();
  /**
   * The in-sync replicas in the last request to the controller, which may have been admitted, and the metadata version
   * of the request.
   */
  #asked: { readonly version: number; readonly members: Set<string> };

  constructor(context: BrokerContext, partition: string, log: PartitionLog, epoch: number) {
    this.epoch = epoch;
    this.#context = context;
    this.#partition = partition;
    this.#log = log;
    this.startOffset = log.end;
    this.#startedAt = context.host.now();
    this.#asked = { version: -1, members: new Set() };
  }

  get #state(): PartitionState {
    return this.#context.metadata.partition(this.#partition);
  }

  hasEnoughInsyncReplicas(): boolean {
    return this.#state.isr.length >= this.#context.config.minInsyncReplicas;
  }

  /** The end of each follower's log, as far as it has fetched. */
  ends(): Readonly<Record<string, number>> {
    return Object.fromEntries([...this.#followers].map(([follower, { end }]) => [follower, end]));
  }

  /** Records that a follower has all records before an offset. */
  fetched(follower: string, brokerEpoch: number, offset: number): void {
    const now = this.#context.host.now();
    const { end } = this.#log;
    const known = this.#progressOf(follower, brokerEpoch);
    if (offset >= end) known.caughtUpAt = now;
    else if (offset >= known.leaderEnd) known.caughtUpAt = Math.max(known.caughtUpAt, known.fetchedAt);
    // A late copy of an earlier fetch must not take back what the follower has.
    known.end = Math.max(known.end, offset);
    known.fetchedAt = now;
    known.leaderEnd = end;
  }

  /**
   * The new high watermark: the lowest end offset of all in-sync replicas, or the current one if there are too few.
   * Includes replicas that may already have been admitted (maximal ISR, KIP-497).
   */
  highWatermark(present: number): number {
    const { metadata, host, mechanisms } = this.#context;
    let least = this.#log.end;
    if (least <= present) return present;
    if (!this.hasEnoughInsyncReplicas()) return present;
    const members = [...this.#state.isr, ...(mechanisms.isAdmissionAwaited ? this.#pending() : [])];
    for (const member of members) {
      if (member === host.name) continue;
      const progress = this.#followers.get(member);
      const isSame = progress?.brokerEpoch === metadata.broker(member)?.epoch;
      least = Math.min(least, progress !== undefined && isSame ? progress.end : 0);
    }
    return Math.max(present, least);
  }

  /**
   * Asks the controller to remove lagging replicas and to admit caught-up ones. If a refused admission may still take
   * effect, the leader proposes the current set again, because a newer version overrides it.
   */
  maintainIsr(highWatermark: number): void {
    const { host, metadata } = this.#context;
    const { isr, replicas, version } = this.#state;
    const wanted = [...replicas].filter((broker) => this.#isInSync(broker, highWatermark));
    const isAsTold = wanted.length === isr.length && wanted.every((broker) => isr.includes(broker));
    const mayReachBeyond = [...this.#pending()].some((broker) => !isr.includes(broker));
    host.sometimes('kafka: an admission to the in-sync replicas is taken back', isAsTold && mayReachBeyond);
    if (isAsTold && !mayReachBeyond) return;
    host.sometimes('kafka: in-sync replicas shrink', wanted.length < isr.length);
    host.sometimes('kafka: in-sync replicas grow', wanted.length > isr.length);
    if (this.#asked.version !== version) this.#asked = { version, members: new Set() };
    for (const broker of wanted) this.#asked.members.add(broker);
    const members = wanted.map((broker): InsyncReplica => ({ broker, epoch: metadata.broker(broker)?.epoch ?? -1 }));
    const { partition, epoch: leaderEpoch } = { partition: this.#partition, epoch: this.epoch };
    this.#context.propose({ type: 'alter-isr', partition, leaderEpoch, version, isr: members });
  }

  /**
   * Whether a broker should be in sync. Members remain while they were recently caught up. Others are admitted once
   * they have all committed records.
   */
  #isInSync(broker: string, highWatermark: number): boolean {
    const { host, metadata, config } = this.#context;
    if (broker === host.name) return true;
    const known = this.#followers.get(broker);
    const progress = known?.brokerEpoch === metadata.broker(broker)?.epoch ? known : undefined;
    const isRecent = (micros: number): boolean => host.now() - micros <= config.replicaLagMicros;
    if (this.#state.isr.includes(broker)) return isRecent(progress?.caughtUpAt ?? this.#startedAt);
    if (progress === undefined || !metadata.isUsable(broker) || !isRecent(progress.fetchedAt)) return false;
    return progress.end >= this.#context.mechanisms.inSyncFrom(highWatermark, this.startOffset);
  }

  #pending(): Iterable<string> {
    return this.#asked.version === this.#state.version ? this.#asked.members : [];
  }

  #progressOf(follower: string, brokerEpoch: number): Progress {
    const known = this.#followers.get(follower);
    if (known?.brokerEpoch === brokerEpoch) return known;
    const progress = { brokerEpoch, end: 0, caughtUpAt: this.#startedAt, fetchedAt: this.#startedAt, leaderEnd: 0 };
    this.#followers.set(follower, progress);
    return progress;
  }
}

const RECORDS_A_FETCH = 200;

/** Handles a produce request: appends records, and answers once they are committed. */
export function* produce(context: BrokerContext, replica: Replica, request: Produce): Task<ProduceReply> {
  const { config, mechanisms } = context;
  const { leadership } = replica;
  if (leadership === undefined) return redirect(replica);
  if (mechanisms.acks === 'all' && !leadership.hasEnoughInsyncReplicas()) {
    context.host.reachable('kafka: refused below the least number of in-sync replicas');
    return { status: 'refused', why: 'not enough in-sync replicas', mayRetry: true };
  }
  const offsets = appendAll(context, replica, request, leadership.epoch);
  if ('status' in offsets) return offsets;
  const last = Math.max(...offsets);
  if (mechanisms.acks === 'leader' || (yield* replica.awaitCommit(last, config.commitTimeoutMicros)))
    return { status: 'ok', offsets, leader: context.host.name };
  return { status: 'unsure', why: 'appended, but not known to be replicated' };
}

/** Appends new records. Repeated ones keep their offsets (idempotent producer). */
function appendAll(
  { host, mechanisms }: BrokerContext,
  replica: Replica,
  { records, isTransactional }: Produce,
  leaderEpoch: number,
): readonly number[] | Refused {
  const offsets: number[] = [];
  for (const { producer, value } of records) {
    const verdict = mechanisms.heedStamp(replica.producers.judge(producer));
    host.sometimes('kafka: a record was sent again and not appended again', verdict.is === 'repeated');
    if (verdict.is === 'repeated') offsets.push(verdict.offset);
    else if (verdict.is === 'next')
      offsets.push(replica.append({ type: 'data', leaderEpoch, producer, isTransactional, value }));
    else return { status: 'refused', why: `${verdict.is} sequence number`, mayRetry: false };
  }
  return offsets;
}

/**
 * Handles a follower's fetch: returns new records, after a short wait if there are none, or the point at which the logs
 * diverge.
 */
export function* replicate(
  context: BrokerContext,
  replica: Replica,
  follower: string,
  request: ReplicaFetch,
): Task<ReplicaFetchReply> {
  const { mechanisms, metadata, config } = context;
  const { leadership, log } = replica;
  const { offset, lastEpoch, leaderEpoch, brokerEpoch } = request;
  if (leadership?.epoch !== leaderEpoch || metadata.broker(follower)?.epoch !== brokerEpoch)
    return { status: 'fenced' };
  if (offset < log.start.offset) return { status: 'out-of-range', start: log.start };
  const divergence = mechanisms.divergence(log, offset, lastEpoch);
  if (divergence !== undefined) return { status: 'diverging', ...divergence };
  leadership.fetched(follower, brokerEpoch, offset);
  replica.advance();
  if (offset >= log.end) yield* replica.changed.wait(config.fetchWaitMicros);
  if (replica.leadership !== leadership) return { status: 'fenced' };
  const records = log.slice(offset, offset + RECORDS_A_FETCH);
  return { status: 'ok', records, highWatermark: replica.highWatermark, start: log.start.offset };
}

/**
 * Handles a consumer's fetch: committed records, without those of aborted transactions. An offset that retention has removed is
 * reset to the start (auto.offset.reset=earliest).
 */
export function read({ host }: BrokerContext, replica: Replica, { offset }: Fetch): FetchReply {
  if (replica.leadership === undefined) return redirect(replica);
  const { log, producers, lastStableOffset, highWatermark } = replica;
  const from = Math.max(offset, log.start.offset);
  host.sometimes('kafka: a consumer asks for records that retention has removed', from > offset);
  const next = Math.max(from, Math.min(lastStableOffset, from + RECORDS_A_FETCH));
  const records: (readonly [number, unknown])[] = [];
  log.slice(from, next).forEach(({ type, value }, nth) => {
    if (type === 'data' && !producers.isAborted(from + nth)) records.push([from + nth, value]);
  });
  return { status: 'ok', records, next, isAtEnd: next >= highWatermark };
}

function redirect({ state }: Replica): Redirect {
  return { status: 'not-leader', leader: state.leader };
}

/** Number of records in a segment, the unit of removal. */
const SEGMENT_RECORDS = 4;

/**
 * Retention (log.retention.bytes): removes the oldest committed segments, except for the retained records. Followers
 * adopt their leader's start offset. The observation precedes the removal, so that checkers know which records may be
 * missing.
 */
export function retain({ host, config }: BrokerContext, replica: Replica): void {
  const { partition, log, leadership, lastStableOffset } = replica;
  if (leadership === undefined || !ORDERS.includes(partition)) return;
  const removable = lastStableOffset - config.retainedRecords;
  const start = removable - (removable % SEGMENT_RECORDS);
  if (start <= log.start.offset) return;
  host.reachable('kafka: retention removes records');
  host.observe('log-start', { partition, start, retained: config.retainedRecords });
  replica.removeBefore(start);
}
