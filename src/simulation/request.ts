import type { Call } from './future.ts';
import type { Network } from './network.ts';
import type { Node } from './node.ts';
import type { Task } from './task.ts';

/** A message between nodes: plain data with a `kind`. */
export interface Message {
  readonly kind: string;
}

/** A received message, to which the receiver can reply. */
export class Request {
  /** The protocol defines its fields by `kind`. */
  readonly message: Message;
  readonly #network: Network;
  readonly #sender: Node;
  readonly #receiver: Node;
  readonly #call: Call | undefined;

  constructor(network: Network, sender: Node, receiver: Node, message: Message, call: Call | undefined) {
    this.message = message;
    this.#network = network;
    this.#sender = sender;
    this.#receiver = receiver;
    this.#call = call;
  }

  get from(): string {
    return this.#sender.name;
  }

  /** Replies to the call. Has no effect on a one-way message. */
  reply(value: unknown): void {
    if (this.#call !== undefined) this.#network.reply(this.#receiver, this.#call, value);
  }

  /** A task that runs another and replies with its result. */
  *replyWith(task: Task<unknown>): Task<void> {
    this.reply(yield* task);
  }
}
