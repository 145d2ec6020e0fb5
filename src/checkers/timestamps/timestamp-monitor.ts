import { HistoryError } from '../../history/history-error.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { sentence } from '../../history/text/sentence.ts';
import { partitionPoint } from '../../support/binary-search.ts';
import type { Findings } from '../core/findings.ts';
import type { Integer } from '../core/operations/integer.ts';
import type { Anomaly } from '../core/verdict.ts';
import { checkFloor, Floors } from './floors.ts';
import { UnknownCommits } from './key-state.ts';
import { parseTimestampLevel, type TimestampLevel } from './level.ts';
import { compareEvents, listEvents, Sweep, type TimestampEvent } from './sweep.ts';
import {
  beginOperation,
  completeOperation,
  type Floor,
  introduceTimestamped,
  type TimestampedOperation,
  TimestampScale,
  Writers,
} from './timestamped.ts';

/**
 * An online version of `checkTimestamps`. The caller pushes operations as they happen, and uses a watermark to declare
 * that no transaction with a lower timestamp will complete. The monitor then reports anomalies up to the watermark. It
 * stores operations that are pending or above the watermark, the newest version of each register, and the elements of
 * each list. It cannot distinguish a stale value from one that was never written; both are reported as
 * `missing-commit`.
 */
export class TimestampMonitor {
  readonly #level: TimestampLevel;
  /** Events in timestamp order. Those from index `#next` onwards are above the watermark and not yet checked. */
  readonly #events: TimestampEvent[] = [];
  #next = 0;
  readonly #writers = new Writers();
  readonly #floors: Floors;
  readonly #open = new Map<number, TimestampedOperation>();
  /** The floor of each operation that is pending or above the watermark. */
  readonly #floorOf = new Map<TimestampedOperation, Floor | undefined>();
  readonly #unknown = new UnknownCommits((operation) => this.#floorOf.get(operation));
  readonly #found: Anomaly[] = [];
  readonly #findings: Pick<Findings, 'add'> = { add: (kind, witness) => void this.#found.push({ kind, ...witness() }) };
  readonly #sweep = new Sweep(this.#writers, this.#unknown, this.#findings);
  readonly #scale = new TimestampScale();
  #position = 0;
  #watermark = -Infinity;

  /** @throws IsolationError for a level that timestamps can't decide */
  constructor(options: { readonly level: string }) {
    this.#level = parseTimestampLevel(options.level);
    this.#floors = new Floors(this.#level.order);
  }

  /** Number of events and values in memory. */
  get size(): number {
    return this.#events.length - this.#next + this.#writers.size + this.#open.size;
  }

  /**
   * Processes the next operation of the history. Ignores operations without a client.
   *
   * @throws HistoryError if a timestamp is not an integer, or not above the watermark
   */
  push(operation: Operation): void {
    const { process, type } = operation;
    const position = this.#position++;
    if (typeof process !== 'number') return;
    if (type === 'invoke') return this.#invoke(beginOperation(position, operation, position, this.#scale), process);
    const pending = this.#open.get(process);
    if (pending === undefined) return;
    this.#open.delete(process);
    completeOperation(pending, operation, position, this.#level);
    if (pending.outcome === 'ok') this.#acknowledge(pending);
    else if (pending.outcome === 'fail') this.#fail(pending);
  }

  /**
   * Checks everything at or below a timestamp.
   *
   * @returns anomalies that were not reported before
   */
  advance(until: Integer): readonly Anomaly[] {
    const watermark = this.#scale.from(until);
    if (watermark > this.#watermark) this.#watermark = watermark;
    const events = this.#events;
    while (this.#next < events.length && events[this.#next]!.at <= watermark) this.#take(events[this.#next++]!);
    // Removing checked events shifts the rest of the array, so wait until more than half can be removed at once.
    if (2 * this.#next > events.length) {
      events.splice(0, this.#next);
      this.#next = 0;
    }
    return this.#found.splice(0);
  }

  #take(event: TimestampEvent): void {
    const { operation, what } = event;
    checkFloor(event, this.#floorOf.get(operation), this.#level.order, this.#findings);
    this.#sweep.take(event);
    if (what === 'read') return;
    this.#sweep.forgetOverwritten(operation);
    this.#floorOf.delete(operation);
  }

  #invoke(operation: TimestampedOperation, process: number): void {
    this.#open.set(process, operation);
    if (this.#level.order !== 'none') this.#floorOf.set(operation, this.#floors.get(operation));
    this.#writers.add(operation);
  }

  #acknowledge(operation: TimestampedOperation): void {
    const events = listEvents(operation, this.#level);
    const late = events.find(({ at }) => at <= this.#watermark);
    if (late !== undefined)
      throw new HistoryError(
        `timestamp ${this.#scale.restore(late.at)} is not above the watermark ${this.#scale.restore(this.#watermark)}`,
        { operation: operation.completedAt },
      );
    this.#reportIfRead('future-commit', operation);
    for (const event of events) this.#schedule(event);
    this.#floors.complete(operation);
  }

  /** Transactions complete nearly in timestamp order, so an insertion moves few events. */
  #schedule(event: TimestampEvent): void {
    const events = this.#events;
    events.splice(
      partitionPoint(this.#next, events.length, (i) => compareEvents(events[i]!, event) < 0),
      0,
      event,
    );
  }

  #fail(operation: TimestampedOperation): void {
    this.#floorOf.delete(operation);
    for (const [f, key, value] of operation.accesses) if (f !== 'r') this.#writers.forget(key, value);
    this.#reportIfRead('aborted-read', operation);
  }

  /** Reports an anomaly if a read at or below the watermark saw the operation while it was pending. */
  #reportIfRead(kind: string, writer: TimestampedOperation): void {
    if (this.#unknown.seen(writer) === undefined) return;
    this.#findings.add(
      kind,
      () =>
        sentence`a write of ${introduceTimestamped(writer)} was read at or below timestamp ${this.#scale.cite(this.#watermark)}`,
    );
  }
}
