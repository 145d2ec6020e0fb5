import { HashRing } from 'capcheck/unstable/parts';
import { hashText, type Host } from 'capcheck/unstable/simulation';
import type { Config } from './config.ts';
import type { Member, Status } from './messages.ts';

const PRECEDENCE: Readonly<Record<Status, number>> = { alive: 0, suspect: 1, faulty: 2, leave: 3 };

/**
 * Whether entry `a` replaces entry `b`. The higher incarnation wins. If the incarnations are equal, the worse status
 * wins.
 */
export function overrides(a: Member, b: Member | undefined): boolean {
  if (b === undefined) return true;
  if (a.incarnation !== b.incarnation) return a.incarnation > b.incarnation;
  return PRECEDENCE[a.status] > PRECEDENCE[b.status];
}

/** Whether a member is probed and owns keys. */
export function isPingable({ status }: Member): boolean {
  return status === 'alive' || status === 'suspect';
}

/**
 * A node's view of all members, and the hash ring built from it. The list is kept only in memory, so a restarted node
 * must join again.
 */
export class MemberList {
  protected readonly host: Host;
  readonly #config: Config;
  readonly #members = new Map<string, Member>();
  #checksum: number | undefined = undefined;
  #ring: HashRing | undefined = undefined;
  #ringChecksum = 0;

  constructor(host: Host, config: Config) {
    this.host = host;
    this.#config = config;
    host.observe('start', null);
    this.#set(alive(host.name, wallClockMillis(host)));
  }

  get(name: string): Member | undefined {
    return this.#members.get(name);
  }

  /** The node's own entry. */
  get own(): Member {
    return this.#members.get(this.host.name) ?? alive(this.host.name, 0);
  }

  /** Leaves the ring, or rejoins it. */
  become(isMember: boolean): Member {
    const { name, incarnation } = this.own;
    const own: Member = isMember ? alive(name, this.nextIncarnation()) : { name, incarnation, status: 'leave' };
    this.#set(own);
    return own;
  }

  all(): readonly Member[] {
    return [...this.#members.values()];
  }

  /** Other members that are alive or suspected. */
  pingable(): readonly Member[] {
    return this.all().filter((member) => isPingable(member) && member.name !== this.host.name);
  }

  /** Checksum of the member list; equal for equal lists. */
  get checksum(): number {
    return (this.#checksum ??= checksumOf(this.all()));
  }

  /**
   * Merges entries, and returns the newer ones. If this node is reported as suspected or faulty, it refutes that with a
   * new incarnation.
   */
  update(changes: readonly Member[]): readonly Member[] {
    const news: Member[] = [];
    for (const change of changes) {
      const member = change.name === this.host.name ? this.#refutationOf(change) : change;
      if (member === undefined || (member === change && !overrides(member, this.#members.get(member.name)))) continue;
      this.#set(member);
      news.push(member);
    }
    return news;
  }

  /** The owner of a key, on this node's ring. */
  ownerOf(key: string): string {
    const owner = this.#currentRing().preferenceList(key, 1)[0] ?? this.host.name;
    const isInRing = isPingable(this.#members.get(owner) ?? this.own) || this.pingable().length === 0;
    this.host.always(isInRing, 'the owner of a key is alive or suspected', () => ({ owner, own: this.own, key }));
    return owner;
  }

  /** Checksum of the members in the ring. */
  get ringChecksum(): number {
    this.#currentRing();
    return this.#ringChecksum;
  }

  /** Names of the members in the ring, sorted. */
  ringMembers(): readonly string[] {
    return this.all()
      .filter(isPingable)
      .map(({ name }) => name)
      .sort();
  }

  /** Asserts that the two cached checksums are correct, by recomputing them. */
  audit(): void {
    const members = this.ringMembers();
    this.host.always(this.checksum === checksumOf(this.all()), 'the checksum is that of the member list', () => ({
      checksum: this.checksum,
    }));
    this.host.always(
      members.length === 0 || this.ringChecksum === hashText(members.join('\n')),
      'the ring has the members that are alive or suspected',
      () => ({ ringChecksum: this.ringChecksum, members }),
    );
  }

  #set(member: Member): void {
    const host = this.host;
    const { name, status, incarnation } = member;
    const before = this.#members.get(name);
    const details = (): object => ({ before: before ?? null, member });
    if (name === host.name)
      host.always(status === 'alive' || status === 'leave', 'a node never accuses itself', details);
    else if (before !== undefined) {
      host.always(incarnation >= before.incarnation, 'the incarnation of another member never decreases', details);
      const isRevived =
        (status === 'alive' && before.status !== 'alive') || (isPingable(member) && !isPingable(before));
      host.always(!isRevived || incarnation > before.incarnation, 'only a new incarnation revives a member', details);
      host.always(status !== before.status || incarnation !== before.incarnation, 'a known entry is not news', details);
    }
    host.observe('member', { member: name, status, incarnation });
    this.#members.set(member.name, member);
    this.#checksum = undefined;
    if (before === undefined || isPingable(before) !== isPingable(member)) this.#ring = undefined;
  }

  #refutationOf(change: Member): Member | undefined {
    const { name, incarnation, status } = this.own;
    if (status === 'leave' || change.incarnation < incarnation) return undefined;
    // This entry predates a restart and was made when the clock was ahead. The node must adopt it, or the lists would
    // never agree.
    if (change.status === 'alive') return change;
    this.host.reachable('ringpop: a node refutes its death');
    return alive(name, this.nextIncarnation());
  }

  /**
   * Returns a new incarnation number. Nodes store nothing on disk, so the wall clock keeps incarnations in order across
   * restarts.
   */
  protected nextIncarnation(): number {
    return wallClockMillis(this.host);
  }

  #currentRing(): HashRing {
    if (this.#ring !== undefined) return this.#ring;
    const known = this.ringMembers();
    // A node that has left and considers all others dead still serves its clients.
    const members = known.length > 0 ? known : [this.host.name];
    this.#ringChecksum = hashText(members.join('\n'));
    const places = members.map((name) => ({ name, place: name }));
    return (this.#ring = new HashRing(places, this.#config.virtualNodes, (text) => this.position(text)));
  }

  /** The position of a node or a key on the ring, which must be the same in every process. */
  protected position(text: string): number {
    return hashText(text);
  }
}

function alive(name: string, incarnation: number): Member {
  return { name, incarnation, status: 'alive' };
}

function checksumOf(members: readonly Member[]): number {
  const texts = members.map(({ name, incarnation, status }) => `${name} ${incarnation} ${status}`);
  return hashText(texts.sort().join('\n'));
}

const MICROS_PER_MILLI = 1000;

function wallClockMillis(host: Host): number {
  return Math.floor(host.now() / MICROS_PER_MILLI);
}
