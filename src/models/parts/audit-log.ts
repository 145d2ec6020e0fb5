import type { Future, Host, Task } from 'capcheck/unstable/simulation';

const REPORTED_LOG = 'reported';

/**
 * A durable log whose entries are recorded in the history as numbered observations, for checkers to compare. Each entry is on
 * disk before it takes effect. After a crash it may be observed again, under the same number.
 */
export class AuditLog<Entry extends object> {
  readonly #host: Host;
  readonly #name: string;
  #reported: number;

  constructor(host: Host, name: string) {
    this.#host = host;
    this.#name = name;
    this.#reported = host.read<number>(REPORTED_LOG).at(-1) ?? 0;
  }

  get entries(): readonly Entry[] {
    return this.#host.read<Entry>(this.#name);
  }

  /** Syncs the log to disk, then reports any entries that a crash left unreported. */
  start(): Future<void> {
    return this.#host.spawn(`state ${this.#name}`, this.#settle());
  }

  /** Appends entries, and waits until the log up to that point is durable and reported in the history. */
  *append(entries: readonly Entry[]): Task<void> {
    for (const entry of entries) this.#host.append(this.#name, entry);
    this.#host.assertDurableReply(this.#name);
    yield* this.#settle();
  }

  *#settle(): Task<void> {
    const { length } = this.entries;
    yield* this.#host.sync(this.#name);
    if (length <= this.#reported) return;
    const fresh = this.entries.slice(this.#reported, length);
    fresh.forEach((entry, i) => this.#host.observe(this.#name, { entry: this.#reported + i, ...entry }));
    this.#reported = length;
    this.#host.append(REPORTED_LOG, length);
  }
}
