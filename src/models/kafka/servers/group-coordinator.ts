import { childContext, Component } from 'capcheck/unstable/parts';
import { Condition, type Task } from 'capcheck/unstable/simulation';
import { ORDERS } from './config.ts';
import { CoordinatorState } from './coordinator-state.ts';
import type { Leadership } from './leadership.ts';
import type {
  CommittedOffset,
  CommittedOffsetReply,
  GroupHeartbeat,
  GroupHeartbeatReply,
  JoinGroup,
  JoinGroupReply,
} from './messages.ts';
import type { ReplicaContext } from './replica.ts';

/** The coordinator's view of a group member. */
interface Member {
  seenAt: number;
  /** The partitions that the member owns. Empty if the member joined with an outdated generation. */
  owned: readonly string[];
  hasJoined: boolean;
}

/**
 * Tracks the consumer group's members and assigns partitions to them. A membership change starts a rebalance, which
 * waits until every member has rejoined or timed out, and then starts the next generation.
 * Eager members revoke all their partitions before they rejoin. Cooperative members keep theirs (KIP-429), so a
 * partition that moves is revoked in one generation and reassigned in the next.
 * The state is kept only in memory, so all members must rejoin when the coordinator changes.
 */
export class GroupCoordinator extends Component<ReplicaContext> {
  readonly #changed = new Condition(this.host, 'all workers to join');
  readonly #members = new Map<string, Member>();
  #servedUnder: Leadership | undefined = undefined;
  #generation = 0;
  #shares: ReadonlyMap<string, readonly string[]> = new Map();
  /**
   * Whether a partition is left unassigned until the next generation. Heartbeat replies then ask members to rejoin. The
   * supposed owner might not rejoin by itself, if its claim came from a delayed duplicate of a join request.
   */
  #isWithholding = false;
  /** The deadline for members to rejoin, or undefined if no rebalance is in progress. */
  #barrierUntil: number | undefined = undefined;

  /** Adds a member to the next generation. Waits for the rebalance to finish, then returns the member's partitions. */
  *join({ member, generation, owned }: JoinGroup): Task<JoinGroupReply> {
    const leadership = this.#serve();
    if (leadership === undefined) return this.replica.redirectElsewhere();
    const { host, config } = this;
    if (this.#barrierUntil === undefined) this.#beginRebalance();
    const wasLeftBehind = generation !== this.#numberOf(leadership);
    this.#members.set(member, { seenAt: host.now(), owned: wasLeftBehind ? [] : owned, hasJoined: true });
    const barrier = this.#generation;
    while (this.replica.leadership === leadership && this.#generation === barrier) {
      this.#dropSilent();
      const timeout = (this.#barrierUntil ?? 0) - host.now();
      if (timeout <= 0 || [...this.#members.values()].every(({ hasJoined }) => hasJoined)) this.#endRebalance();
      else yield* this.#changed.wait(Math.min(timeout, config.memberSessionMicros >> 2));
    }
    if (this.replica.leadership !== leadership) return this.replica.redirectElsewhere();
    const partitions = this.#shares.get(member) ?? [];
    return { status: 'ok', generation: this.#numberOf(leadership), partitions, wasLeftBehind };
  }

  heartbeat({ member, generation }: GroupHeartbeat): GroupHeartbeatReply {
    const leadership = this.#serve();
    if (leadership === undefined) return this.replica.redirectElsewhere();
    const known = this.#members.get(member);
    if (known !== undefined) known.seenAt = this.host.now();
    if (this.#dropSilent() && this.#barrierUntil === undefined) this.#beginRebalance();
    const isCurrent = known !== undefined && generation === this.#numberOf(leadership);
    return { status: 'ok', mustJoin: !isCurrent || this.#isWithholding || this.#barrierUntil !== undefined };
  }

  /**
   * Returns this broker's `Leadership` if the broker is the coordinator. Clears the group's state at the start of each
   * new term.
   */
  #serve(): Leadership | undefined {
    const { leadership } = this.replica;
    if (leadership !== undefined && leadership !== this.#servedUnder) {
      this.#members.clear();
      this.#shares = new Map();
      this.#barrierUntil = undefined;
      this.#servedUnder = leadership;
    }
    return leadership;
  }

  #beginRebalance(): void {
    const { host, config } = this;
    host.sometimes('kafka: the consumer group is rebalanced', this.#shares.size > 0);
    this.#barrierUntil = host.now() + config.rebalanceTimeoutMicros;
    for (const member of this.#members.values()) member.hasJoined = false;
  }

  /** Removes members that did not rejoin, and assigns partitions. */
  #endRebalance(): void {
    const { host, config } = this;
    for (const [name, { hasJoined }] of this.#members) if (!hasJoined) this.#members.delete(name);
    const owned = new Map([...this.#members].map(([name, member]) => [name, member.owned]));
    const wanted = assignPartitions(ORDERS, owned);
    this.#shares = config.isCooperative ? withoutOwnedByOthers(wanted, owned) : wanted;
    const assigned = [...this.#shares.values()].flat();
    const details = (): object => Object.fromEntries(this.#shares);
    host.always(new Set(assigned).size === assigned.length, 'a partition has at most one worker', details);
    const isFair = [...this.#shares.values()].every(({ length }) => (length - 1) * owned.size < ORDERS.length);
    host.always(isFair, 'no worker has more than its share of the partitions', details);
    const isTakenOver = [...this.#shares].some(([member, partitions]) =>
      partitions.some((name) => !owned.get(member)?.includes(name) && [...owned.values()].flat().includes(name)),
    );
    host.always(!isTakenOver, 'a partition moves only after its worker has released it', details);
    this.#isWithholding = assigned.length < ORDERS.length;
    host.sometimes('kafka: a partition is withheld until its worker has released it', this.#isWithholding);
    this.#barrierUntil = undefined;
    this.#generation++;
    this.#changed.notify();
  }

  /** Removes members whose session has expired. Returns whether there were any. */
  #dropSilent(): boolean {
    const { host, config } = this;
    const silent = [...this.#members].filter(([, { seenAt }]) => host.now() - seenAt > config.memberSessionMicros);
    for (const [name] of silent) this.#members.delete(name);
    return silent.length > 0;
  }

  /** The generation number for clients. It increases across coordinators, because leader epochs do. */
  #numberOf({ epoch }: Leadership): number {
    return epoch * 1_000 + this.#generation;
  }
}

/**
 * The sticky assignor (KIP-54): assigns partitions evenly, and moves as few as possible.
 *
 * @param owned the partitions of each member; its keys are all members
 */
export function assignPartitions(
  partitions: readonly string[],
  owned: ReadonlyMap<string, readonly string[]>,
): ReadonlyMap<string, readonly string[]> {
  const members = [...owned.keys()].sort();
  const max = Math.ceil(partitions.length / Math.max(1, members.length));
  const shares = new Map(members.map((member): [string, string[]] => [member, []]));
  const give = (partition: string, member: string | undefined): void => {
    if (member !== undefined) shares.get(member)?.push(partition);
  };
  const sizeOf = (member: string): number => shares.get(member)?.length ?? 0;
  const free: string[] = [];
  for (const partition of partitions) {
    const owner = members.find((member) => owned.get(member)?.includes(partition) === true && sizeOf(member) < max);
    if (owner === undefined) free.push(partition);
    else give(partition, owner);
  }
  for (const partition of free) give(partition, members.toSorted((a, b) => sizeOf(a) - sizeOf(b))[0]);
  return shares;
}

/**
 * Removes from each member's assignment any partition that another member still owns and must revoke first (KIP-429).
 */
export function withoutOwnedByOthers(
  shares: ReadonlyMap<string, readonly string[]>,
  owned: ReadonlyMap<string, readonly string[]>,
): ReadonlyMap<string, readonly string[]> {
  const ownerOf = new Map(
    [...owned].flatMap(([member, partitions]) => partitions.map((name) => [name, member] as const)),
  );
  return new Map(
    [...shares].map(([member, partitions]) => [
      member,
      partitions.filter((partition) => (ownerOf.get(partition) ?? member) === member),
    ]),
  );
}

/** A committed offset: all records before `next` are processed. */
export interface ProcessedUpTo {
  readonly partition: string;
  readonly next: number;
}

/**
 * The committed offsets of the group. A fenced worker can't change an offset, because each partition has a
 * transactional id whose producer epoch is checked (KIP-98).
 */
export class CommittedOffsets extends Component<ReplicaContext> {
  readonly #state = new CoordinatorState(childContext(this, { restore: () => undefined }));

  /**
   * Returns a partition's committed offset. Fails if an open transaction is changing the offset (stable offsets,
   * KIP-447), or if this broker cannot confirm that it is still the leader.
   */
  *answer({ partition }: CommittedOffset): Task<CommittedOffsetReply> {
    if (!(yield* this.#state.load())) return { status: 'not-leader', leader: null };
    const isCurrent = yield* this.#state.write(null);
    if (!isCurrent) return { status: 'unsure', why: 'leadership unconfirmed' };
    const stable = this.replica.lastStableOffset;
    let offset = 0;
    for (const [i, { type, value }] of this.replica.log.slice(0).entries()) {
      if (type !== 'data' || value === null || this.replica.producers.isAborted(i)) continue;
      const processed = value as ProcessedUpTo;
      if (processed.partition !== partition) continue;
      if (i >= stable) return { status: 'refused', why: 'a transaction is still open', mayRetry: true };
      this.host.always(processed.next > offset, 'committed offsets only rise', () => ({ partition, offset }));
      offset = processed.next;
    }
    return { status: 'ok', offset };
  }
}
