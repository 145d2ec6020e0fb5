import { Component } from 'capcheck/unstable/parts';
import type { Host, MessageOf, Program, ReplyTo, Request, Task } from 'capcheck/unstable/simulation';
import { Bus } from './bus.ts';
import { QUORUM_MICROS } from './config.ts';
import type { GatewayReply, GetUser, ProfileRequest, ReplicaRequest, SetUser, StoreUsers, User } from './messages.ts';

const LOG = 'users';

/** A service's servers: `all` covers every region, and `near` only the local region. */
export interface Instances {
  readonly all: readonly string[];
  readonly near: readonly string[];
}

/**
 * The user service. As with Cassandra's `LOCAL_QUORUM`, reads and writes wait for a majority of the replicas in their own
 * region. All other replicas get a write later, from a durable log.
 */
export class UserService extends Component<{ host: Host<ProfileRequest>; replicas: Instances }> {
  readonly #bus = new Bus<User>(this.host, LOG, this.replicas.all, (to, users, micros, previous) =>
    this.host.call(to, storing(users, previous), micros),
  );

  *set({ user, version }: SetUser): Task<GatewayReply> {
    yield* this.#bus.publish({ user, version });
    const replies = yield* this.#askQuorum(storing([{ user, version }], null));
    return replies === undefined ? { status: 'unavailable' } : { status: 'user', version };
  }

  *get(message: GetUser): Task<GatewayReply> {
    const versions = yield* this.#askQuorum(message);
    return versions === undefined ? { status: 'unavailable' } : { status: 'user', version: Math.max(...versions) };
  }

  protected quorumOf(replicas: number): number {
    return (replicas >> 1) + 1;
  }

  *#askQuorum<K extends ProfileRequest['kind']>(
    message: MessageOf<ProfileRequest, K>,
  ): Task<readonly ReplyTo<ProfileRequest, K>[] | undefined> {
    const need = this.quorumOf(this.replicas.near.length);
    const { isReached, accepted } = yield* this.host.quorum(
      this.replicas.near,
      message,
      need,
      QUORUM_MICROS,
      () => true,
    );
    if (!isReached) return undefined;
    const isMajority = 2 * accepted.length > this.replicas.near.length;
    this.host.always(isMajority, 'a majority of the region answers each request', () => ({ message, accepted }));
    return accepted.map(({ reply }) => reply);
  }
}

function storing(users: readonly User[], previous: User | null): StoreUsers {
  return { kind: 'store-users', users, previous };
}

/** A replica of the records of all users. The highest version wins. */
export class UserReplica implements Program {
  readonly #host: Host;
  readonly #versions: Map<string, number>;

  constructor(host: Host) {
    this.#host = host;
    this.#versions = new Map(host.read<User>(LOG).map(({ user, version }) => [user, version]));
  }

  receive(request: Request<ReplicaRequest>): void {
    const { kind, message } = request;
    if (kind === 'get-user') return request.reply(this.versionOf(message.user));
    this.#host.serve(request, this.#store(message));
  }

  versionOf(user: string): number {
    return this.#versions.get(user) ?? 0;
  }

  *#store({ users, previous }: StoreUsers): Task<true> {
    const isKept = previous === null || this.versionOf(previous.user) >= previous.version;
    this.#host.always(isKept, 'a replica keeps the records that it has acknowledged', () => ({ previous }));
    for (const record of users) {
      if (record.version <= this.versionOf(record.user)) continue;
      this.#versions.set(record.user, record.version);
      this.#host.append(LOG, record);
    }
    yield* this.#host.sync(LOG);
    return true;
  }
}
