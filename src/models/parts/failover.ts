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

/** If half of all round trips are lost, this many fail less than once in ten million times. */
const BROADCASTS = 24;

/**
 * A client's last resort: sends a request to all servers repeatedly, and returns the first answer, however late. Tries in
 * turn can miss the only reachable server if it is slow, loses messages, or is another one each time.
 *
 * @returns undefined after the timeout
 */
export function* askAll<P extends Message, K extends P['kind']>(
  host: Host<P>,
  servers: readonly string[],
  message: MessageOf<P, K>,
  timeoutMicros: number,
  isAnswer: (reply: ReplyTo<P, K>, from: string) => boolean = () => true,
): Task<{ readonly from: string; readonly reply: ReplyTo<P, K> } | undefined> {
  const first = host.future<{ from: string; reply: ReplyTo<P, K> }>();
  for (let round = 0; round < BROADCASTS && !first.isDone; round++) {
    for (const from of servers)
      host.ask<K>(from, message).onResolved((reply) => {
        if (isAnswer(reply, from)) first.resolve({ from, reply });
      });
    yield* host.wait(first, Math.ceil(timeoutMicros / BROADCASTS), `any server to answer ${message.kind}`);
  }
  return first.value;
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
  /** If set, the tries are followed by `askAll` with this timeout. */
  readonly broadcastMicros?: number;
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
    { tryMicros, mayTry, isAnswer = () => true, pauseMicros = 0, broadcastMicros }: Persistence<ReplyTo<P, K>>,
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
    if (broadcastMicros === undefined) return last;
    const answer = yield* askAll(this.#host, this.#servers, message, broadcastMicros, (reply) => {
      last = reply;
      return reply !== undefined && isAnswer(reply);
    });
    if (answer === undefined) return last;
    this.preferred = answer.from;
    return answer.reply;
  }
}
