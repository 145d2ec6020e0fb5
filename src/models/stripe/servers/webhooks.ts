import { AuditLog, backOffMicros, Component, RelayLog } from 'capcheck/unstable/parts';
import type { Host, Program, Request, Task } from 'capcheck/unstable/simulation';
import { DELIVERY_TRY_MICROS } from './config.ts';
import type { ChargeEvent, Deliver, StripeMessage } from './messages.ts';

const FIRST_BACK_OFF_MICROS = 20_000;
const MAX_BACK_OFF_MICROS = 500_000;

interface EventForwarderContext {
  readonly host: Host<StripeMessage>;
  readonly to: string;
  readonly isDeduplicating: boolean;
}

/** Stores events and forwards them in order until they are acknowledged. Used as the broker, and as the sender of webhooks. */
export class EventForwarder extends Component<EventForwarderContext> implements Program {
  protected readonly queue: DurableQueue<ChargeEvent> = new DurableQueue(this.host, 'events');
  readonly #seen = new Set<string>(this.queue.entries.map(({ event }) => event));
  #misses = 0;

  start(): void {
    const relay = this.queue.run((events) => this.#passOn(events));
    this.host.spawn('pass events on', relay);
  }

  receive(request: Request<Deliver>): void {
    const { events } = request.message;
    this.host.spawn('take events', this.take(events)).onResolved(() => request.reply(true));
  }

  report(): void {
    this.host.observe('backlog', { queue: 'events', pending: this.queue.backlog });
  }

  protected *take(events: readonly ChargeEvent[]): Task<void> {
    const fresh = noteEvents(this.host, this.#seen, events);
    this.host.sometimes('stripe: event redelivered', fresh.length < events.length);
    yield* this.queue.add(...(this.isDeduplicating ? fresh : events));
  }

  *#passOn(events: readonly ChargeEvent[]): Task<boolean> {
    const message: Deliver = { kind: 'deliver', events };
    const isTaken = yield* this.host.call(this.to, message, DELIVERY_TRY_MICROS);
    this.#misses = isTaken === true ? 0 : this.#misses + 1;
    if (isTaken !== true)
      yield* this.host.sleep(backOffMicros(this.host, this.#misses, FIRST_BACK_OFF_MICROS, MAX_BACK_OFF_MICROS));
    return isTaken === true;
  }
}

/** The merchants' webhook endpoint. It applies each event once, and records the event in the history. */
export class MerchantEndpoint implements Program {
  readonly #host: Host<StripeMessage>;
  protected readonly applied: AuditLog<ChargeEvent>;
  readonly #seen: Set<string>;

  constructor(host: Host<StripeMessage>) {
    this.#host = host;
    this.applied = new AuditLog(host, 'event-applied');
    this.#seen = new Set(this.applied.entries.map(({ event }) => event));
  }

  start(): void {
    this.applied.start();
  }

  receive(request: Request<Deliver>): void {
    const { events } = request.message;
    this.#host.spawn('apply events', this.applyOnce(events)).onResolved(() => request.reply(true));
  }

  protected *applyOnce(events: readonly ChargeEvent[]): Task<void> {
    const fresh = noteEvents(this.#host, this.#seen, events);
    this.#host.sometimes('stripe: webhook received again', fresh.length < events.length);
    yield* this.applied.append(fresh);
  }
}

/** Adds events to `seen`, and returns the events that had not been seen before. */
function noteEvents(host: Host, seen: Set<string>, events: readonly ChargeEvent[]): readonly ChargeEvent[] {
  return events.filter(({ event, charge, sequence }) => {
    host.always(
      sequence === 1 || seen.has(`${charge}/${sequence - 1}`),
      'an event arrives after its predecessor',
      () => ({ sequence, seen, charge }),
    );
    const isNew = !seen.has(event);
    seen.add(event);
    return isNew;
  });
}

/**
 * A queue on disk with ordered at-least-once delivery. An item is removed only after the receiver acknowledged it. The
 * cursor is not synced, so some items are delivered again after a power loss.
 */
export class DurableQueue<Item> extends RelayLog<Item> {
  #cursor = this.host.read<number>(`${this.name}-cursor`).at(-1) ?? 0;

  /** Number of unacknowledged items. */
  get backlog(): number {
    return this.entries.length - this.#cursor;
  }

  /** Delivers items in batches, retrying each until it is acknowledged. Never returns. */
  *run(handOn: (items: readonly Item[]) => Task<boolean>): Task<void> {
    this.host.always(this.backlog >= 0, 'delivered items survive a restart', () => ({ backlog: this.backlog }));
    this.#cursor = Math.min(this.#cursor, this.entries.length);
    // Items from before a crash may not be durable yet.
    yield* this.add();
    for (;;) {
      while (this.#cursor >= this.durable) yield* this.progress.wait(Infinity);
      const batch = this.batchFrom(this.#cursor);
      if (!(yield* handOn(batch))) continue;
      this.#cursor += batch.length;
      this.host.append(`${this.name}-cursor`, this.#cursor);
    }
  }
}
