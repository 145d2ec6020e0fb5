import { Component } from 'capcheck/unstable/parts';
import type { Request, Task } from 'capcheck/unstable/simulation';
import { isPingable, overrides } from './member-list.ts';
import type { Join, Member, Ping, PingReply, PingRequest, PingRequestReply, SwimMessage } from './messages.ts';
import type { Context } from './context.ts';

/** Each change is piggybacked this many times per decimal digit of the cluster size. */
const PIGGYBACK_FACTOR = 15;
const SEEDS = 3;
const JOIN_TRIES = 3;

/**
 * Failure detection and dissemination (Das, Gupta, Motivala, "SWIM: Scalable Weakly-consistent Infection-style Process
 * Group Membership Protocol", DSN 2002) as in ringpop. Nodes probe all members in turn, first directly and then through
 * helpers. An unreachable member is suspected before it is declared faulty. Changes are piggybacked on probes; if lists
 * differ although there are no changes to send, they are exchanged in full.
 */
export class Swim extends Component<Context> {
  readonly #peers = this.nodes.filter((name) => name !== this.host.name);
  /** Changes to spread, with the number of times that each was sent. */
  readonly #changes = new Map<string, { readonly change: Member; sent: number }>();
  #round: string[] = [];
  #isPulling = false;

  constructor(context: Context) {
    super(context);
    this.#spread(this.members.all());
  }

  /** Joins the cluster, and then probes one member in each protocol period. Never returns. */
  *run(): Task<void> {
    yield* this.#join();
    for (;;) {
      yield* this.host.sleep(this.config.protocolPeriodMicros);
      const target = this.members.own.status === 'leave' ? undefined : this.#nextTarget();
      if (target !== undefined) yield* this.#probe(target);
    }
  }

  receive(request: Request<SwimMessage>): void {
    const { kind, message } = request;
    switch (kind) {
      case 'ping':
        return request.reply(this.#answerPing(request.from, message));
      case 'ping-request':
        return this.host.serve(request, this.#pingFor(message), 'ping for another');
      case 'join':
        return request.reply(this.members.all());
    }
  }

  /** Leaves the ring, or rejoins it. A node that has left answers probes but sends none. */
  become(isMember: boolean): void {
    this.#spread([this.members.become(isMember)]);
  }

  /** Merges entries from others, spreads the newer ones, and starts timeouts for new suspects. */
  hear(changes: readonly Member[]): void {
    const news = this.members.update(changes);
    this.#spread(news);
    for (const member of news)
      if (member.status === 'suspect') this.host.spawn(`suspicion of ${member.name}`, this.#watch(member));
  }

  /** Pings a member. Returns whether it answered. */
  *ping(name: string, changes: readonly Member[] = []): Task<boolean> {
    this.host.always(name !== this.host.name, 'a node never pings itself, not even for another', () => ({ name }));
    const carried = [...changes, ...this.#takeChanges([])];
    const message: Ping = { kind: 'ping', changes: carried, checksum: this.members.checksum };
    const reply = yield* this.host.call(name, message, this.config.pingTimeoutMicros);
    if (reply !== undefined) this.hear(reply.changes);
    return reply !== undefined;
  }

  /** Joins through some seeds. If none answers, the node starts alone; later probes connect it with the others. */
  *#join(): Task<void> {
    const { pingRequestTimeoutMicros } = this.config;
    const message: Join = { kind: 'join' };
    for (let i = 0; i < JOIN_TRIES; i++) {
      const seeds = this.#pick(this.#peers, SEEDS);
      const answers = yield* this.host.quorum(seeds, message, seeds.length, pingRequestTimeoutMicros, () => true);
      for (const { reply } of answers.accepted) this.hear(reply);
      if (answers.accepted.length > 0) return;
    }
    this.host.reachable('ringpop: a node found no peer to join');
  }

  *#probe({ name }: Member): Task<void> {
    this.#verifyMayProbe(name);

    // Probe directly.
    if (yield* this.ping(name)) return;
    this.members.audit();

    // Ask other nodes to probe the member, since the problem may be just the link from this node.
    const others = this.members.pingable().map((member) => member.name);
    const helpers = this.#pick(
      others.filter((other) => other !== name),
      this.config.helpers,
    );
    this.#verifyHelpers(helpers);
    const message: PingRequest = { kind: 'ping-request', target: name };
    const timeout = this.config.pingRequestTimeoutMicros;
    const isReached = ({ isReached: hasAnswered }: PingRequestReply): boolean => hasAnswered;
    const answers = yield* this.host.quorum(helpers, message, 1, timeout, isReached);
    if (answers.isReached) return this.host.reachable('ringpop: an indirect probe saved a member');

    // If no helper answered, this node is probably the isolated one, so don't suspect the member. This exception
    // applies only if the cluster is large enough for a full set of helpers.
    if (answers.rejected.length === 0 && helpers.length === this.config.helpers) return;
    this.#verifyUnreached([...answers.accepted, ...answers.rejected]);
    const member = this.members.get(name);
    if (member?.status === 'alive') this.accuse(member);
  }

  /**
   * Marks a member that missed a probe as suspected rather than faulty, which gives it time to refute the suspicion
   * (section 4.2).
   */
  protected accuse(member: Member): void {
    this.hear([{ ...member, status: 'suspect' }]);
  }

  *#pingFor({ target }: PingRequest): Task<PingRequestReply> {
    return { isReached: yield* this.ping(target) };
  }

  /** Declares a suspect faulty, unless it refutes the suspicion in time. */
  *#watch({ name, incarnation }: Member): Task<void> {
    yield* this.host.sleep(this.config.suspicionMicros);
    const member = this.members.get(name);
    if (member?.status !== 'suspect' || member.incarnation !== incarnation) return;
    this.hear([{ ...member, status: 'faulty' }]);
  }

  #answerPing(from: string, { changes, checksum }: Ping): PingReply {
    this.hear(changes);
    const isKnown = (change: Member): boolean =>
      change.name === this.host.name || !overrides(change, this.members.get(change.name));
    this.host.always(changes.every(isKnown), 'a node that answers a ping knows its changes', () => ({
      changes,
      from,
    }));
    const news = this.#takeChanges(changes);
    if (news.length > 0 || checksum === this.members.checksum) return { changes: news };
    // The lists differ, but neither node has changes to send, so exchange the full lists.
    this.host.reachable('ringpop: member lists exchanged in full');
    if (!this.#isPulling) this.host.spawn('pull members', this.#pull(from));
    return { changes: this.members.all() };
  }

  *#pull(from: string): Task<void> {
    this.#isPulling = true;
    const message: Join = { kind: 'join' };
    const timeout = this.config.pingRequestTimeoutMicros;
    this.hear((yield* this.host.call(from, message, timeout)) ?? []);
    this.#isPulling = false;
  }

  #spread(changes: readonly Member[]): void {
    for (const change of changes) this.#changes.set(change.name, { change, sent: 0 });
  }

  /** Changes to piggyback, except those that the receiver has just sent. */
  #takeChanges(known: readonly Member[]): readonly Member[] {
    const max = PIGGYBACK_FACTOR * String(this.members.all().length).length;
    const reported = new Map(known.map((change) => [change.name, change]));
    const taken: Member[] = [];
    for (const [name, entry] of this.#changes) {
      this.host.always(isSame(entry.change, this.members.get(name)), 'only current entries are gossiped', () => ({
        change: entry.change,
        name,
      }));
      if (isSame(entry.change, reported.get(name))) continue;
      taken.push(entry.change);
      if (++entry.sent >= max) this.#changes.delete(name);
    }
    return taken;
  }

  /** The next member to probe. Visits all members in random order, and then starts again in a new order. */
  #nextTarget(): Member | undefined {
    const candidates = this.members.pingable();
    while (candidates.length > 0) {
      if (this.#round.length === 0)
        this.#round = this.#pick(
          candidates.map(({ name }) => name),
          candidates.length,
        );
      const member = this.members.get(this.#round.pop() ?? '');
      if (member !== undefined && isPingable(member)) return member;
    }
    return undefined;
  }

  #pick(names: readonly string[], max: number): string[] {
    const left = [...names];
    const picked: string[] = [];
    while (picked.length < max && left.length > 0) picked.push(...left.splice(this.host.randomBelow(left.length), 1));
    return picked;
  }

  #verifyUnreached(answers: readonly { readonly reply: PingRequestReply }[]): void {
    this.host.always(
      answers.every(({ reply }) => !reply.isReached),
      'a member that a helper reached is not accused',
      () => ({ answers }),
    );
  }

  #verifyHelpers(helpers: readonly string[]): void {
    this.host.always(new Set(helpers).size === helpers.length, 'the helpers of a probe are distinct', () => ({
      helpers,
    }));
  }

  #verifyMayProbe(name: string): void {
    this.host.always(this.members.own.status === 'alive', 'only members of the ring probe', () => ({
      status: this.members.own.status,
      name,
    }));
  }
}

function isSame(a: Member, b: Member | undefined): boolean {
  return a.incarnation === b?.incarnation && a.status === b.status;
}
