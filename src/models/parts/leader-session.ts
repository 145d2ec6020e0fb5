import type { Host } from '../../simulation/host.ts';
import type { Message } from '../../simulation/request.ts';
import type { Task } from '../../simulation/task.ts';

const PAUSE_MICROS = 15_000;

/** Refusal by a server that does not lead, with a hint to the leader. The request had no effect. */
export interface NotLeading {
  readonly status: 'not-leading';
  readonly leader: string | null;
}

/**
 * Sends requests to the leader of one group. All requests of a session share the known leader, so a hint in one reply
 * redirects the others, too.
 */
export class LeaderSession {
  readonly #host: Host;
  readonly servers: readonly string[];
  #leader: string;

  constructor(host: Host, servers: readonly string[]) {
    this.#host = host;
    this.servers = servers;
    this.#leader = servers[0] ?? '';
  }

  /**
   * Sends a request and returns the leader's reply; undefined if there is none before the deadline. The request may
   * still have been served.
   */
  *ask<R extends { readonly status: string }>(
    message: Message,
    tryMicros: number,
    timeoutMicros: number,
    isWanted: () => boolean = () => true,
  ): Task<Exclude<R, NotLeading> | undefined> {
    const deadline = this.#host.now() + timeoutMicros;
    while (isWanted() && this.#host.now() < deadline) {
      const patience = Math.min(tryMicros, deadline - this.#host.now());
      const server = this.#leader;
      const reply = yield* this.#host.call<R | NotLeading>(server, message, patience);
      if (reply !== undefined && reply.status !== 'not-leading') return reply as Exclude<R, NotLeading>;
      const hint = reply === undefined ? null : (reply as NotLeading).leader;
      this.#leader = hint !== null && hint !== server ? hint : nextAfter(server, this.servers);
      if (hint === null || hint === server) yield* this.#host.sleep(PAUSE_MICROS);
    }
    return undefined;
  }
}

/** A session goes on from the server that failed: a request with time for one try only would else ask the same for ever. */
function nextAfter(server: string, servers: readonly string[]): string {
  return servers[(servers.indexOf(server) + 1) % servers.length] ?? server;
}

/** Parameters of a search for the leader. */
export interface LeaderSearch {
  /** The first server to ask. */
  readonly first: string;
  /** The servers to ask in turn while there is no hint. */
  readonly servers: readonly string[];
  readonly tryMicros: number;
  /** Delay between two servers without a hint. */
  readonly pauseMicros: number;
  readonly deadline: number;
}

/**
 * Sends one request to the leader. Follows hints, and asks the servers in turn if there are none. Undefined after the
 * deadline.
 */
export function* askLeader<R extends { readonly status: string }>(
  host: Host,
  message: Message,
  { first, servers, tryMicros, pauseMicros, deadline }: LeaderSearch,
): Task<{ readonly leader: string; readonly reply: Exclude<R, NotLeading> } | undefined> {
  let server = first;
  while (host.now() < deadline) {
    const reply = yield* host.call<R | NotLeading>(server, message, Math.min(tryMicros, deadline - host.now()));
    if (reply !== undefined && reply.status !== 'not-leading')
      return { leader: server, reply: reply as Exclude<R, NotLeading> };
    const hint = reply === undefined ? null : (reply as NotLeading).leader;
    server = hint !== null && hint !== server ? hint : nextAfter(server, servers);
    if (hint === null) yield* host.sleep(pauseMicros);
  }
  return undefined;
}
