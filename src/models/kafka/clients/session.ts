import { Component, type Connection, Connector } from 'capcheck/unstable/parts';
import {
  type Host,
  type MessageOf,
  timeoutOf,
  type PlannedOperation,
  type ReplyTo,
  type Task,
} from 'capcheck/unstable/simulation';
import type { Config } from '../servers/config.ts';
import type { ClientMessage, Redirect, Refused, Unsure } from '../servers/messages.ts';

const PAUSE_MICROS = 40_000;
/**
 * A client that keeps being refused asks another broker now and then (like metadata.max.age.ms). The refusals may come
 * from a leader that has not heard of its replacement.
 */
const REFRESH_AFTER_ATTEMPTS = 16;

/** Any reply of a broker. */
type AnyReply = { readonly status: 'ok' } | Refused | Unsure | Redirect;

/**
 * The result of a request after all retries. `isRefusedNow` means that the last attempt was refused permanently, but an
 * earlier attempt may have taken effect.
 */
export type Answer<R> =
  Extract<R, { readonly status: 'ok' }> | Refused | (Unsure & { readonly isRefusedNow?: boolean });

const CUT_OFF: Unsure = { status: 'unsure', why: 'the broker crashed' };

export interface SessionContext {
  readonly host: Host<ClientMessage>;
  readonly config: Config;
  readonly servers: readonly string[];
  /** The client's local server, which is tried first. */
  readonly home: string;
}

/** A client's connections to the brokers: finds leaders, numbers requests, and retries until the deadline. */
export class Session extends Component<SessionContext> {
  readonly #homeFirst = [this.home, ...this.servers.filter((server) => server !== this.home)];
  readonly #leaders = new Map<string, string>();
  readonly #connector = new Connector();
  /** The server for requests without a known leader. */
  #bootstrap = this.home;
  /** The brokers that may have stored records which this session then sent again. */
  readonly doubted: Set<string> = new Set();

  /** Deadline of an operation. Some clients use a shorter one during faults. */
  deadlineOf(operation: PlannedOperation): number {
    const { impatientTimeoutMicros, requestTimeoutMicros } = this.config;
    return this.host.now() + timeoutOf(operation, requestTimeoutMicros, impatientTimeoutMicros);
  }

  /**
   * Sends a request to the broker responsible for `about`, which is a partition or a coordinator. A `refused` result
   * guarantees that no attempt has taken or will take effect.
   */
  *ask<K extends ClientMessage['kind']>(
    about: string,
    deadline: number,
    message: (connection: Connection) => MessageOf<ClientMessage, K>,
  ): Task<Answer<ReplyTo<ClientMessage, K>>> {
    let server = this.#leaders.get(about) ?? this.#bootstrap;
    let failure: Refused | Unsure = { status: 'refused', why: 'no leader was found', mayRetry: true };
    let unsureAt: string | undefined;
    for (let i = 1; this.host.now() < deadline; i++) {
      this.host.sometimes('kafka: a client retries', i > 1);
      const timeout = Math.min(this.config.tryTimeoutMicros, deadline - this.host.now());
      const request = message(this.#connector.next(server));
      if (request.kind === 'produce' && unsureAt !== undefined) this.doubted.add(unsureAt);
      const reply = yield* this.host.call(server, request, timeout);
      if (isOk(reply)) {
        this.#leaders.set(about, server);
        return reply;
      }
      if (reply?.status === 'reconnect') {
        if (this.#connector.reconnect(server, reply)) [failure, unsureAt] = [CUT_OFF, server];
        continue;
      }
      if (reply === undefined || reply.status === 'unsure') unsureAt = server;
      failure = worse(failure, reply);
      if (reply?.status === 'refused' && !reply.mayRetry)
        return failure.status === 'unsure' ? { ...failure, isRefusedNow: true } : failure;
      const hint = reply?.status === 'not-leader' ? reply.leader : null;
      if (reply?.status !== 'refused' || i % REFRESH_AFTER_ATTEMPTS === 0)
        server = this.#turnTo(this.#nextAfter(server, hint), about, server, reply);
      if (hint === null || i % this.#homeFirst.length === 0) yield* this.host.sleep(PAUSE_MICROS);
    }
    return failure;
  }

  /**
   * Records `next` as the server to try for `about`. After a timeout, also redirects all other requests away from the
   * unresponsive server.
   */
  #turnTo(next: string, about: string, server: string, reply: AnyReply | undefined): string {
    this.#leaders.set(about, next);
    if (reply !== undefined) return next;
    if (this.#bootstrap === server) this.#bootstrap = next;
    for (const [other, leader] of this.#leaders) if (leader === server) this.#leaders.set(other, next);
    return next;
  }

  #nextAfter(server: string, hint: string | null): string {
    if (hint !== null && hint !== server) return hint;
    const next = (this.#homeFirst.indexOf(server) + 1) % this.#homeFirst.length;
    return this.#homeFirst[next] ?? server;
  }
}

/** Combines outcomes: once an attempt may have had an effect, later refusals do not change that. */
function worse(before: Refused | Unsure, reply: AnyReply | undefined): Refused | Unsure {
  if (reply === undefined) return { status: 'unsure', why: 'a broker did not answer' };
  if (reply.status === 'unsure') return reply;
  return reply.status === 'refused' && before.status === 'refused' ? reply : before;
}

function isOk<R extends AnyReply>(reply: R | undefined): reply is Extract<R, { readonly status: 'ok' }> {
  return reply?.status === 'ok';
}
