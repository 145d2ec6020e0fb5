import type { Host, Task } from 'capcheck/simulation';
import type { ClusterLog } from './cluster-log.ts';
import { IDLE_WAIT_MICROS, REPLICATION_RETRY_MICROS, REPLICATION_TRY_MICROS } from './config.ts';
import type { Replicate, StorageMessage } from './messages.ts';

/** Number of consecutive unanswered tries after which a follower is considered down. */
const TIME_LIMIT = 2;

interface Follower {
  /** Durable length of its log, as it last reported. */
  length: number;
  misses: number;
}

/**
 * Semi-synchronous replication: an acknowledged record is on the disks of the leader and one follower, unless all
 * followers are down; the others receive it later. Only durable records are sent, so a follower's log is always a
 * prefix of its leader's.
 */
export class Replication {
  readonly #host: Host<StorageMessage>;
  readonly #log: ClusterLog;
  readonly #followers = new Map<string, Follower>();

  constructor(host: Host<StorageMessage>, log: ClusterLog, followers: readonly string[]) {
    this.#host = host;
    this.#log = log;
    for (const name of followers) this.#followers.set(name, { length: 0, misses: 0 });
  }

  start(): void {
    for (const [name, follower] of this.#followers) this.#host.spawn(`feed ${name}`, this.#feed(name, follower));
  }

  /** Length of the log that is on the disks of this server and all followers. */
  get everywhere(): number {
    return Math.min(this.#log.durable, ...[...this.#followers.values()].map(({ length }) => length));
  }

  /** Length of the log that is on this server and one follower, or only here if no follower answers. */
  get secured(): number {
    let isAlone = true;
    let longest = 0;
    for (const { length, misses } of this.#followers.values()) {
      isAlone &&= misses >= TIME_LIMIT;
      longest = Math.max(longest, length);
    }
    return isAlone ? this.#log.durable : Math.min(this.#log.durable, longest);
  }

  *#feed(name: string, follower: Follower): Task<void> {
    let from = this.#log.durable;
    let isKnown = false;
    for (;;) {
      if (isKnown && from >= this.#log.durable) {
        yield* this.#log.progress.waitFor(() => from < this.#log.durable, IDLE_WAIT_MICROS);
        continue;
      }
      const records = this.#log.entries.slice(from, this.#log.durable);
      const message: Replicate = { kind: 'replicate', term: this.#log.term, from, records };
      const length = yield* this.#host.call(name, message, REPLICATION_TRY_MICROS);
      isKnown = length !== undefined;
      if (length === undefined) follower.misses++;
      else {
        from = length;
        follower.length = length;
        follower.misses = 0;
      }
      this.#log.progress.notify();
      if (length === undefined) yield* this.#host.sleep(REPLICATION_RETRY_MICROS);
    }
  }
}
