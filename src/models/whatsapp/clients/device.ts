import { Component } from 'capcheck/unstable/parts';
import {
  type Client,
  type Completion,
  type PlannedOperation,
  type Request,
  type Task,
  timeoutOf,
} from 'capcheck/unstable/simulation';
import { SEND_TIMEOUT_MICROS } from '../servers/config.ts';
import { conversationOf, reportQueue, type Show, type Submission, type Wake } from '../servers/messages.ts';
import { Link, type LinkContext, Outbox } from './link.ts';
import { Screen, Ticks } from './screen.ts';

/** The messages of one send operation: a single one, or an album. */
export interface SendValue {
  readonly from: string;
  readonly to: string;
  /** A unique name for each message. */
  readonly tags: readonly string[];
  /** The text of all these messages. By default, each has its tag as its text. */
  readonly text?: string;
}

interface OpenValue {
  readonly with: string;
  /** How long the user waits for a new message before opening the conversation anyway. */
  readonly awaitMicros?: number;
  /** Time for which the conversation is open. */
  readonly micros?: number;
}

interface DeviceContext extends LinkContext {
  /** Client timeout of most operations during faults. */
  readonly impatientTimeoutMicros: number;
}

/** A phone with the app, and the actions of its user. */
export class Device extends Component<DeviceContext> implements Client {
  readonly #link = new Link(this);
  readonly #outbox = new Outbox({ host: this.host, link: this.#link });
  readonly #screen = new Screen(this.host);
  readonly #ticks = new Ticks(this.host);
  #written = 0;
  /** The phone is in power-saving mode until this time, and ignores push notifications. */
  #dozesUntil = 0;

  start(): void {
    this.#link.start();
    this.#outbox.start();
  }

  receive(request: Request<Show | Wake>): void {
    const { kind, message } = request;
    if (kind === 'wake') return this.#wake(request);
    if (!this.#link.isRadioOn) return;
    const { connection, item } = message;
    if (connection !== this.#link.connection) return request.reply(false);
    this.host.always(item.to === this.host.name, 'a device receives only its own items', () => ({ to: item.to }));
    this.#link.used();
    if (item.type === 'receipt') {
      for (const id of item.ids) this.#ticks.set(id, item.state);
      return request.reply(true);
    }
    this.#screen.take(item).onResolved(() => request.reply(true));
  }

  #wake(request: Request<Wake>): void {
    if (!this.#link.isRadioOn) {
      this.#link.missWake();
      request.reply('absent');
    } else if (this.host.now() >= this.#dozesUntil) {
      this.#link.wake();
      request.reply('awake');
    }
  }

  report(): void {
    reportQueue(this.host, 'of unsent items', this.#outbox.waiting);
    reportQueue(this.host, 'of messages that wait for an earlier one', this.#screen.heldBack);
  }

  *perform(operation: PlannedOperation): Task<Completion> {
    const { f, value } = operation;
    switch (f) {
      case 'send': {
        const timeoutMicros = timeoutOf(operation, SEND_TIMEOUT_MICROS, this.impatientTimeoutMicros);
        return yield* this.#send(value as SendValue, timeoutMicros);
      }
      case 'open':
        return yield* this.#open(value as OpenValue);
      case 'offline': {
        const { micros } = value as { readonly micros: number };
        this.host.spawn('offline', this.#link.switchOff(micros));
        return { type: 'ok', value };
      }
      case 'sleep':
        this.#dozesUntil = this.host.now() + ((value as { readonly dozeMicros?: number }).dozeMicros ?? 0);
        this.#outbox.sleep();
        return { type: 'ok', value };
      case 'garble': {
        const { isHello } = value as { readonly isHello: boolean };
        return { type: 'ok', value: { ...(value as object), session: this.#link.garble(isHello) } };
      }
      case 'look':
        return { type: 'ok', value: { ...(value as object), shown: this.#screen.shown } };
      default:
        throw new RangeError(`unknown operation "${f}"`);
    }
  }

  /** Ids must be unique among all devices, since recipients drop a message with a known id. */
  protected nextMessageId(): string {
    return `${this.host.name}.${++this.#written}`;
  }

  /** Sends messages, and completes when the last message gets its first tick. Fails if no message left the device. */
  *#send(value: SendValue, timeoutMicros: number): Task<Completion> {
    const { from, to, tags } = value;
    const conversation = conversationOf(from, to);
    const outgoing = tags.map((tag) => {
      const id = this.nextMessageId();
      this.#ticks.expect(id, tag);
      const item: Submission = { type: 'message', id, from, to, conversation, text: value.text ?? tag, tag };
      const entry = this.#outbox.add(item);
      entry.accepted.onResolved(() => this.#ticks.set(id, 'sent'));
      return { id, entry };
    });
    const sent = { ...value, ids: outgoing.map(({ id }) => id) };
    const deadline = this.host.now() + timeoutMicros;
    for (const { entry } of outgoing)
      yield* this.host.wait(entry.accepted, Math.max(0, deadline - this.host.now()), 'a server to take the message');
    const entries = outgoing.map(({ entry }) => entry);
    if (entries.every(({ accepted }) => accepted.isDone)) return { type: 'ok', value: sent };
    const isUntouched = entries.every(({ isTried }) => !isTried);
    if (isUntouched) this.#outbox.withdraw(entries);
    this.host.sometimes('whatsapp: message withdrawn before it left the device', isUntouched);
    if (!isUntouched) return { type: 'info', value: sent, error: 'not acknowledged' };
    // If the device was connected, an earlier message blocked the outbox. Otherwise no server was contacted, so mark
    // the operation as `unasked`.
    const extra = this.#link.server === undefined ? { unasked: true } : {};
    return { type: 'fail', value: sent, error: 'never left the device', extra };
  }

  /**
   * Opens a conversation, and reads its unread messages and any that arrive while it is open. If the latest message is
   * unread, opens that message's conversation instead of the planned one.
   */
  *#open(value: OpenValue): Task<Completion> {
    this.#link.used();
    if (value.awaitMicros !== undefined) yield* this.#screen.changed.wait(value.awaitMicros);
    const other = this.#screen.latestSender ?? value.with;
    const until = this.host.now() + (value.micros ?? 0);
    const tags = this.#read(other);
    while (this.host.now() < until) {
      yield* this.#screen.changed.wait(until - this.host.now());
      tags.push(...this.#read(other));
    }
    return { type: 'ok', value: { ...value, with: other, tags } };
  }

  /** Reads the unread messages from a user, and sends read receipts. */
  #read(other: string): string[] {
    const user = this.host.name;
    const isPartHeldBack = this.#screen.heldBack.some(({ from }) => from === other);
    this.host.sometimes('whatsapp: chat read while a message in it is held back', isPartHeldBack);
    const unread = this.#screen.read(conversationOf(user, other));
    const ids = unread.map(({ id }) => id);
    if (ids.length > 0) this.#outbox.add({ type: 'receipt', state: 'read', from: user, to: other, ids });
    return unread.map(({ tag }) => tag);
  }
}
