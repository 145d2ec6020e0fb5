import { DurableLog } from 'capcheck/unstable/parts';
import type { Host, Task, Wait } from 'capcheck/unstable/simulation';

const BATCH = 64;
const TRY_MICROS = 400_000;
const IDLE_WAIT_MICROS = 3_600_000_000;

/** Sends a batch of events to a consumer, along with the event that precedes the batch. */
type Deliver<Event> = (
  consumer: string,
  events: readonly Event[],
  timeoutMicros: number,
  previous: Event | null,
) => Wait<true | undefined>;

/**
 * A gateway's part of the event bus: a durable log that delivers every event to each consumer in order, at least once.
 * Consumer offsets are not synced, so events can be redelivered after a power loss.
 */
export class Bus<Event> {
  readonly #host: Host;
  readonly #log: DurableLog<Event>;
  readonly #topic: string;
  readonly #consumers: readonly string[];
  readonly #deliver: Deliver<Event>;

  constructor(host: Host, topic: string, consumers: readonly string[], deliver: Deliver<Event>) {
    this.#topic = topic;
    this.#consumers = consumers;
    this.#deliver = deliver;
    this.#host = host;
    this.#log = new DurableLog(host, topic);
    host.spawn('settle', this.#log.settle());
    for (const consumer of consumers) host.spawn(`deliver ${topic} to ${consumer}`, this.#deliverTo(consumer));
  }

  /** Returns once the event is durable. */
  *publish(event: Event): Task<void> {
    this.#host.assertNextWriteDurable();
    this.#log.append(event);
    const { length } = this.#log.entries;
    yield* this.#log.settle();
    this.#host.always(this.#log.durable >= length, 'an event is durable before it is acknowledged', () => ({
      durable: this.#log.durable,
      length,
    }));
  }

  /** Reports each consumer's backlog, which is the number of events after its stored offset. */
  report(): void {
    for (const queue of this.#consumers)
      this.#host.observe('backlog', { queue, pending: this.#log.entries.length - this.#storedOffsetOf(queue) });
  }

  #fileOf(consumer: string): string {
    return `offset of ${consumer} in ${this.#topic}`;
  }

  #storedOffsetOf(consumer: string): number {
    return this.#host.read<number>(this.#fileOf(consumer)).at(-1) ?? 0;
  }

  *#deliverTo(consumer: string): Task<void> {
    let offset = this.#storedOffsetOf(consumer);
    this.#host.always(offset <= this.#log.entries.length, 'a delivered event survives a restart', () => ({ offset }));
    for (;;) {
      while (offset >= this.#log.durable) yield* this.#log.progress.wait(IDLE_WAIT_MICROS);
      const events = this.#log.entries.slice(offset, Math.min(this.#log.durable, offset + BATCH));
      this.#host.always(offset + events.length <= this.#log.durable, 'only durable events are delivered', () => ({
        offset,
        eventsLength: events.length,
        durable: this.#log.durable,
      }));
      if ((yield* this.#deliver(consumer, events, TRY_MICROS, this.#log.entries[offset - 1] ?? null)) !== true)
        continue;
      offset += events.length;
      this.#host.append(this.#fileOf(consumer), offset);
    }
  }
}
