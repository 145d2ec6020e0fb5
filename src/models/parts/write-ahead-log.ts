import type { Host, Wait } from 'capcheck/unstable/simulation';

/** A record of a write-ahead log, with the fencing token of its writer. `type` names the kind of change. */
export interface LogRecord {
  readonly type: string;
  readonly token: number;
  readonly change: unknown;
}

/** The log position just after the last record that was written under a fencing token. */
export interface TokenEnd {
  readonly token: number;
  readonly end: number;
}

const FILE = 'wal';

/**
 * A write-ahead log on disk. All records with the same fencing token come from the same primary, so two logs agree as
 * far as both have records with that token. To find where two logs diverge, it is therefore enough to compare where
 * each token's records end (like the leader epochs of Kafka's KIP-101).
 */
export class WriteAheadLog {
  readonly #host: Host;

  constructor(host: Host) {
    this.#host = host;
  }

  get records(): readonly LogRecord[] {
    return this.#host.read<LogRecord>(FILE);
  }

  get length(): number {
    return this.records.length;
  }

  /** Returns the fencing token of the record just before `position`, or 0 at the start of the log. */
  tokenBefore(position: number): number {
    return this.records[position - 1]?.token ?? 0;
  }

  append(record: LogRecord): void {
    this.#host.always(record.token >= this.tokenBefore(this.length), 'the tokens in a log never decrease', () => ({
      token: record.token,
      length: this.length,
    }));
    this.#host.append(FILE, record);
  }

  /** Waits until all records so far are durable. */
  sync(): Wait<true | undefined> {
    return this.#host.sync(FILE);
  }

  assertSynced(length: number): void {
    this.#host.assertSynced(FILE, length);
  }

  /**
   * Writes records starting at position `from`. Records that are already present are kept. If an existing record has a
   * different token, the log is truncated there first.
   */
  write(from: number, records: readonly LogRecord[]): void {
    this.#host.always(from <= this.length, 'a log has no gaps', () => ({ from, length: this.length }));
    records.forEach((record, i) => {
      const there = this.records[from + i];
      if (there?.token === record.token)
        return this.#host.always(there.type === record.type, 'a token and a position identify a record', () => ({
          thereType: there.type,
          recordType: record.type,
        }));
      this.#host.sometimes('pair: a standby replaces a record', there !== undefined);
      if (there !== undefined) this.truncate(from + i);
      this.append(record);
    });
  }

  truncate(length: number): void {
    if (length < this.length) this.#host.replace(FILE, this.records.slice(0, length));
  }

  /** Lists the log's fencing tokens in order, each with the position where its records end. */
  ends(): readonly TokenEnd[] {
    const ends: { token: number; end: number }[] = [];
    this.records.forEach(({ token }, at) => {
      const last = ends.at(-1);
      if (last?.token === token) last.end = at + 1;
      else ends.push({ token, end: at + 1 });
    });
    return ends;
  }
}

/** Length of the common prefix of two logs. */
export function sharedLength(a: readonly TokenEnd[], b: readonly TokenEnd[]): number {
  let shared = 0;
  for (const [i, { token, end }] of a.entries()) {
    const other = b[i];
    if (other?.token !== token) break;
    shared = Math.min(end, other.end);
    if (end !== other.end) break;
  }
  return shared;
}
