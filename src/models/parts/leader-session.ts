import type { Host, Message, MessageOf, ReplyTo, Task } from 'capcheck/unstable/simulation';

const PAUSE_MICROS = 15_000;
const MAX_PAUSES = 8;

/** Refusal by a server that does not lead, with a hint to the leader. The request had no effect. */
export interface NotLeading {
  readonly status: 'not-leading';
  readonly leader: string | null;
}

/** The replies among `R` that come from a leader. */
export type Served<R> = Exclude<R, NotLeading>;

/** Whether a reply is a refusal by a server that does not lead. */
export function isNotLeading(reply: unknown): reply is NotLeading {
  return typeof reply === 'object' && reply !== null && 'status' in reply && reply.status === 'not-leading';
}

/** Whether a reply has arrived, and comes from a leader. */
export function isServed<R>(reply: R | undefined): reply is Served<R> {
  return reply !== undefined && !isNotLeading(reply);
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
export class LeaderSession<in P extends Message> {
  readonly #host: Host<P>;
  readonly servers: readonly string[];
  readonly #guess: { leader: string };

  constructor(host: Host<P>, servers: readonly string[]) {
    this.#host = host;
    this.servers = servers;
    this.#guess = { leader: servers[0] ?? '' };
  }

  /**
   * Sends a request and returns the leader's reply; undefined if there is none before the deadline. The request may
   * still have been served.
   */
  *ask<K extends P['kind']>(
    message: MessageOf<P, K>,
    tryMicros: number,
    timeoutMicros: number,
    isWanted: () => boolean = () => true,
  ): Task<Served<ReplyTo<P, K>> | undefined> {
    const deadline = this.#host.now() + timeoutMicros;
    const search = { servers: this.servers, tryMicros, pauseMicros: PAUSE_MICROS, deadline };
    return (yield* findLeader<P, K>(this.#host, message, this.#guess, search, isWanted))?.reply;
  }
}

/**
 * The pause after a failed try, counted from 0, as a multiple of the first one. The first hints are followed at once.
 * Further failures mean that an election is in progress or the hints form a cycle, so frequent retries don't help.
 */
function pausesAfter(i: number, hasHint: boolean): number {
  if (i < 2) return hasHint ? 0 : 1;
  return Math.min(2 ** (i - 1), MAX_PAUSES);
}

/** Advances past the failed server, or single-attempt requests would always hit it. */
function nextAfter(server: string, servers: readonly string[]): string {
  return servers[(servers.indexOf(server) + 1) % servers.length] ?? server;
}

/** Parameters of a search for the leader. */
export interface LeaderSearch {
  /** The first server to try. */
  readonly first: string;
  /** The servers to try in turn while there is no hint. */
  readonly servers: readonly string[];
  readonly tryMicros: number;
  /** First delay between two servers without a hint. */
  readonly pauseMicros: number;
  readonly deadline: number;
  /** Called for each server that did not answer. */
  readonly onSilence?: (server: string) => void;
}

/**
 * Sends one request to the leader. Follows hints, and tries the servers in turn if there are none. Undefined after the
 * deadline.
 */
export function askLeader<P extends Message, K extends P['kind']>(
  host: Host<P>,
  message: MessageOf<P, K>,
  search: LeaderSearch,
): Task<LeaderAnswer<ReplyTo<P, K>> | undefined> {
  return findLeader<P, K>(host, message, { leader: search.first }, search, () => true);
}

type LeaderAnswer<R> = { readonly leader: string; readonly reply: Served<R> };

/** @param guess the next server to try; concurrent searches may share it */
function* findLeader<P extends Message, K extends P['kind']>(
  host: Host<P>,
  message: MessageOf<P, K>,
  guess: { leader: string },
  { servers, tryMicros, pauseMicros, deadline, onSilence }: Omit<LeaderSearch, 'first'>,
  isWanted: () => boolean,
): Task<LeaderAnswer<ReplyTo<P, K>> | undefined> {
  for (let i = 0; isWanted() && host.now() < deadline; i++) {
    const server = guess.leader;
    const reply = yield* host.call(server, message, Math.min(tryMicros, deadline - host.now()));
    if (isServed(reply)) return { leader: server, reply };
    if (reply === undefined) onSilence?.(server);
    const hint = isNotLeading(reply) ? reply.leader : null;
    guess.leader = hint !== null && hint !== server ? hint : nextAfter(server, servers);
    const pause = pauseMicros * pausesAfter(i, guess.leader === hint);
    if (pause > 0) yield* host.sleep(Math.min(pause, deadline - host.now()));
  }
  return undefined;
}
