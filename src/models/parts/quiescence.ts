import { Condition, type Host, type Task } from 'capcheck/unstable/simulation';

/** Number of heartbeats or renewals without any work after which a leader quiesces its group. */
const IDLE_ROUNDS = 8;

/**
 * Whether a replica is quiescent, like an idle range of CockroachDB: as a leader it lets its lease expire, and as a
 * follower it does not campaign. Only a leader without work quiesces a group, so one that fails earlier is replaced as
 * usual. A request, a due timer or a restart ends the state, and a failover then takes no longer than at other times.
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

  /** Counts a round of a leader, and returns whether it has been idle for long enough. */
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
