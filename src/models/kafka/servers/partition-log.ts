import { Component } from 'capcheck/unstable/parts';
import type { Host, Task } from 'capcheck/unstable/simulation';

/**
 * Identifies a producer's record by producer id, epoch and sequence number. A higher epoch fences off earlier users of
 * the id.
 */
export interface ProducerStamp {
  readonly id: number;
  readonly epoch: number;
  readonly sequence: number;
}

/** The stamp on records that brokers write themselves. No real producer has this id. */
export const NO_PRODUCER: ProducerStamp = { id: 0, epoch: 0, sequence: 0 };

/** A record; its offset is its position in the log. `commit` and `abort` are transaction markers. */
export interface LogRecord {
  readonly type: 'data' | 'commit' | 'abort';
  /** Epoch of the leader that appended it. */
  readonly leaderEpoch: number;
  readonly producer: ProducerStamp;
  readonly isTransactional: boolean;
  readonly value: unknown;
}

/** Marks where a log starts after retention, and preserves the state that was derived from the removed records. */
export interface LogStart {
  readonly type: 'start';
  readonly offset: number;
  /** Epoch of the last removed record. */
  readonly lastEpoch: number;
  readonly producers: ProducerSnapshot;
}

/** State of a producer, derived from the log. */
interface ProducerSnapshotEntry {
  readonly id: number;
  readonly epoch: number;
  readonly nextSequence: number;
  /** Offsets of the records of the current epoch, by sequence number. */
  readonly offsets: readonly (readonly [sequence: number, offset: number])[];
}

/** The state of all producers as plain data, taken at an offset where no transaction is open. */
export type ProducerSnapshot = readonly ProducerSnapshotEntry[];

const ORIGIN: LogStart = { type: 'start', offset: 0, lastEpoch: 0, producers: [] };

/**
 * The offset at which a leader epoch ends. If the log has no records from the requested epoch, this describes the
 * closest earlier epoch.
 */
export interface EpochEnd {
  readonly epoch: number;
  readonly end: number;
}

/**
 * One replica's log of a partition. Writes go to the page cache without a sync, so a power loss may remove the end;
 * replication provides durability. After retention, the file starts with a `LogStart`.
 */
export class PartitionLog extends Component<{ host: Host; partition: string }> {
  readonly #file = `log/${this.partition}`;
  /**
   * Counts all truncations, and the truncations that are durable. After a restart, assume that the previous process
   * left one unsynced.
   */
  #truncations = this.host.restarts > 0 ? 1 : 0;
  #syncedTruncations = 0;

  /** The start of the log. */
  get start(): LogStart {
    const first = this.#entries[0];
    return first?.type === 'start' ? first : ORIGIN;
  }

  /** The offset of the next record. */
  get end(): number {
    const entries = this.#entries;
    return entries.length + shiftOf(entries);
  }

  at(offset: number): LogRecord | undefined {
    const entries = this.#entries;
    const entry = entries[offset - shiftOf(entries)];
    return entry?.type === 'start' ? undefined : entry;
  }

  /** The available records between two offsets. */
  slice(from: number, to: number = Infinity): readonly LogRecord[] {
    const shift = shiftOf(this.#entries);
    const first = Math.max(from, this.start.offset) - shift;
    return this.#entries.slice(first, Math.max(first, to - shift)) as readonly LogRecord[];
  }

  /** Epoch of the record before an offset; 0 at the beginning. */
  epochBefore(offset: number): number {
    const { start } = this;
    return offset === start.offset ? start.lastEpoch : (this.at(offset - 1)?.leaderEpoch ?? 0);
  }

  append(record: LogRecord): number {
    this.host.append(this.#file, record);
    return this.end - 1;
  }

  /** Removes the records from an offset on, or all records if the offset is before the start. */
  truncate(end: number): void {
    const { start } = this;
    if (end < start.offset) return this.beginAgain({ ...ORIGIN, offset: end });
    this.#truncations++;
    this.host.replace(this.#file, this.#entries.slice(0, end - shiftOf(this.#entries)));
  }

  /** Whether a power loss could bring back records that were removed. */
  get hasUnsyncedTruncation(): boolean {
    return this.#syncedTruncations < this.#truncations;
  }

  /** For assertions: whether the disk still has records that diverge from this log. */
  get hasStaleTail(): boolean {
    const replaced = this.host.readReplaced<LogStart | LogRecord>(this.#file);
    const last = replaced.at(-1);
    if (last === undefined || last.type === 'start') return false;
    const end = replaced.length + shiftOf(replaced);
    return end >= this.start.offset && last.leaderEpoch !== this.epochBefore(end);
  }

  *sync(): Task<void> {
    const truncations = this.#truncations;
    const isInherited = this.host.restarts > 0 && truncations === 1;
    this.host.sometimes('kafka: a fetch waits for the sync of a truncation', this.hasStaleTail);
    this.host.sometimes('kafka: an unsynced truncation outlasts a restart', this.hasStaleTail && isInherited);
    yield* this.host.sync(this.#file);
    this.#syncedTruncations = Math.max(this.#syncedTruncations, truncations);
  }

  /** Removes the records before an offset. */
  beginAt(start: LogStart): void {
    this.host.replace(this.#file, [start, ...this.slice(start.offset)]);
  }

  /** Removes all records. The next one gets the offset of `start`. A log from offset 0 on needs no `LogStart`. */
  beginAgain(start: LogStart): void {
    this.#truncations++;
    this.host.replace(this.#file, start.offset === 0 ? [] : [start]);
  }

  /**
   * Returns where `epoch` ends in this log, or else where the closest earlier epoch ends (KIP-101). Epochs never
   * decrease along a log, so a binary search works.
   */
  endOf(epoch: number): EpochEnd {
    let high = this.end;
    // Nearly every fetch asks for the current epoch.
    let low = this.epochBefore(high) <= epoch ? high : this.start.offset;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((this.at(middle)?.leaderEpoch ?? 0) <= epoch) low = middle + 1;
      else high = middle;
    }
    return { epoch: this.epochBefore(low), end: low };
  }

  /**
   * Finds where a follower's log diverges from this log, given the follower's end offset and last epoch. Returns
   * undefined if the follower's log is a prefix (KIP-279).
   */
  findDivergence(offset: number, lastEpoch: number): EpochEnd | undefined {
    const known = this.endOf(lastEpoch);
    this.host.sometimes(
      "kafka: a leader lacks a follower's last epoch",
      known.epoch !== lastEpoch && known.end >= offset,
    );
    return known.epoch === lastEpoch && known.end >= offset ? undefined : known;
  }

  get #entries(): readonly (LogStart | LogRecord)[] {
    return this.host.read<LogStart | LogRecord>(this.#file);
  }
}

/** Returns the difference between a record's offset and its index in the file. */
function shiftOf(entries: readonly (LogStart | LogRecord)[]): number {
  const first = entries[0];
  return first?.type === 'start' ? first.offset - 1 : 0;
}
