import type { Host } from '../../simulation/host.ts';
import type { Message } from '../../simulation/request.ts';
import type { Task } from '../../simulation/task.ts';

const PAUSE_MICROS = 15_000;
const MOST_PAUSES = 8;

/** Refusal by a server that does not lead, with a hint to the leader. The request had no effect. */
export interface NotLeading {
  readonly status: 'not-leading';
  readonly leader: string | null;
}

/** The lease under which a leader answered: its group and ballot, and a time that had certainly passed. */
export interface UnderLease {
  readonly group: string;
  readonly ballot: number;
  readonly at: number;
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
    for (let nth = 0; isWanted() && this.#host.now() < deadline; nth++) {
      const patience = Math.min(tryMicros, deadline - this.#host.now());
      const server = this.#leader;
      const reply = yield* this.#host.call<R | NotLeading>(server, message, patience);
      if (reply !== undefined && reply.status !== 'not-leading') return reply as Exclude<R, NotLeading>;
      const hint = reply === undefined ? null : (reply as NotLeading).leader;
      this.#leader = hint !== null && hint !== server ? hint : nextAfter(server, this.servers);
      const pause = PAUSE_MICROS * pausesAfter(nth, this.#leader === hint);
      if (pause > 0) yield* this.#host.sleep(Math.min(pause, deadline - this.#host.now()));
    }
    return undefined;
  }
}

/**
 * The pause after a failed try, counted from 0, as a multiple of the first one. The first hints are followed at once.
 * Later, an election is going on or hints lead in a circle, and it does not help to ask often.
 */
function pausesAfter(nth: number, hasHint: boolean): number {
  if (nth < 2) return hasHint ? 0 : 1;
  return Math.min(2 ** (nth - 1), MOST_PAUSES);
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
  /** First delay between two servers without a hint. */
  readonly pauseMicros: number;
  readonly deadline: number;
  /** Called for each server that did not answer. */
  readonly onSilence?: (server: string) => void;
}

/**
 * Sends one request to the leader. Follows hints, and asks the servers in turn if there are none. Undefined after the
 * deadline.
 */
export function* askLeader<R extends { readonly status: string }>(
  host: Host,
  message: Message,
  { first, servers, tryMicros, pauseMicros, deadline, onSilence }: LeaderSearch,
): Task<{ readonly leader: string; readonly reply: Exclude<R, NotLeading> } | undefined> {
  let server = first;
  for (let nth = 0; host.now() < deadline; nth++) {
    const reply = yield* host.call<R | NotLeading>(server, message, Math.min(tryMicros, deadline - host.now()));
    if (reply !== undefined && reply.status !== 'not-leading')
      return { leader: server, reply: reply as Exclude<R, NotLeading> };
    if (reply === undefined) onSilence?.(server);
    const hint = reply === undefined ? null : (reply as NotLeading).leader;
    server = hint !== null && hint !== server ? hint : nextAfter(server, servers);
    const pause = pauseMicros * pausesAfter(nth, server === hint);
    if (pause > 0) yield* host.sleep(Math.min(pause, deadline - host.now()));
  }
  return undefined;
}
