import type { Task } from 'capcheck/unstable/simulation';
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
import type { Replica } from './replica.ts';

/** Handles a produce request: appends records, and answers once they are committed. */
export function* produce(replica: Replica, request: Produce): Task<ProduceReply> {
  const { host, config, leadership } = replica;
  if (leadership === undefined) return redirect(replica);

  // Check that enough replicas are in sync. Nothing has been appended yet, so a refusal here is definite.
  if (config.acksAll && !leadership.hasEnoughInsyncReplicas()) {
    host.reachable('kafka: send rejected below the minimum of in-sync replicas');
    return { status: 'refused', why: 'not enough in-sync replicas', mayRetry: true };
  }

  // Append the records. This wakes any follower fetches that are waiting for data.
  const offsets = appendAll(replica, request, leadership.epoch);
  if ('status' in offsets) return offsets;

  // Wait for the high watermark to pass the records. If the wait times out, they may still be committed later.
  const last = Math.max(...offsets);
  if (!config.acksAll || (yield* replica.awaitCommit(last, config.commitTimeoutMicros)))
    return { status: 'ok', offsets, leader: host.name };
  return { status: 'unsure', why: 'appended, but replication unconfirmed' };
}

/**
 * Appends records and returns their offsets. A duplicate is not appended again, but gets its original offset
 * (idempotent producer).
 */
function appendAll(
  replica: Replica,
  { records, isTransactional }: Produce,
  leaderEpoch: number,
): readonly number[] | Refused {
  const offsets: number[] = [];
  for (const { producer, value } of records) {
    const verdict = replica.producers.evaluate(producer);
    replica.host.sometimes('kafka: a retried record was deduplicated', verdict.is === 'repeated');
    if (verdict.is === 'repeated') offsets.push(verdict.offset);
    else if (verdict.is === 'next')
      offsets.push(replica.append({ type: 'data', leaderEpoch, producer, isTransactional, value }));
    else return { status: 'refused', why: `${verdict.is} sequence number`, mayRetry: false };
  }
  return offsets;
}

/**
 * Handles a follower's fetch. Returns new records, waiting briefly if there are none. If the follower's log has
 * diverged, returns the point of divergence instead.
 */
export function* replicate(replica: Replica, follower: string, request: ReplicaFetch): Task<ReplicaFetchReply> {
  const { metadata, config, leadership, log } = replica;
  const { offset, lastEpoch, leaderEpoch, brokerEpoch } = request;

  // The follower must be in the current epoch, and its log must be a prefix of the leader's.
  if (leadership?.epoch !== leaderEpoch || metadata.broker(follower)?.epoch !== brokerEpoch)
    return { status: 'fenced' };
  if (offset < log.start.offset) return { status: 'out-of-range', start: log.start };
  const divergence = log.findDivergence(offset, lastEpoch);
  if (divergence !== undefined) return { status: 'diverging', ...divergence };
  verifyPrefix(replica, request);

  // A fetch doubles as an acknowledgement, because it proves that the follower has all records before its offset.
  leadership.fetched(follower, brokerEpoch, offset);
  replica.advance();

  // If the follower is up to date, wait for new records before replying.
  if (offset >= log.end) yield* replica.changed.wait(config.fetchWaitMicros);
  if (replica.leadership !== leadership) return { status: 'fenced' };
  const records = log.slice(offset, offset + batchSize(replica, log.end - offset));
  return { status: 'ok', records, highWatermark: replica.highWatermark, start: log.start.offset };
}

/**
 * Handles a consumer's fetch: committed records, without those of aborted transactions. An offset that retention has removed is
 * reset to the start (auto.offset.reset=earliest).
 */
export function read(replica: Replica, { offset }: Fetch): FetchReply {
  if (replica.leadership === undefined) return redirect(replica);
  const { host, log, producers, lastStableOffset, highWatermark } = replica;
  const from = Math.max(offset, log.start.offset);
  host.sometimes('kafka: a consumer fetches records that retention has removed', from > offset);
  const next = Math.max(from, Math.min(lastStableOffset, from + batchSize(replica, lastStableOffset - from)));
  host.always(next === from || next <= highWatermark, 'consumers read only committed records', () => ({
    next,
    from,
    highWatermark,
  }));
  const records: (readonly [number, unknown])[] = [];
  log.slice(from, next).forEach(({ type, value }, i) => {
    if (type === 'data' && !producers.isAborted(from + i)) records.push([from + i, value]);
  });
  return { status: 'ok', records, next, isAtEnd: next >= highWatermark };
}

/**
 * Returns how many records one fetch may return. The size grows with the backlog, because with fixed batches a reader
 * that is far behind could not catch up within the recovery time.
 */
function batchSize({ config }: Replica, backlog: number): number {
  return Math.max(config.fetchRecords, backlog >> 1);
}

function redirect({ state }: Replica): Redirect {
  return { status: 'not-leader', leader: state.leader };
}

/** Number of records in a segment, the unit of removal. */
const SEGMENT_RECORDS = 4;

/**
 * Enforces retention (log.retention.bytes) by removing the oldest committed segments. Followers later adopt the
 * leader's start offset. The removal is recorded in the history first, so that checkers know which records may be
 * missing.
 */
export function retain(replica: Replica): void {
  const { host, config, partition, log, leadership, lastStableOffset } = replica;
  if (leadership === undefined || !ORDERS.includes(partition)) return;
  const removable = lastStableOffset - config.retainedRecords;
  const start = removable - (removable % SEGMENT_RECORDS);
  if (start <= log.start.offset) return;
  host.reachable('kafka: retention removes records');
  host.observe('log-start', { partition, start });
  replica.removeBefore(start);
}

function verifyPrefix({ host, log }: Replica, { offset, lastEpoch }: ReplicaFetch): void {
  const isPrefix = offset <= log.end && log.epochBefore(offset) === lastEpoch;
  host.always(isPrefix, "a follower's offset counts only if its log is a prefix of the leader's", () => ({
    offset,
    end: log.end,
    lastEpoch,
  }));
}
