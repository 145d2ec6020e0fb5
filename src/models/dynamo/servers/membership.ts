import {
  FailureDetector,
  HashRing,
  hasLaterStatus,
  type Member,
  MemberTable,
  type RingMember,
} from 'capcheck/unstable/parts';
import { hashText, type Host } from 'capcheck/unstable/simulation';
import type { Config } from './config.ts';
import type { DynamoMessage, Status } from './messages.ts';

/** A server of the initial cluster. Every server gets the same list. */
export interface Seed extends RingMember {
  readonly status: Status;
}

/** Name of the log on disk. */
export const MEMBERS = 'members';

/** The statuses that may follow each status. */
const NEXT: Readonly<Record<Status, readonly Status[]>> = {
  outside: ['joining'],
  joining: ['member', 'leaving'],
  member: ['leaving'],
  leaving: ['outside', 'joining'],
};

/** One server's view of the cluster: members of the ring, owners of keys, suspected nodes. */
export class Membership {
  /** Counts changes of the ring. */
  revision = 0;
  readonly detector: FailureDetector;
  protected readonly host: Host<DynamoMessage>;
  readonly #config: Config;
  readonly #seeds: readonly Seed[];
  readonly #table: MemberTable<Status>;
  /**
   * True after a disk loss, until this server relearns its own status. The status must come from its peers, not from
   * the seed list.
   */
  #isAmnesic: boolean;
  #ring: HashRing | undefined = undefined;
  readonly #preferences = new Map<string, readonly string[]>();

  constructor(host: Host<DynamoMessage>, config: Config, seeds: readonly Seed[]) {
    this.host = host;
    this.#config = config;
    this.#seeds = seeds;
    this.detector = new FailureDetector(config.timeoutRounds);
    this.#table = new MemberTable(
      seeds.map(({ name, status }) => ({ name, order: 0, changes: 0, generation: 0, heartbeat: 0, status })),
    );
    const remembered = host.read<Member<Status>>(MEMBERS);
    this.#isAmnesic = remembered.length === 0 && host.restarts > 0;
    this.#table.merge(remembered);
    if (!this.#isAmnesic) this.#restate(this.#own);
  }

  get status(): Status {
    return this.#own.status;
  }

  /**
   * The sequence number of the last operator command that this server is known to have received, or 0 if there was
   * none.
   */
  get order(): number {
    return this.#own.order;
  }

  get #own(): Member<Status> {
    const own = this.#table.get(this.host.name);
    if (own === undefined) throw new Error(`${this.host.name} is not a seed node`);
    return own;
  }

  /**
   * Returns the entries to gossip. After a disk loss, this server omits its own entry until it has relearned its
   * status.
   */
  entries(): readonly Member<Status>[] {
    const entries = this.#table.entries();
    return this.#isAmnesic ? entries.filter(({ name }) => name !== this.host.name) : entries;
  }

  /** All other servers, inside or outside the ring. */
  peers(): readonly string[] {
    return this.#seeds.map(({ name }) => name).filter((name) => name !== this.host.name);
  }

  /** The servers in the ring. */
  members(): readonly string[] {
    return this.#seeds.map(({ name }) => name).filter((name) => this.isMember(name));
  }

  /** Whether a server is in the ring. */
  isMember(name: string): boolean {
    return this.#table.get(name)?.status === 'member';
  }

  /**
   * Whether a server owns any keys. Members always do. A former member keeps its keys while the ring has fewer than N
   * members.
   */
  ownsKeys(name: string): boolean {
    return this.#ownersAmong((other) => this.isMember(other)).some((seed) => seed.name === name);
  }

  /** Whether this server knows a newer status for the member than the given entry has. */
  isOutdated(member: Member<Status>): boolean {
    return hasLaterStatus(this.#table.get(member.name) ?? member, member);
  }

  isReachable(name: string): boolean {
    return name === this.host.name || !this.detector.isSuspected(name);
  }

  /** The preference list of a key, starting with its owners. */
  preferenceList(key: string): readonly string[] {
    const known = this.#preferences.get(key);
    if (known !== undefined) return known;
    this.#ring ??= this.#ringOf((name) => this.isMember(name));
    const list = this.#ring.preferenceList(key, this.#config.replicas);
    this.host.always(
      new Set(list).size === list.length && list.length >= Math.min(this.#config.replicas, this.#seeds.length),
      'a preference list has at least N servers, each once',
      () => ({ list, replicas: this.#config.replicas, seedsLength: this.#seeds.length, key }),
    );
    this.#preferences.set(key, list);
    return list;
  }

  owners(key: string): readonly string[] {
    return this.preferenceList(key).slice(0, this.#config.replicas);
  }

  owns(key: string): boolean {
    return this.owners(key).includes(this.host.name);
  }

  /** The keys that a joining server will own. */
  futureKeysOf(joining: string, keys: readonly string[]): readonly string[] {
    const ring = this.#ringOf((name) => name === joining || this.isMember(name));
    const { replicas } = this.#config;
    return keys.filter((key) => ring.preferenceList(key, replicas).slice(0, replicas).includes(joining));
  }

  /** Starts a gossip round: increments this server's heartbeat and advances the failure detector. */
  beat(): void {
    this.detector.tick();
    const own = this.#own;
    if (!this.#isAmnesic) this.#table.merge([{ ...own, heartbeat: own.heartbeat + 1 }]);
  }

  /**
   * Merges membership entries from a peer. After a disk fault, the peer may have a newer entry for this server, which
   * this server then adopts.
   */
  hear(members: readonly Member<Status>[]): void {
    const own = members.find(({ name }) => name === this.host.name);
    if (own !== undefined && (this.#isAmnesic || hasLaterStatus(own, this.#own))) {
      this.host.reachable('a wiped server relearned its membership from its peers');
      this.#isAmnesic = false;
      this.#restate(own);
    }
    for (const { member, before } of this.#table.merge(members)) {
      this.host.always(member.name !== this.host.name, 'only a server itself changes its entry', () => ({
        name: member.name,
      }));
      this.host.always(
        before === undefined || !hasLaterStatus(before, member),
        'gossip never restores an older status',
        () => ({ before, member }),
      );
      this.detector.heardOf(member.name);
      if (before?.status !== member.status || hasLaterStatus(member, before)) this.#remember(member);
    }
  }

  /**
   * Changes this server's status, even if the previous status was lost with the disk. The change becomes durable at the
   * next sync.
   */
  become(status: Status, order: number = this.order): void {
    const from = this.status;
    this.host.always(status === from || NEXT[from].includes(status), 'a server joins and leaves in order', () => ({
      from,
      status,
    }));
    this.#isAmnesic = false;
    this.#restate({ status, order, changes: this.#own.changes + 1 });
  }

  #restate({ status, order, changes }: Pick<Member<Status>, 'status' | 'order' | 'changes'>): void {
    const { name, restarts: generation } = this.host;
    const own = this.#own;
    const heartbeat = own.generation === generation ? own.heartbeat + 1 : 1;
    const restated = { name, order, changes, generation, heartbeat, status };
    this.#table.merge([restated]);
    this.host.always(this.#own === restated, 'a new entry of a server supersedes its previous one', () => ({
      own: this.#own,
      restated,
    }));
    this.#remember(restated);
  }

  #remember(member: Member<Status>): void {
    this.host.assertNextWriteDurable();
    this.host.append(MEMBERS, member);
    this.revision++;
    this.#ring = undefined;
    this.#preferences.clear();
  }

  #ringOf(isIn: (name: string) => boolean): HashRing {
    return new HashRing(this.#ownersAmong(isIn), this.#config.virtualNodes, (text) => this.position(text));
  }

  /** The position of a node or a key on the ring, which must be the same in every process. */
  protected position(text: string): number {
    return hashText(text);
  }

  /**
   * Returns the servers that own keys. If several servers leave at once, each assumes that the others are staying, so
   * fewer than N members may remain. Servers outside the ring then make up the difference.
   */
  #ownersAmong(isIn: (name: string) => boolean): readonly Seed[] {
    const members = this.#seeds.filter(({ name }) => isIn(name));
    const missing = Math.max(0, this.#config.replicas - members.length);
    const kept = this.#seeds.filter(({ name }) => !isIn(name)).slice(0, missing);
    return [...members, ...kept];
  }
}
