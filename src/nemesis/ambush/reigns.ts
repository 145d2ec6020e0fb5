// Short reigns. Logs diverge across several terms, as in figure 8 of the Raft paper, only if several takeovers in a row
// are interrupted. So each new leader gets a random fate: which servers hear it, and for how many messages. Then it is
// cut off, and its predecessor returns.
import type { Node } from '../../simulation/node.ts';
import type { Occurrence } from '../../simulation/triggers.ts';
import type { Random } from '../../workloads/random.ts';
import { RoleWatch } from './roles.ts';
import { isBetweenServers, MAX_STRIKE_MICROS, type Scene, type Tactic } from './scene.ts';

const MAX_REIGN_MICROS = 1_000_000;
/** How long to wait for a successor, until a failover has shown how long that takes. */
const FIRST_PATIENCE_MICROS = 1_500_000;
const MIN_PATIENCE_MICROS = 100_000;
/** The range of the mean delay of all messages in a cluster whose clients run the protocol. */
const CROSSING_MICROS = [5_000, 30_000] as const;
/** A cluster refuses many orders, so it gets more than one. */
const ORDERS_AT_ONCE = 2;
const MAX_ABSENT_MEMBERS = 2;

export const reigns: Tactic = (scene, random) => {
  const state = new Reigns(scene, random);
  return (event) => state.see(event);
};

/** What differs from run to run, since each choice helps some bugs and hides others. Chances are in percent. */
function drawStyle(random: Random, servers: number) {
  return {
    /** Of the candidates: cut off before they are elected. That does most harm if a minority can include a supporter. */
    early: random.percent(servers >= 5 ? 60 : 20) ? 25 : 0,
    /** Of the elections: the last partition stays. */
    stay: random.pick([0, 60]),
    /** Of the reigns: long enough to commit and to serve. */
    long: random.pick([10, 30]),
    /** A short reign lasts for at most this many messages for each server. */
    span: random.pick([3, 8]),
    /** The wait for a successor, in percent of the usual failover time. */
    patience: random.pick([130, 250, 250]),
    /** Of the partitions: only one direction is cut. A mute leader still gets requests, and piles up entries. */
    mute: random.pick([20, 50]),
    /** Of the reigns: the leader is paused or killed instead of cut off. */
    stop: random.pick([0, 0, 30]),
    /** Of the reigns: only one kind of the leader's messages is lost, so it can go on working beside its successor. */
    silence: random.pick([0, 0, 50]),
    /** Of the reigns: a server loses power at the end. */
    restart: random.pick([0, 25]),
    /** Of the elections: all other servers restart at once, and must remember their votes. */
    amnesia: random.stream('amnesia').pick([0, 0, 40]),
    /** Of a follower's first writes of each kind under a new leader: it crashes, and the reign ends. */
    interrupt: random.stream('interrupt').pick([0, 20]),
  };
}

class Reigns {
  readonly #scene: Scene;
  readonly #random: Random;
  readonly #style: ReturnType<typeof drawStyle>;
  /** The faults that last until the next round. */
  readonly #outages: (number | undefined)[] = [];
  /** The faults that keep servers out of the cluster, by server. */
  readonly #absences = new Map<string, number | undefined>();
  readonly #roles = new RoleWatch();
  /** Undefined between the end of a reign and the next election. */
  #leader: Node | undefined;
  #previous: Node | undefined;
  /** The servers that were last cut off together. */
  #minority: readonly Node[] = [];
  /** How many more messages the leader may exchange. */
  #budget = 0;
  #dueMicros = MAX_REIGN_MICROS;
  #deposedMicros: number | undefined;
  #failoverMicros: number | undefined;

  constructor(scene: Scene, random: Random) {
    this.#scene = scene;
    this.#random = random;
    this.#style = drawStyle(random, scene.servers.length);
  }

  see(event: Occurrence): void {
    const role = this.#roles.newRoleAt(event, this.#scene.nowMicros);
    if (role === 'leader') this.#crown(event.node);
    else if (this.#isHeard(event)) this.#budget--;
    else if (this.#isAdopting(event)) this.#interrupt(event.node);
    const isDue = this.#scene.nowMicros >= this.#dueMicros;
    if (this.#leader !== undefined) {
      if (this.#budget <= 0 || isDue) this.#depose(this.#leader);
    } else if (role === 'candidate' && this.#random.percent(this.#style.early)) this.#depose(event.node, 100);
    else if (isDue && this.#scene.hasPeers) this.#tryAgain();
    else if (isDue) this.#stirClients();
  }

  /** Whether an event is a message between the leader and a server on its side. */
  #isHeard(event: Occurrence): boolean {
    const { node, to } = event;
    if (!isBetweenServers(event) || (node !== this.#leader && to !== this.#leader)) return false;
    return !this.#scene.simulation.kernel.network.isCut(node.name, to!.name);
  }

  /** A follower takes over a new leader's state in several writes, and must survive a crash after any of them. */
  #isAdopting({ name, node }: Occurrence): boolean {
    const { interrupt } = this.#style;
    if (interrupt === 0 || name.event !== 'write' || name.number > 1 || this.#leader === undefined) return false;
    return node !== this.#leader && this.#random.percent(interrupt);
  }

  #interrupt({ name }: Node): void {
    this.#scene.strike({ kind: 'crash', targets: [name], durationMicros: 1 });
    this.#budget = 0;
  }

  #crown(leader: Node): void {
    const [scene, random, { stay, long, span, amnesia }] = [this.#scene, this.#random, this.#style];
    if (this.#leader === undefined && this.#deposedMicros !== undefined) {
      const micros = scene.nowMicros - this.#deposedMicros;
      this.#failoverMicros = Math.floor((3 * (this.#failoverMicros ?? micros) + micros) / 4);
    }
    // A leader that was elected by a minority must stay there for a while, or the others would simply follow it.
    if (!random.percent(stay) && !this.#minority.includes(leader)) this.#reconnect();
    const isLong = random.percent(long);
    const count = scene.servers.length;
    if (isLong) this.#budget = random.between(8, 24) * count;
    else this.#budget = random.percent(40) ? 0 : random.between(1, span * count);
    // The predecessor usually doesn't hear that it was deposed, so it keeps its own entries.
    const isDeaf = (node: Node): boolean => random.percent(node === this.#previous ? 85 : isLong ? 0 : 35);
    if (this.#budget > 0)
      this.#cut(
        [leader],
        scene.servers.filter((node) => node !== leader && isDeaf(node)),
      );
    if (amnesia > 0 && random.percent(amnesia)) {
      const targets = scene.targetsOf('power-loss').filter((name) => name !== leader.name);
      scene.strike({ kind: 'power-loss', targets, durationMicros: 1 });
    }
    this.#leader = this.#previous = leader;
    this.#dueMicros = scene.nowMicros + MAX_REIGN_MICROS;
    scene.isTakeover = true;
    this.#changeMembership();
  }

  /** No successor was elected. Perhaps the wrong server is cut off, or the cluster can't do without it. */
  #tryAgain(): void {
    const [scene, random] = [this.#scene, this.#random];
    this.#changeMembership();
    if (this.#outages.length === 0 || random.percent(60))
      return this.#depose((random.percent(60) ? this.#previous : undefined) ?? random.pick(scene.servers));
    this.#reconnect();
    this.#deposedMicros = undefined;
    this.#dueMicros = scene.nowMicros + random.below(this.#patienceMicros);
  }

  /**
   * Servers that never talk to each other hold no elections. Their clients run the protocol, and take over from each
   * other when their messages cross.
   */
  #stirClients(): void {
    const scene = this.#scene;
    const amounts = { perMillion: 1_000_000, micros: this.#random.between(...CROSSING_MICROS) };
    scene.strike({
      kind: 'reordering',
      targets: scene.targetsOf('reordering'),
      ...amounts,
      durationMicros: MAX_STRIKE_MICROS,
    });
    this.#dueMicros = scene.nowMicros + MAX_STRIKE_MICROS;
  }

  get #patienceMicros(): number {
    if (this.#failoverMicros === undefined) return FIRST_PATIENCE_MICROS;
    return Math.max(MIN_PATIENCE_MICROS, Math.floor((this.#style.patience * this.#failoverMicros) / 100));
  }

  /** Restores all links, except those of a server, and sometimes of the largest minority that includes it. */
  #depose(victim: Node, minorityPercent = 40): void {
    const [scene, random, { stop, silence, restart }] = [this.#scene, this.#random, this.#style];
    this.#reconnect();
    const others = random.shuffle(scene.servers.filter((node) => node !== victim));
    // The rest learn least if the victim's last companions go with it again.
    const companions = this.#minority.includes(victim) && random.percent(80) ? this.#minority : undefined;
    const side = companions ?? [
      victim,
      ...others.slice(0, random.percent(minorityPercent) ? (others.length >> 1) - 1 : 0),
    ];
    this.#minority = side.length > 1 ? side : [];
    const lost = { targets: [victim.name], isOnAllLinks: true, durationMicros: MAX_STRIKE_MICROS } as const;
    const silenced =
      this.#isHeard(scene.event) && random.percent(silence)
        ? scene.strike({ kind: 'lost-message', ...lost })
        : undefined;
    if (silenced !== undefined) this.#outages.push(silenced);
    else if (random.percent(stop) || scene.targetsOf('partition').length === 0) {
      const kind = random.pick(['pause', 'crash'] as const);
      this.#outages.push(
        scene.strike({ kind, targets: [victim.name], atMicros: 1, durationMicros: MAX_STRIKE_MICROS }),
      );
    } else
      this.#cut(
        side,
        others.filter((node) => !side.includes(node)),
      );
    if (random.percent(restart)) {
      const node = random.percent(50) ? victim : random.pick(scene.servers);
      scene.strike({ kind: 'power-loss', targets: [node.name], durationMicros: 1 });
    }
    // Only a failover that succeeds at the first attempt shows how long one takes.
    this.#deposedMicros = this.#leader === undefined ? undefined : scene.nowMicros;
    this.#leader = undefined;
    this.#dueMicros = scene.nowMicros + this.#patienceMicros;
    scene.victim = victim;
  }

  #cut(side: readonly Node[], others: readonly Node[]): void {
    if (others.length === 0) return;
    const [targets, rest] = [side.map(({ name }) => name), others.map(({ name }) => name)];
    // The delay lets a copy of an old message get through first.
    const interval = { atMicros: 1, durationMicros: MAX_STRIKE_MICROS };
    const direction = this.#random.percent(this.#style.mute) && ({ isOneWay: true } as const);
    this.#outages.push(
      this.#scene.strike({ kind: 'server-partition', targets, others: rest, ...direction, ...interval }),
    );
  }

  #reconnect(): void {
    for (const id of this.#outages.splice(0)) this.#scene.end(id);
  }

  /** Orders some servers to leave the cluster or to come back, if the fault model has membership changes. */
  #changeMembership(): void {
    const scene = this.#scene;
    for (const name of this.#random.shuffle(scene.targetsOf('membership-change')).slice(0, ORDERS_AT_ONCE)) {
      scene.end(this.#absences.get(name));
      if (this.#absences.delete(name) || this.#absences.size >= MAX_ABSENT_MEMBERS) continue;
      this.#absences.set(
        name,
        scene.strike({ kind: 'membership-change', targets: [name], durationMicros: MAX_STRIKE_MICROS }),
      );
    }
  }
}
