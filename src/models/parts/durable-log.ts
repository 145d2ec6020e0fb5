import { Condition, type Host, type Task } from 'capcheck/unstable/simulation';

const BATCH = 64;

/** A log on disk that tracks how much of it is durable. */
export class DurableLog<Entry> {
  /** Notified when more entries are durable. */
  readonly progress: Condition;
  protected readonly host: Host;
  protected readonly name: string;
  #durable = 0;
  #truncations = 0;

  constructor(host: Host, name: string) {
    this.host = host;
    this.name = name;
    this.progress = new Condition(host, `news in ${name}`);
  }

  get entries(): readonly Entry[] {
    return this.host.read<Entry>(this.name);
  }

  /** Number of entries that are certainly durable. */
  get durable(): number {
    return this.#durable;
  }

  append(entry: Entry): void {
    this.host.append(this.name, entry);
  }

  /**
   * Keeps only the first `length` entries. Until a newer entry is durable, a power loss may bring the removed entries
   * back.
   */
  truncate(length: number): void {
    this.host.replace(this.name, this.entries.slice(0, length));
    this.host.sometimes('durable log: durable entries are truncated', length < this.#durable);
    this.#durable = Math.min(this.#durable, length);
    this.#truncations++;
  }

  /** Returns once all entries appended so far are durable. */
  *settle(): Task<void> {
    const { length } = this.entries;
    if (length <= this.#durable) return;
    const truncations = this.#truncations;
    yield* this.host.sync(this.name);
    this.host.sometimes('durable log: truncated during a sync', truncations !== this.#truncations);
    if (truncations !== this.#truncations) return yield* this.settle();
    if (length > this.#durable) this.markDurable(length);
  }

  protected markDurable(length: number): void {
    this.assertSynced(length);
    this.#durable = Math.max(this.#durable, length);
    this.progress.notify();
  }

  protected assertSynced(length: number): void {
    this.host.assertSynced(this.name, length);
  }
}

/**
 * A log that doubles as an outbox. Each relay tracks its position in the log, and sends the durable entries that
 * follow.
 */
export abstract class RelayLog<Entry> extends DurableLog<Entry> {
  /** Appends entries, waits until the log is durable up to that point, and then wakes the relays. */
  *add(...entries: readonly Entry[]): Task<void> {
    for (const entry of entries) this.append(entry);
    const { length } = this.entries;
    yield* this.persist();
    this.markDurable(length);
  }

  protected *persist(): Task<void> {
    yield* this.host.sync(this.name);
  }

  protected batchFrom(position: number): readonly Entry[] {
    const batch = this.entries.slice(position, Math.min(this.durable, position + BATCH));
    this.assertSynced(position + batch.length);
    return batch;
  }
}
