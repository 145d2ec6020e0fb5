import {
  accessesOf,
  introduce,
  type TimestampedOperation,
  TimestampScale,
  type WriterIndex,
} from '../external-consistency/timestamped.ts';
import { identityOf } from '../../history/canonical.ts';
import { sentence } from '../../text/sentence.ts';
import type { Integer } from '../integer.ts';
import {
  compareEvents,
  eventsOf,
  type Floor,
  Floors,
  NO_FLOOR,
  parseTimestampLevel,
  type TimestampEvent,
  type TimestampLevel,
  TimestampSweep,
} from './timestamp-sweep.ts';
import type { Anomaly } from '../verdict.ts';
import { HistoryError } from '../../history/history-error.ts';
import type { Operation } from '../../history/operation.generated.ts';

type Mutable<Type> = { -readonly [Field in keyof Type]: Type[Field] };
type Pending = Mutable<TimestampedOperation>;

/**
 * An online version of `checkTimestamps`. The caller pushes operations as they happen, and uses a watermark to declare
 * that no transaction with a lower timestamp will complete. The monitor then reports anomalies up to the watermark. It
 * stores operations that are pending or above the watermark, the newest version of each register, and the elements of
 * each list. It cannot distinguish a stale value from one that was never written; both are reported as
 * `missing-commit`.
 */
export class TimestampMonitor {
  readonly #level: TimestampLevel;
  readonly #events = new EventHeap();
  readonly #writers = new RecentWriters();
  readonly #floors: Floors;
  readonly #sweep: TimestampSweep;
  readonly #open = new Map<number, Pending>();
  /** The newest commit that each pending or scheduled operation must follow. */
  readonly #floorOf = new Map<TimestampedOperation, Floor>();
  #found: Anomaly[] = [];
  readonly #scale = new TimestampScale();
  #position = 0;
  #watermark = -Infinity;

  /** @throws IsolationError for a level that timestamps can't decide */
  constructor(options: { readonly level: string }) {
    this.#level = parseTimestampLevel(options.level);
    this.#floors = new Floors(this.#level.order);
    const findings = { add: (kind: string, witness: () => Omit<Anomaly, 'kind'>) => this.#report(kind, witness) };
    const floorOf = (operation: TimestampedOperation): Floor => this.#floorOf.get(operation) ?? NO_FLOOR;
    this.#sweep = new TimestampSweep(this.#level, this.#writers, floorOf, findings);
  }

  /** Number of events and values in memory. */
  get size(): number {
    return this.#events.size + this.#writers.size + this.#open.size;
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
    if (type === 'invoke') return this.#invoke(operation, process, position);
    const pending = this.#open.get(process);
    if (pending === undefined) return;
    this.#open.delete(process);
    pending.completion = operation;
    if (type === 'ok') this.#acknowledge(pending, operation, position);
    else if (type === 'fail') this.#fail(pending);
  }

  /**
   * Checks everything at or below a timestamp.
   *
   * @returns anomalies that were not reported before
   */
  advance(until: Integer): readonly Anomaly[] {
    const watermark = this.#scale.from(until);
    if (watermark > this.#watermark) this.#watermark = watermark;
    for (let event = this.#events.popUntil(watermark); event !== undefined; event = this.#events.popUntil(watermark)) {
      this.#sweep.take(event);
      const { operation, what } = event;
      if (what === 'read' && operation.kind === 'read-write') continue;
      this.#sweep.forgetOld(operation, (key, value) => this.#writers.forget(key, value));
      this.#floorOf.delete(operation);
    }
    const found = this.#found;
    this.#found = [];
    return found;
  }

  #invoke(invoke: Operation, process: number, position: number): void {
    const pending: Pending = {
      number: position,
      invoke,
      completion: undefined,
      outcome: 'info',
      invokedAt: position,
      completedAt: Infinity,
      kind: 'read-write',
      scale: this.#scale,
      timestamp: NaN,
      start: NaN,
      accesses: accessesOf(invoke.f, invoke.value),
    };
    this.#open.set(process, pending);
    if (this.#level.order !== 'none') this.#floorOf.set(pending, this.#floors.now(process));
    this.#writers.add(pending);
  }

  #acknowledge(pending: Pending, completion: Operation, position: number): void {
    const commit = this.#scale.of(completion, 'commitTimestamp', position);
    const read = Number.isNaN(commit) ? this.#scale.of(completion, 'readTimestamp', position) : NaN;
    const timestamp = Number.isNaN(commit) ? read : commit;
    if (Number.isNaN(timestamp)) return;
    pending.outcome = 'ok';
    pending.completedAt = position;
    pending.kind = Number.isNaN(read) ? 'read-write' : 'strong-read';
    pending.timestamp = timestamp;
    pending.start = this.#scale.of(completion, 'startTimestamp', position);
    pending.accesses = accessesOf(completion.f, completion.value);
    const events = eventsOf(pending, this.#level);
    const late = events.find(({ at }) => at <= this.#watermark);
    if (late !== undefined)
      throw new HistoryError(
        `timestamp ${this.#scale.restore(late.at)} is not above the watermark ${this.#scale.restore(this.#watermark)}`,
        {
          operation: position,
        },
      );
    if (this.#sweep.unknown.seen(pending) !== undefined) this.#reportEarlyRead('future-commit', pending);
    for (const event of events) this.#events.push(event);
    this.#floors.complete(pending);
  }

  #fail(pending: Pending): void {
    pending.outcome = 'fail';
    this.#floorOf.delete(pending);
    for (const [f, key, value] of pending.accesses) if (f !== 'r') this.#writers.forget(key, value);
    if (this.#sweep.unknown.seen(pending) !== undefined) this.#reportEarlyRead('aborted-read', pending);
  }

  #reportEarlyRead(kind: string, writer: Pending): void {
    this.#report(
      kind,
      () =>
        sentence`a write of ${introduce(writer)} was read at or below timestamp ${this.#scale.cite(this.#watermark)}`,
    );
  }

  #report(kind: string, witness: () => Omit<Anomaly, 'kind'>): void {
    this.#found.push({ kind, ...witness() });
  }
}

/** A binary heap of events, ordered by timestamp. */
class EventHeap {
  readonly #events: TimestampEvent[] = [];

  get size(): number {
    return this.#events.length;
  }

  push(event: TimestampEvent): void {
    const events = this.#events;
    let at = events.push(event) - 1;
    while (at > 0) {
      const parent = (at - 1) >> 1;
      if (compareEvents(events[parent]!, event) <= 0) break;
      events[at] = events[parent]!;
      at = parent;
    }
    events[at] = event;
  }

  /** Removes and returns the earliest event, unless it is after `watermark`. */
  popUntil(watermark: number): TimestampEvent | undefined {
    const [first] = this.#events;
    if (first === undefined || first.at > watermark) return undefined;
    const last = this.#events.pop()!;
    if (this.#events.length > 0) this.#sink(last);
    return first;
  }

  #sink(event: TimestampEvent): void {
    const events = this.#events;
    let at = 0;
    for (;;) {
      let child = 2 * at + 1;
      if (child >= events.length) break;
      if (child + 1 < events.length && compareEvents(events[child + 1]!, events[child]!) < 0) child++;
      if (compareEvents(event, events[child]!) <= 0) break;
      events[at] = events[child]!;
      at = child;
    }
    events[at] = event;
  }
}

/**
 * Finds the writer of a value. Forgets writers of overwritten values, so its size depends only on pending operations
 * and the newest version of each key.
 */
class RecentWriters implements WriterIndex {
  readonly forgets = true;
  size = 0;
  readonly #byKey = new Map<unknown, Map<unknown, TimestampedOperation>>();

  find(key: unknown, value: unknown): TimestampedOperation | undefined {
    return this.#byKey.get(identityOf(key))?.get(identityOf(value));
  }

  add(operation: TimestampedOperation): void {
    for (const [f, key, value] of operation.accesses) {
      if (f === 'r') continue;
      const identity = identityOf(key);
      let byValue = this.#byKey.get(identity);
      if (byValue === undefined) this.#byKey.set(identity, (byValue = new Map()));
      const before = byValue.size;
      byValue.set(identityOf(value), operation);
      this.size += byValue.size - before;
    }
  }

  forget(key: unknown, value: unknown): void {
    if (this.#byKey.get(identityOf(key))?.delete(identityOf(value)) === true) this.size--;
  }
}
