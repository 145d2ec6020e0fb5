import { callsOf, commutesWith, type Conflict, conflictsOf, type Side } from '../conflicts.ts';
import { isSamePoint, type DataCall } from '../data-call.ts';

/**
 * A schedule of two actors: the first one runs until its call `at`, the other one until its call `otherAt`, and then each runs
 * to its end in the same order. Both are positions in `callsOf` a side; Infinity is its end.
 */
export interface Cut {
  readonly first: 0 | 1;
  readonly at: number;
  readonly otherAt: number;
}

/**
 * A partial-order reduction. Two schedules that put all conflicting calls in the same order have the same outcome
 * (Mazurkiewicz, "Trace theory", 1986), so only one of them is needed, and none that is like a serial order.
 */
export class Reduction {
  readonly sides: [Side, Side];
  /** `callsOf` each side. */
  calls: readonly (readonly DataCall[])[] = [];
  conflicts: readonly Conflict[] = [];
  readonly #ordered: readonly string[];
  readonly #performed: Cut[] = [{ first: 0, at: Infinity, otherAt: Infinity }];
  /** The schedules in which the locks of the first actor have stopped the other one. */
  readonly #blocking: Cut[] = [];
  #covered = new Set<string>();

  /**
   * @param ordered see `conflictsOf`
   * @param isOneWay set if no serial order begins with the second side
   */
  constructor(sides: readonly [Side, Side], ordered: readonly string[], isOneWay = false) {
    if (!isOneWay) this.#performed.push({ first: 1, at: Infinity, otherAt: Infinity });
    this.sides = [...sides];
    this.#ordered = ordered;
    this.#analyze();
  }

  /** Adds the calls that an actor has made in a race, but in neither serial order. */
  learn(side: number, calls: readonly DataCall[]): void {
    const added = calls.filter((call) => !this.calls[side]!.some((known) => isSamePoint(known, call)));
    if (added.length === 0) return;
    const { asFirst, asSecond } = this.sides[side]!;
    this.sides[side] = { asFirst, asSecond: [...asSecond, ...added] };
    this.#analyze();
  }

  /** Notes a schedule that has run. @param blockedAt the call at which the other actor has waited for a lock */
  add(cut: Cut, blockedAt: number | undefined): void {
    if (blockedAt !== undefined && this.#transactionAt(cut) !== undefined)
      this.#blocking.push({ ...cut, otherAt: blockedAt + 1 });
    this.#performed.push(this.#asBlocked(cut));
    this.#covered.add(this.#traceOf(this.#asBlocked(cut)));
  }

  /**
   * Notes the later preemptions that a race has shown to have its own outcome. The serial orders cannot show that if the
   * actors take other paths there, as when the second of two requests is refused.
   *
   * @param own the calls of the preempted actor
   * @param intruder the calls of the other actor, which has run to its end meanwhile
   */
  addEquivalents(cut: Cut, own: readonly DataCall[], intruder: readonly DataCall[]): void {
    const serial = this.sides[cut.first].asFirst;
    const isOnPath = (at: number): boolean =>
      at < Math.min(own.length, serial.length) && isSamePoint(own[at]!, serial[at]!);
    for (let { at } = cut; isOnPath(at) && isOnPath(at + 1) && commutesWith(intruder, own[at]!, own, serial[at]!); at++)
      this.add({ ...cut, at: at + 1 }, undefined);
  }

  isNew(cut: Cut): boolean {
    return !this.#covered.has(this.#traceOf(this.#asBlocked(cut)));
  }

  /** One of each new kind, without those that a lock prevents. */
  distinctAmong(cuts: readonly Cut[]): readonly Cut[] {
    const possible = cuts.filter((cut) => this.#asBlocked(cut).otherAt === cut.otherAt);
    const byTrace = new Map(possible.map((cut) => [this.#traceOf(cut), cut]));
    return [...byTrace].flatMap(([trace, cut]) => (this.#covered.has(trace) ? [] : [cut]));
  }

  #analyze(): void {
    this.calls = this.sides.map(callsOf);
    this.conflicts = conflictsOf(this.sides, this.#ordered);
    this.#covered = new Set(this.#performed.map((cut) => this.#traceOf(cut)));
  }

  /** A lock that has stopped the other actor once does so until the end of its transaction. */
  #asBlocked(cut: Cut): Cut {
    const limits = this.#blocking.filter(
      (one) => one.first === cut.first && one.at <= cut.at && this.#transactionAt(one) === this.#transactionAt(cut),
    );
    return { ...cut, otherAt: Math.min(cut.otherAt, ...limits.map(({ otherAt }) => otherAt)) };
  }

  #transactionAt({ first, at }: Cut): number | undefined {
    return this.calls[first]![at]!.transaction;
  }

  /** For each conflict, the actor whose call comes first. */
  #traceOf({ first, at, otherAt }: Cut): string {
    const other = first === 0 ? 1 : 0;
    return this.conflicts.map((calls) => (calls[first] >= at && calls[other] < otherAt ? other : first)).join('');
  }
}
