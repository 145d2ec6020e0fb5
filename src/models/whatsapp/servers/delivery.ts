import { Component } from 'capcheck/unstable/parts';
import { Condition, type Host, type Task } from 'capcheck/unstable/simulation';
import { DELIVER_TRY_MICROS, DELIVERY_MISSES, DELIVERY_WINDOW, NOTIFY_EVERY_MICROS, PUSH_GATEWAY } from './config.ts';
import { type DeliverReply, type Item, type Notify, rowIdOf, type WhatsappMessage } from './messages.ts';

/** Delay before checking again whether this server leads. */
const UNSETTLED_MICROS = 50_000;

/** The connection of a user's device. */
interface Attachment {
  readonly server: string;
  readonly session: string;
  readonly connection: number;
}

/** The interface through which `Delivery` accesses a user's queue. */
export interface Inbox {
  rows(): readonly Item[];
  /** Waits until everything in the tables is committed. Returns false if that is unknown. */
  settle(): Task<boolean>;
  acknowledge(item: Item): Task<boolean>;
}

/**
 * Delivers a user's queued items to their session, a few at a time, until the session ends. An item is removed once the
 * device has acknowledged it.
 */
export class Delivery extends Component<{ host: Host<WhatsappMessage>; attachment: Attachment; inbox: Inbox }> {
  readonly #changed = new Condition(this.host, 'an item for the session');
  readonly #inProgress = new Set<string>();
  readonly #flow = new FlowControl(this.host);
  #isOver = false;

  get isOver(): boolean {
    return this.#isOver;
  }

  /** Must be called when the queue may have new items. */
  wake(): void {
    this.#changed.notify();
  }

  codeChange(): void {
    this.#flow.codeChange();
    this.wake();
  }

  stop(): void {
    this.#isOver = true;
    this.#changed.notify();
  }

  *run(): Task<void> {
    while (!this.#isOver) {
      const next = this.#next();
      if (next.length === 0) {
        yield* this.#changed.wait(Infinity);
        continue;
      }

      // Wait until the items are committed. An uncommitted item could be lost, and its sequence number reused for
      // another message.
      if (!(yield* this.inbox.settle())) {
        yield* this.host.sleep(UNSETTLED_MICROS);
        continue;
      }
      if (this.#isOver) return;

      // Send the items. Each stays in the queue until the device acknowledges it.
      for (const item of next) {
        this.#verifyWindow(item);
        this.#inProgress.add(rowIdOf(item));
        this.host.spawn(`deliver ${rowIdOf(item)}`, this.deliver(item));
      }
    }
  }

  /** The next items to deliver, within the limit on items in flight. */
  #next(): readonly Item[] {
    const free = this.#flow.window - this.#inProgress.size;
    if (free <= 0) return [];
    const waiting = this.inbox.rows().filter((item) => !this.#inProgress.has(rowIdOf(item)));
    return waiting.slice(0, free);
  }

  protected *deliver(item: Item): Task<void> {
    const { server, session } = this.attachment;
    const reply = yield* this.host.call(server, { kind: 'deliver', session, item }, DELIVER_TRY_MICROS);
    this.#flow.record(reply === 'acknowledged');
    this.#observeReply(reply);
    if (reply === 'acknowledged') yield* this.inbox.acknowledge(item);
    else if (reply === 'gone' || this.#flow.isSessionDead) this.stop();
    this.#inProgress.delete(rowIdOf(item));
    this.#changed.notify();
  }

  #observeReply(reply: DeliverReply | undefined): void {
    this.host.sometimes('whatsapp: delivery to a session repeated', reply !== 'acknowledged');
    this.host.sometimes('whatsapp: session ended before its device received an item', reply === 'gone');
  }

  #verifyWindow(item: Item): void {
    const hasRoom = this.#inProgress.size < DELIVERY_WINDOW && !this.#inProgress.has(rowIdOf(item));
    this.host.always(hasRoom, 'only a few items are in flight to a device, each once', () => ({
      inProgress: this.#inProgress,
      item,
    }));
  }
}

interface SessionRegistryContext {
  readonly host: Host<WhatsappMessage>;
  readonly inboxOf: (user: string) => Inbox;
  /** Called when a user is no longer connected. */
  readonly left: (user: string) => void;
}

/**
 * Tracks each connected user's session. The registry is kept only in memory: sessions re-register periodically, so a
 * new leader soon learns about them.
 */
export class SessionRegistry extends Component<SessionRegistryContext> {
  readonly #deliveries = new Map<string, Delivery>();

  /** Registers a session. Returns false if the user's device has opened a later connection. */
  attach(user: string, attachment: Attachment): boolean {
    const known = this.#deliveries.get(user);
    if (known !== undefined) {
      const { server, session, connection } = known.attachment;
      if (connection > attachment.connection) return false;
      if (connection === attachment.connection && session === attachment.session) return true;
      this.host.sometimes('whatsapp: session replaced by a later one', true);
      known.stop();
      // Close the old session only if its connection is older. If both sessions have the same connection number, one
      // has already ended, but there is no way to tell which.
      if (connection < attachment.connection) this.host.send(server, { kind: 'close', session });
    }
    this.host.always(known?.isOver !== false, 'a user has one delivery at a time', () => ({ user }));
    const inbox = this.inboxOf(user);
    this.host.sometimes('whatsapp: device connected with items queued', inbox.rows().length > 0);
    const delivery = new Delivery({ host: this.host, attachment, inbox });
    this.#deliveries.set(user, delivery);
    this.host.spawn(`deliver to ${user}`, delivery.run()).onResolved(() => this.#forget(user, delivery));
    return true;
  }

  detach(user: string, session: string): void {
    const known = this.#deliveries.get(user);
    if (known?.attachment.session !== session) return;
    this.host.observe('signed-off', { session: known.attachment.session });
    known.stop();
  }

  /** Must be called when there are new items for a user. */
  wake(user: string): void {
    this.#deliveries.get(user)?.wake();
  }

  attachmentOf(user: string): Attachment | undefined {
    return this.#deliveries.get(user)?.attachment;
  }

  codeChange(): void {
    this.host.sometimes('whatsapp: code swapped while devices were connected', this.#deliveries.size > 0);
    for (const delivery of this.#deliveries.values()) delivery.codeChange();
  }

  close(): void {
    for (const delivery of this.#deliveries.values()) delivery.stop();
    this.#deliveries.clear();
  }

  #forget(user: string, delivery: Delivery): void {
    if (this.#deliveries.get(user) !== delivery) return;
    this.#deliveries.delete(user);
    this.left(user);
  }
}

interface NotifierContext {
  readonly host: Host<WhatsappMessage>;
  /** Whether items are queued for a user who is not connected. */
  readonly isNeeded: (user: string) => boolean;
}

/**
 * Sends push notifications to users who have queued messages, until they connect or their phone turns out to be
 * offline.
 */
export class Notifier extends Component<NotifierContext> {
  /**
   * The users who are being notified. The value is true if `notify` was called again since the last notification was
   * sent.
   */
  readonly #hasNews = new Map<string, boolean>();
  /** The users who are no longer notified, because their phones will connect by themselves. */
  readonly absent: Set<string> = new Set();

  get isBusy(): boolean {
    return this.#hasNews.size > 0;
  }

  notify(user: string): void {
    const isRunning = this.#hasNews.has(user);
    this.#hasNews.set(user, true);
    this.absent.delete(user);
    if (!isRunning) this.host.spawn(`notify ${user}`, this.#run(user));
  }

  *#run(user: string): Task<void> {
    const message: Notify = { kind: 'notify', user };
    do {
      this.host.sometimes('whatsapp: user notified', true);
      this.#hasNews.set(user, false);
      const reply = yield* this.host.call(PUSH_GATEWAY, message, NOTIFY_EVERY_MICROS);
      // Ignore an `absent` reply if `notify` was called in the meantime. The phone may have reconnected and left again
      // since it replied.
      if (reply === 'absent' && this.#hasNews.get(user) === false) this.absent.add(user);
      else if (reply !== undefined) yield* this.host.sleep(NOTIFY_EVERY_MICROS);
    } while (this.isNeeded(user) && !this.absent.has(user));
    this.#hasNews.delete(user);
  }
}

/** Version 1 only counts consecutive deliveries without an answer. */
interface StateV1 {
  readonly misses: number;
}

/** Version 2 adds a window size, which halves with each unanswered delivery and grows with each acknowledgement. */
interface StateV2 extends StateV1 {
  readonly window: number;
}

/**
 * Limits the items in flight to one device. The code has two versions, which are hot-swapped while the device stays
 * connected.
 */
class FlowControl {
  readonly #host: Host;
  #state: StateV1 | StateV2;

  constructor(host: Host) {
    this.#host = host;
    this.#state = stateFor(host.version, 0);
  }

  get window(): number {
    return this.#host.version === 1 ? DELIVERY_WINDOW : (this.#state as StateV2).window;
  }

  get isSessionDead(): boolean {
    return this.#state.misses >= DELIVERY_MISSES;
  }

  record(isAcknowledged: boolean): void {
    const misses = isAcknowledged ? 0 : this.#state.misses + 1;
    const window = isAcknowledged ? Math.min(this.window + 1, DELIVERY_WINDOW) : Math.ceil(this.window / 2);
    this.#state = this.#host.version === 1 ? { misses } : { misses, window };
  }

  /** Converts the state to the running version's format after an upgrade or a rollback. */
  codeChange(): void {
    this.#state = stateFor(this.#host.version, this.#state.misses);
  }
}

function stateFor(version: number, misses: number): StateV1 | StateV2 {
  return version === 1 ? { misses } : { misses, window: DELIVERY_WINDOW };
}
