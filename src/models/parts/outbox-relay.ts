import { Condition, type Host, type Task } from 'capcheck/unstable/simulation';
import { Component } from './component.ts';

const BATCH = 64;

/** The relay's interface to the outbox table. */
interface Outbox<Row> {
  readonly host: Host;
  /** Whether the relay should keep running. */
  isCurrent(): boolean;
  rows(): readonly Row[];
  /**
   * Deletes rows. Returns true once the deletion and all earlier changes are committed, or false if the outcome is
   * unknown.
   */
  remove(rows: readonly Row[]): Task<boolean>;
  /** Sends rows to the receiver. Returns true once they are acknowledged. */
  publish(rows: readonly Row[]): Task<boolean>;
}

/**
 * Transactional outbox (Richardson, "Microservices Patterns", 2018, chapter 3): forwards rows to their receiver, in
 * order. A row is deleted only after the receiver acknowledged it, so it may arrive twice but is never lost.
 */
export class OutboxRelay<Row> extends Component<Outbox<Row>> {
  readonly #added = new Condition(this.host, 'a row in the outbox');

  /** Wakes the relay. Call this after adding a row to the outbox. */
  wake(): void {
    this.#added.notify();
  }

  /** @param retryMicros delay if the outcome of a commit is unknown */
  *run(retryMicros: number): Task<void> {
    while (this.isCurrent()) {
      const rows = this.rows().slice(0, BATCH);
      if (rows.length === 0) yield* this.#added.wait(Infinity);
      // Only committed rows may be sent. Removing an empty list waits for all earlier changes to commit.
      else if (yield* this.remove([])) yield* this.forward(rows);
      else yield* this.host.sleep(retryMicros);
    }
  }

  protected *forward(rows: readonly Row[]): Task<void> {
    if (yield* this.publish(rows)) yield* this.remove(rows);
  }
}
