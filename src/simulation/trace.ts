import type { Datagram, Segment } from './operating-system.ts';
import type { QueuedEvent } from './queued-event.ts';
import type { TaskRunner } from './task.ts';
import type { Timer } from './timer.ts';

/** A message in the trace of a replay. Times are microseconds since the start. */
export interface TracedMessage {
  /**
   * Numbers the messages of a run. Those of one packet have the same whole part. Pages don't embed it, nor `trigger`,
   * `replyTo`, `body` and `label`.
   */
  readonly id?: number;
  /** The id of the last message that the sending handler or task had received. */
  readonly trigger?: number | undefined;
  /** For a reply: the id of its request. */
  readonly replyTo?: number | undefined;
  readonly sentMicros: number;
  readonly from: string;
  readonly to: string;
  readonly kind: string;
  /** The content as plain data, if it is known. */
  readonly body?: unknown;
  /** Keys the random decisions about the message, and so identifies it in similar runs. */
  readonly label?: number;
  /** For a message of a service or a program: its content in readable form, and the source line that sent it. */
  readonly text?: string;
  readonly source?: string;
  /** What the content says that the message is, such as its `type`. */
  readonly name?: string | undefined;
  /** The index of the client invocation that directly or indirectly caused the message, or -1 if there is none. */
  readonly operation: number;
  /** Set if `operation` is a guess, based on what was in progress on the sender at the time. */
  readonly isGuessed?: true;
  /** For an HTTP request: its headers, except credentials and those that only concern the transport. */
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /** The requests whose last bytes are in this message, if the protocol is known. */
  readonly calls?: readonly TracedCall[];
  /** Number of copies that the network made; 0 for a message that was lost at once. */
  readonly copies: number;
  readonly arrivals: TracedArrival[];
  /** The TCP connection of a service's message. Pages don't embed it. */
  readonly connection?: string | undefined;
  /** The content, for a message between the hosts of services. */
  readonly segment?: Segment;
  readonly datagram?: Datagram;
}

/** The arrival of one copy of a message. */
export interface TracedArrival {
  readonly micros: number;
  /** Whether it was lost there, because the node was down or the link was cut. */
  readonly isLost: boolean;
  /** Set if a fault had held or copied this very message. */
  readonly isReleased?: true;
}

/** A statement, a command or an HTTP request, with the tables or keys that it uses. */
export interface TracedCall {
  readonly text: string;
  readonly kind: string;
  readonly reads: readonly string[];
  readonly writes: readonly string[];
  /** The reply as the server sent it. */
  readonly reply?: { readonly text: string; readonly isError?: boolean } | undefined;
}

/** An annotation of a node, made with `Host.annotate`. */
export interface TracedAnnotation {
  readonly micros: number;
  readonly node: string;
  /** Such as `leader`, `clock` or `state`. */
  readonly name: string;
  /** See `TracedMessage.operation`. */
  readonly operation: number;
  /** See `TracedMessage.trigger`. */
  readonly trigger?: number | undefined;
  /** The node's clock minus the true time, in microseconds. */
  readonly clockOffsetMicros: number;
  /** The value at that time, as JSON. */
  readonly value: string;
}

/** What a message means, beyond its kind. */
export interface Payload extends Pick<TracedMessage, 'body' | 'text'> {
  /** Shared by a request and its replies. */
  readonly call?: unknown;
  readonly isReply: boolean;
}

/** A write to a log on a node's disk. */
export interface TracedWrite {
  readonly micros: number;
  readonly node: string;
  readonly log: string;
  /** The appended record or, for a replacement, all records. */
  readonly records: readonly unknown[];
  /** For a replacement: the records that the log had before. */
  readonly replaced?: readonly unknown[];
  /** Set if it was a power loss that left `records` of `replaced`. */
  readonly isPowerLoss?: true;
  /** See `TracedMessage.operation`. */
  readonly operation: number;
  /** See `TracedMessage.trigger`. */
  readonly trigger: number | undefined;
}

/** The links that a fault has cut, each in one direction. */
export interface TracedCut {
  readonly links: readonly (readonly [from: string, to: string])[];
  readonly fromMicros: number;
  /** Absent if they stayed cut. */
  toMicros?: number;
}

/** The trace of a finished run. Plain data. */
export interface TracedRun {
  readonly messages: readonly TracedMessage[];
  readonly annotations: readonly TracedAnnotation[];
  /** What the nodes of a model wrote. Pages don't embed it, nor `cuts` and `triggers`. */
  readonly writes?: readonly TracedWrite[];
  readonly cuts?: readonly TracedCut[] | undefined;
  /** The trigger of each entry of the history, by its index. */
  readonly triggers?: Readonly<Record<number, number | undefined>>;
}

type Content = Pick<TracedMessage, 'segment' | 'datagram'>;

/** How many messages and annotations `abridge` keeps from the start and from the end of a run. */
const KEPT = { first: 10_000, last: 1_000 };

/** The cause of an event that no operation has led to. */
const NOBODY = -1;

/**
 * Records a run's messages and annotations, each with the client operation that caused it. Tracing is slow, so it is
 * only enabled for replays. It doesn't affect the run.
 */
export class Trace {
  readonly messages: TracedMessage[] = [];
  readonly annotations: TracedAnnotation[] = [];
  readonly cuts: TracedCut[] = [];
  readonly #writes: TracedWrite[] = [];
  readonly #triggers: Record<number, number | undefined> = {};
  readonly #added = new WeakSet<QueuedEvent>();
  /** The id of the request of each call. */
  readonly #requests = new Map<unknown, number | undefined>();
  readonly #lastDeliveries = new WeakMap<TaskRunner, number | undefined>();
  #delivery: number | undefined = undefined;
  #sent = 0;
  readonly #byArrival = new Map<QueuedEvent, TracedMessage>();
  readonly #origins = new WeakMap<TaskRunner | Timer, number>();
  /** The index of the invocation that has caused the current event. */
  #origin = NOBODY;
  #runner: TaskRunner | undefined = undefined;

  /** Begins an event, whose cause is unknown at first. */
  beginEvent(): void {
    this.#origin = NOBODY;
    this.#runner = undefined;
    this.#delivery = undefined;
  }

  /**
   * Runs the first step of a new task, which inherits its parent's origin. Afterwards the parent's origin is current
   * again.
   */
  spawn(runner: TaskRunner): void {
    const origin = this.#origin;
    const maker = this.#runner;
    this.#origins.set(runner, origin);
    this.#lastDeliveries.set(runner, this.#delivery);
    this.#runner = runner;
    runner.resume(undefined);
    this.#origin = origin;
    this.#runner = maker;
  }

  /** Makes a resumed task's origin the current one. */
  resume(runner: TaskRunner): void {
    this.#runner = runner;
    this.#origin = this.#origins.get(runner) ?? NOBODY;
    this.#delivery ??= this.#lastDeliveries.get(runner);
    this.#lastDeliveries.set(runner, this.#delivery);
  }

  /** A timer inherits the origin of the event that schedules it. */
  scheduled(timer: Timer): void {
    this.#origins.set(timer, this.#origin);
  }

  fired(timer: Timer): void {
    this.#origin = this.#origins.get(timer) ?? NOBODY;
  }

  /** Makes a new operation the origin of the current task and of everything that it causes. */
  invoked(index: number): void {
    this.#origin = index;
    if (this.#runner !== undefined) this.#origins.set(this.#runner, this.#origin);
  }

  recorded(index: number): void {
    this.#triggers[index] = this.#delivery;
  }

  wrote(write: Omit<TracedWrite, 'operation' | 'trigger'>): void {
    this.#writes.push({ ...write, operation: this.#origin, trigger: this.#delivery });
  }

  sent(sentMicros: number, from: string, to: string, kind: string, copies: number, content?: Content): TracedMessage {
    const [id, trigger, operation] = [this.#sent++, this.#delivery, this.#origin];
    const message = { id, trigger, sentMicros, from, to, kind, operation, copies, arrivals: [], ...content };
    this.messages.push(message);
    return message;
  }

  /** Records the content of a message that is not a packet. */
  carries(message: TracedMessage, { call, isReply, ...content }: Payload, label: number): void {
    Object.assign(message, content, { label, replyTo: isReply ? this.#requests.get(call) : undefined });
    if (call !== undefined && !isReply) this.#requests.set(call, message.id);
  }

  /** Links a delivery event to the traced message that it delivers. */
  follow(arrival: QueuedEvent, message: TracedMessage): void {
    this.#byArrival.set(arrival, message);
  }

  /** Like `follow`, for a copy that a fault makes or releases after the message was sent. */
  addCopy(arrival: QueuedEvent, message: TracedMessage): void {
    this.#added.add(arrival);
    Object.assign(message, { copies: message.copies + 1 });
    this.follow(arrival, message);
  }

  arrived(micros: number, arrival: QueuedEvent, isLost: boolean): void {
    const message = this.#byArrival.get(arrival);
    this.#byArrival.delete(arrival);
    if (message === undefined) return;
    message.arrivals.push(this.#added.has(arrival) ? { micros, isLost, isReleased: true } : { micros, isLost });
    this.#origin = message.operation;
    this.#delivery = message.id;
  }

  /** Replaces the kind of each message of a model by its name, if it has one. */
  nameMessages(nameOf: (kind: string, body: unknown) => string | undefined): void {
    for (const message of this.messages)
      Object.assign(message, { kind: nameOf(message.kind, message.body) ?? message.kind });
  }

  /** Moves all messages back in time by a duration, and all annotations to time 0. */
  advance(micros: number): void {
    for (const message of this.messages) {
      const arrivals = message.arrivals.map((arrival) => ({ ...arrival, micros: arrival.micros - micros }));
      Object.assign(message, { sentMicros: message.sentMicros - micros, arrivals });
    }
    for (const annotation of this.annotations) Object.assign(annotation, { micros: 0 });
  }

  /** Drops the middle of the trace, which in a livelock repeats itself up to a million times. */
  abridge(): void {
    // Messages that are still in flight would be shown as lost.
    let kept = 0;
    for (const message of this.messages)
      if (message.arrivals.length === message.copies) this.messages[kept++] = message;
    this.messages.length = kept;
    for (const list of [this.messages, this.annotations, this.#writes])
      list.splice(KEPT.first, list.length - KEPT.first - KEPT.last);
  }

  result(): TracedRun {
    const { messages, annotations, cuts } = this;
    return { messages, annotations, cuts, writes: this.#writes, triggers: this.#triggers };
  }

  annotate(micros: number, node: string, name: string, clockOffsetMicros: number, value: object): void {
    const [operation, trigger] = [this.#origin, this.#delivery];
    this.annotations.push({ micros, node, name, clockOffsetMicros, value: JSON.stringify(value), operation, trigger });
  }
}

/** Watches what the nodes of a run do, to compare two versions of their code. It must not influence the run. */
export interface ActionObserver {
  /** Called before each event. `node` is undefined for an event of the nemesis. */
  beginEvent(micros: number, node: string | undefined): void;
  /**
   * Called from within each send, write, sync, sleep, annotation and history entry, so the stack shows its origin.
   *
   * @param node undefined for the node of the current event
   * @param text a phrase that follows the node's name, such as `sends append to n2`
   * @param value plain data, such as the message
   */
  act(micros: number, node: string | undefined, text: string, value?: unknown): void;
  /** Called when a method runs that a variant replaces, such as `Replica.merge`. */
  runOverride?(name: string): void;
}
