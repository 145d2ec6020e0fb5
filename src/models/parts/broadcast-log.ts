import type { Host, Task, Wait } from 'capcheck/unstable/simulation';
import { RelayLog } from './durable-log.ts';

const TRY_MICROS = 400_000;
/** Maximum interval between messages to a server. Regular messages let the relay detect a restart or a partition. */
const HEARTBEAT_MICROS = 1_000_000;

interface BroadcastLogOptions<Entry> {
  /** Name of the log on disk. */
  readonly name: string;
  /** Calls a server with entries. The reply is the server's restart count. */
  readonly feed: (server: string, entries: readonly Entry[], timeoutMicros: number) => Wait<number | undefined>;
  /** The coverage mark to record when a server restarts and the whole log has to be resent. */
  readonly mark: string;
}

/**
 * A durable log that is broadcast to all other servers, which keep the entries only in memory.
 * The log doubles as an outbox (Richardson, "Microservices Patterns", 2018, chapter 3). Each server has a relay task,
 * which sends every entry that the server has not acknowledged since it last started.
 */
export class BroadcastLog<Entry> extends RelayLog<Entry> {
  readonly #options: BroadcastLogOptions<Entry>;

  constructor(host: Host, options: BroadcastLogOptions<Entry>) {
    super(host, options.name);
    this.#options = options;
  }

  /**
   * Sends entries to one server. Never returns.
   *
   * @param heard called for each answer
   */
  *relay(server: string, heard?: () => void): Task<void> {
    const { feed, mark } = this.#options;
    // Entries from before a crash may not be durable yet.
    yield* this.settle();
    let restarts = -1;
    let sent = 0;
    for (;;) {
      const batch = this.batchFrom(sent);
      const reply = yield* feed(server, batch, TRY_MICROS);
      if (reply !== undefined) heard?.();
      if (reply !== undefined) sent += batch.length;
      if (reply !== undefined && reply !== restarts) {
        this.host.sometimes(mark, restarts >= 0);
        if (restarts >= 0) sent = 0;
        restarts = reply;
      }
      if (sent >= this.durable) yield* this.progress.wait(HEARTBEAT_MICROS);
      else if (reply === undefined) yield* this.host.sleep(TRY_MICROS);
    }
  }
}
