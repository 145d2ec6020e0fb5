import { Condition, type Future, type Host } from 'capcheck/unstable/simulation';
import type { ChatMessage } from '../servers/messages.ts';

interface HeldBack {
  readonly message: ChatMessage;
  /** Resolved once the message is displayed. */
  readonly shown: Future<true>;
}

/** One sender's messages in a conversation. */
interface Thread {
  last: number;
  /** The id of each received message, by sequence number. */
  readonly ids: Map<number, string>;
  readonly heldBack: Map<number, HeldBack>;
}

/** The messages on the user's screen. Each is displayed once, and those of one sender in order. */
export class Screen {
  /** Notified when a message is displayed. */
  readonly changed: Condition;
  readonly #host: Host;
  protected readonly ids: Set<string> = new Set();
  readonly #threads = new Map<string, Thread>();
  readonly #unread = new Map<string, ChatMessage[]>();
  #latestUnread: ChatMessage | undefined = undefined;
  #shown = 0;

  constructor(host: Host) {
    this.changed = new Condition(host, 'a message on the screen');
    this.#host = host;
  }

  /** Number of displayed messages. */
  get shown(): number {
    return this.#shown;
  }

  /** Messages that wait for an earlier one of the same sender. */
  get heldBack(): readonly ChatMessage[] {
    return [...this.#threads.values()].flatMap(({ heldBack }) => [...heldBack.values()].map(({ message }) => message));
  }

  /**
   * Receives a message. The returned future resolves when the message is displayed, or immediately if it was already
   * displayed.
   */
  take(message: ChatMessage): Future<true> {
    const thread = this.#threadOf(message);
    const { sequence, id } = message;
    const isSame = (thread.ids.get(sequence) ?? id) === id;
    this.#host.always(isSame, 'a sequence number belongs to one message', () => message);
    thread.ids.set(sequence, id);
    const known = thread.heldBack.get(sequence)?.shown;
    if (known !== undefined) return known;
    const shown = this.#host.future<true>();
    this.#host.sometimes('whatsapp: device received a duplicate message', sequence <= thread.last);
    if (sequence <= thread.last) shown.resolve(true);
    else thread.heldBack.set(sequence, { message, shown });
    this.#host.sometimes('whatsapp: message held back for an earlier one', sequence > thread.last + 1);
    this.#showNext(thread);
    return shown;
  }

  /** The sender of the most recent message, or undefined if that message has been read. */
  get latestSender(): string | undefined {
    return this.#latestUnread?.from;
  }

  /** Returns a conversation's unread messages and marks them as read. */
  read(conversation: string): readonly ChatMessage[] {
    const unread = this.#unread.get(conversation) ?? [];
    this.#unread.delete(conversation);
    if (this.#latestUnread?.conversation === conversation) this.#latestUnread = undefined;
    return unread;
  }

  #showNext(thread: Thread): void {
    for (;;) {
      const next = thread.heldBack.get(thread.last + 1);
      if (next === undefined) return;
      thread.heldBack.delete(++thread.last);
      this.show(next.message);
      next.shown.resolve(true);
    }
  }

  protected show(message: ChatMessage): void {
    const { id, from, conversation, text, tag } = message;
    const isKnown = this.ids.has(id);
    this.#host.sometimes('whatsapp: a message that was already shown was stored twice', isKnown);
    if (isKnown) return;
    this.ids.add(id);
    this.#shown++;
    this.#unread.set(conversation, [...(this.#unread.get(conversation) ?? []), message]);
    this.#latestUnread = message;
    this.#host.observe('displayed', { user: this.#host.name, from, conversation, text, tag, id });
    this.changed.notify();
  }

  #threadOf({ conversation, from }: ChatMessage): Thread {
    const name = `${conversation}/${from}`;
    let thread = this.#threads.get(name);
    if (thread === undefined) this.#threads.set(name, (thread = { last: 0, ids: new Map(), heldBack: new Map() }));
    return thread;
  }
}

const RANK = { sent: 1, delivered: 2, read: 3 } as const;
type Tick = keyof typeof RANK;

/**
 * Tracks the ticks on a user's sent messages: one for sent, two for delivered, and two blue ticks for read. Ticks only
 * move forward.
 */
export class Ticks {
  readonly #host: Host;
  readonly #tags = new Map<string, string>();
  readonly #ranks = new Map<string, number>();

  constructor(host: Host) {
    this.#host = host;
  }

  /** Registers a message before it is sent. */
  expect(id: string, tag: string): void {
    this.#tags.set(id, tag);
  }

  set(id: string, tick: Tick): void {
    const tag = this.#tags.get(id);
    this.#host.always(tag !== undefined, 'a device gets receipts only for its own messages', () => ({ id }));
    if (tag === undefined || RANK[tick] <= (this.#ranks.get(id) ?? 0)) return;
    this.#ranks.set(id, RANK[tick]);
    this.#host.observe('tick', { user: this.#host.name, tag, id, tick });
  }
}
