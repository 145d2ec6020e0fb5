import { Condition, type Host, type Task } from 'capcheck/unstable/simulation';

/** A leader quiesces its group after this many consecutive heartbeats or lease renewals without any work. */
const IDLE_ROUNDS = 8;

/**
 * Tracks whether a replica is quiescent (asleep), like an idle range in CockroachDB. A quiescent leader lets its lease
 * expire, and a quiescent follower starts no elections.
 * Only an idle leader quiesces its group, so a leader that fails while busy is replaced as usual. A request, a timer or
 * a restart wakes the replica, and failover then takes no longer than usual.
 */
export class Quiescence {
  readonly #host: Host;
  readonly #woken: Condition;
  #until = 0;
  #idleRounds = 0;

  constructor(host: Host) {
    this.#host = host;
    this.#woken = new Condition(host, 'work for its group');
  }

  get isQuiescent(): boolean {
    return this.#host.now() < this.#until;
  }

  /** Counts one heartbeat or lease renewal, and returns whether the leader has been idle long enough to quiesce. */
  countRound(): boolean {
    return ++this.#idleRounds > IDLE_ROUNDS;
  }

  /** @param until the time of the next timer, by this server's clock; Infinity if there is none */
  enter(until: number): void {
    this.#until = until;
  }

  wake(): void {
    this.#until = 0;
    this.#idleRounds = 0;
    this.#woken.notify();
  }

  /** Waits until the replica is no longer quiescent. */
  *ended(): Task<void> {
    while (this.isQuiescent) yield* this.#woken.wait(this.#until - this.#host.now());
  }
}
