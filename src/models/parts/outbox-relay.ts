import { Condition, type Host, type Task } from 'capcheck/unstable/simulation';
import { Component } from './component.ts';

const BATCH = 64;

/** The outbox table, as the relay uses it. */
interface Outbox<Row> {
  readonly host: Host;
  /** The relay ends once this is false. */
  isCurrent(): boolean;
  rows(): readonly Row[];
  /** Deletes rows. Returns true once that and all earlier changes are committed, and false if that is unknown. */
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

  /** Must be called after a row was added. */
  wake(): void {
    this.#added.notify();
  }

  /** @param retryMicros delay if the outcome of a commit is unknown */
  *run(retryMicros: number): Task<void> {
    while (this.isCurrent()) {
      const rows = this.rows().slice(0, BATCH);
      if (rows.length === 0) yield* this.#added.wait(Infinity);
      // Uncommitted rows must not be sent, so an empty change waits for their commit.
      else if (yield* this.remove([])) yield* this.forward(rows);
      else yield* this.host.sleep(retryMicros);
    }
  }

  protected *forward(rows: readonly Row[]): Task<void> {
    if (yield* this.publish(rows)) yield* this.remove(rows);
  }
}
