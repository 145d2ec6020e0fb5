import type { Host, Message, MessageOf, ReplyTo, Task } from 'capcheck/unstable/simulation';

/** The number of first tries that alternate between the preferred server and others. */
const ALTERNATING = 4;

/**
 * An endless sequence of servers for a client to try. The first attempts keep returning to the preferred server,
 * because only a message may have been lost. Later ones cycle through all servers, because it may be down for a long
 * time.
 */
export function* serversToTry(preferred: string, servers: readonly string[]): Generator<string, never> {
  const inOrder = [preferred, ...servers.filter((server) => server !== preferred)];
  for (let i = 0; ; i++) {
    const turn = i < ALTERNATING ? (i % 2 === 0 ? 0 : 1 + (i >> 1)) : i - 1;
    yield inOrder[turn % inOrder.length] ?? preferred;
  }
}

/** Options for one request. */
interface Persistence<R> {
  readonly tryMicros: number;
  /** Whether to make another try, counted from 0. */
  mayTry(i: number): boolean;
  /** Whether a reply ends the search. Default: every reply does. */
  isAnswer?(reply: R): boolean;
  /** Delay after any other reply. */
  readonly pauseMicros?: number;
  /**
   * The number of further tries that go to all servers at once. Turns can miss every live server if there are many, or
   * if they fail one after another. Default: 0.
   */
  readonly broadcasts?: number;
}

/** Sends a client's requests to one of several equal servers: the one that answered last, or others if it is silent. */
export class Failover<in P extends Message> {
  preferred: string;
  readonly #host: Host<P>;
  readonly #servers: readonly string[];

  /** @param servers all servers, starting with the client's local one */
  constructor(host: Host<P>, servers: readonly string[]) {
    this.#host = host;
    this.#servers = servers;
    this.preferred = servers[0] ?? host.name;
  }

  /** The servers to try for one request. */
  serversToTry(): Generator<string, never> {
    return serversToTry(this.preferred, this.#servers);
  }

  /** Returns the answer; without one, the last reply, or undefined if there was none. */
  *ask<K extends P['kind']>(
    message: MessageOf<P, K>,
    { tryMicros, mayTry, isAnswer = () => true, pauseMicros = 0, broadcasts = 0 }: Persistence<ReplyTo<P, K>>,
  ): Task<ReplyTo<P, K> | undefined> {
    const servers = this.serversToTry();
    let last: ReplyTo<P, K> | undefined;
    for (let i = 0; mayTry(i); i++) {
      const server = servers.next().value;
      const reply = yield* this.#host.call(server, message, tryMicros);
      if (reply === undefined) continue;
      last = reply;
      if (isAnswer(reply)) {
        this.preferred = server;
        return reply;
      }
      yield* this.#host.sleep(pauseMicros);
    }
    const isUseful = (reply: ReplyTo<P, K>): boolean => reply !== undefined && isAnswer(reply);
    for (let i = 0; i < broadcasts; i++) {
      const { accepted, rejected } = yield* this.#host.quorum(this.#servers, message, 1, tryMicros, isUseful);
      for (const { reply } of rejected) last = reply;
      if (accepted[0] === undefined) continue;
      this.preferred = accepted[0].from;
      return accepted[0].reply;
    }
    return last;
  }
}
