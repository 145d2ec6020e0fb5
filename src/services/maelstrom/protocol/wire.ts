import type { Host } from '../../../simulation/host.ts';
import type { Message } from '../../../simulation/request.ts';
import type { Simulation } from '../../../simulation/simulation.ts';
import type { Envelope } from './envelope.ts';

/** The `f` of the observation that has a run's {@link MessageCounts}. */
export const MESSAGE_COUNTS = 'message-counts';

/** Messages sent, whether or not they arrived. */
export interface MessageCounts {
  /** From or to a client. */
  readonly clients: number;
  /** Between nodes, and between nodes and services. */
  readonly servers: number;
}

/** Numbers, counts and sends the Maelstrom messages of one run. */
export class Wire {
  readonly #simulation: Simulation;
  #clients = 0;
  #servers = 0;
  /** Maelstrom stops the nodes after the last operation, so later messages are not counted. */
  #serversUntilLastOperation = 0;

  constructor(simulation: Simulation) {
    this.#simulation = simulation;
  }

  /** Sends a message from `host` to the kernel node named by `dest`. The receiver's `line` includes the message's `id`. */
  send(host: Host<Message>, envelope: Envelope): void {
    const line = `{"id":${this.#clients + this.#servers},${envelope.line.slice(1)}`;
    if (isClientId(envelope.src) || isClientId(envelope.dest)) {
      this.#clients++;
      this.#serversUntilLastOperation = this.#servers;
    } else this.#servers++;
    const numbered: Envelope = { ...envelope, line };
    host.send(envelope.dest, numbered);
  }

  /** Records the counts in the history. Call it once, at the end of the run. */
  report(): void {
    const counts: MessageCounts = { clients: this.#clients, servers: this.#serversUntilLastOperation };
    this.#simulation.recorder.observe('network', MESSAGE_COUNTS, counts);
  }
}

/** In Maelstrom, an id belongs to a client if and only if it starts with `c`. */
export function isClientId(id: string): boolean {
  return id.startsWith('c');
}
