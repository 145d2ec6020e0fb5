import { Component, Failover } from 'capcheck/unstable/parts';
import type {
  Client,
  Completion,
  Host,
  MessageOf,
  PlannedOperation,
  ReplyTo,
  Task,
} from 'capcheck/unstable/simulation';
import { Device } from './device.ts';
import type { Change, Edit, NewId, Post, Read, TwitterMessage } from '../servers/messages.ts';
import { NO_ID, UNKNOWN_TWEET } from '../operations.ts';
import { onStar } from '../workload.ts';

const TRY_MICROS = 500_000;
/**
 * A request is tried this many times, on one server at a time, and then broadcast to all servers for
 * `BROADCAST_MICROS`.
 */
const TRIES = 8;
const BROADCAST_MICROS = 5_000_000;
/** Delay before a retry after a refusal. */
const REFUSED_MICROS = 100_000;
/**
 * The percentage of reads that a load balancer sends to a random server. A session that never switched servers would
 * never notice that one lags behind.
 */
const REBALANCED_PERCENT = 25;
const NO_ANSWER = 'no server answered';

interface Value {
  readonly user: string;
  readonly tag: string;
  /** Defaults to the tag. */
  readonly text?: string;
  readonly author: string;
  readonly device: number;
}

interface UserClientContext {
  readonly host: Host<TwitterMessage>;
  /** All servers, starting with the client's local one. */
  readonly servers: readonly string[];
  readonly timelineLength: number;
}

/** A user with an app on each of their devices. */
export class UserClient extends Component<UserClientContext> implements Client {
  readonly #failover = new Failover<TwitterMessage>(this.host, this.servers);
  readonly #devices = new Map<number, Device>();
  /** Maps the user's tweet tags to ids. Plans refer to tweets by tag, because ids are assigned at run time. */
  readonly #ids = new Map<string, string>();
  #lastId: NewId['previous'] = null;

  perform({ id, f, value }: PlannedOperation): Task<Completion> {
    const { user, author, device } = value as Value;
    const app = this.#deviceOf(device);
    switch (f) {
      case 'tweet':
        return this.#tweet(app, value as Value);
      case 'timeline':
        return this.#read(app, value as Value);
      case 'delete-tweet':
        return this.#delete(app, value as Value);
      case 'follow':
        return this.#edit({ type: f, user, author, isFollowing: true, version: id }, value, () => app.followed(author));
      case 'unfollow':
        return this.#edit({ type: 'follow', user, author, isFollowing: false, version: id }, value, () =>
          app.unfollowed(author),
        );
      case 'block':
        return this.#edit({ type: f, user, blocked: author }, value, () => app.blocked(author));
      default:
        throw new RangeError(
          `unknown operation "${f}". Available: tweet, delete-tweet, follow, unfollow, block, timeline`,
        );
    }
  }

  aimAtHotKey(operation: PlannedOperation): PlannedOperation {
    return onStar(operation);
  }

  *#tweet(app: Device, value: Value): Task<Completion> {
    const { user: author, tag, text = tag } = value;

    // Get an id first. If this fails, the tweet has definitely not been posted.
    const request: NewId = { kind: 'new-id', previous: this.#lastId };
    const id = yield* this.#ask(request, (reply) => reply !== null);
    if (typeof id !== 'string') return { type: 'fail', value, error: id === null ? NO_ID : NO_ANSWER };
    this.#lastId = { id, server: this.#failover.preferred };
    this.#ids.set(tag, id);

    // Post the tweet. Every retry carries the same id, so retries on different servers do not create duplicates.
    const message: Post = { kind: 'post', author, text, tag, id };
    if ((yield* this.#ask(message)) === undefined) return { type: 'info', value, error: NO_ANSWER };
    app.wrote({ author, text, tag, id });
    return { type: 'ok', value: { ...value, id }, extra: { node: this.#failover.preferred } };
  }

  *#delete(app: Device, value: Value): Task<Completion> {
    const id = this.#ids.get(value.tag);
    if (id === undefined) return { type: 'fail', value, error: UNKNOWN_TWEET };
    return yield* this.#edit({ type: 'delete', id }, value, () => app.deleted(id));
  }

  *#read(app: Device, value: Value): Task<Completion> {
    if (this.host.randomBelow(100) < REBALANCED_PERCENT)
      this.#failover.preferred = this.servers[this.host.randomBelow(this.servers.length)]!;
    const message: Read = { kind: 'read', user: value.user, cached: app.cached };
    const reply = yield* this.#ask(message);
    if (reply === undefined) return { type: 'fail', value, error: NO_ANSWER };
    const isAsked = (id: string): boolean => message.cached.includes(id);
    this.host.always(reply.gone.every(isAsked), 'a timeline reports only removals of tweets that the app has', () => ({
      gone: reply.gone,
      cached: message.cached,
    }));
    const tweets = app.refresh(reply).map(({ tag, id, author, text }) => [tag, id, author, text]);
    return { type: 'ok', value: { ...value, tweets }, extra: { node: this.#failover.preferred } };
  }

  *#edit(change: Exclude<Change, { type: 'tweet' }>, value: unknown, done: () => void): Task<Completion> {
    const message: Edit = { kind: 'edit', change };
    if ((yield* this.#ask(message)) === undefined) return { type: 'info', value, error: NO_ANSWER };
    done();
    return { type: 'ok', value, extra: { node: this.#failover.preferred } };
  }

  /** Sends a request until a useful reply arrives or the deadline passes. */
  #ask<K extends TwitterMessage['kind']>(
    message: MessageOf<TwitterMessage, K>,
    isAnswer: (reply: ReplyTo<TwitterMessage, K>) => boolean = () => true,
  ): Task<ReplyTo<TwitterMessage, K> | undefined> {
    return this.#failover.ask(message, {
      tryMicros: TRY_MICROS,
      mayTry: (i) => i < TRIES,
      isAnswer,
      pauseMicros: REFUSED_MICROS,
      broadcastMicros: BROADCAST_MICROS,
    });
  }

  #deviceOf(number: number): Device {
    const device = this.#devices.get(number) ?? new Device(this.timelineLength);
    this.#devices.set(number, device);
    return device;
  }
}
