import { callsOf, commutesWith, type Conflict, conflictsOf, type Side } from '../conflicts.ts';
import { isSamePoint, type DataCall } from '../data-call.ts';

/**
 * A two-actor schedule: the first actor runs until call `at`, the other runs until call `otherAt`, and then they finish
 * in the same order. Both are indexes into that side's `callsOf`, where Infinity means the end.
 */
export interface Cut {
  readonly first: 0 | 1;
  readonly at: number;
  readonly otherAt: number;
}

/**
 * A partial-order reduction. Schedules that order all conflicting calls the same way have the same outcome
 * (Mazurkiewicz, "Trace theory", 1986), so we run only one of them, and skip any that are equivalent to a serial order.
 */
export class Reduction {
  readonly sides: [Side, Side];
  /** The result of `callsOf` for each side. */
  calls: readonly (readonly DataCall[])[] = [];
  conflicts: readonly Conflict[] = [];
  readonly #ordered: readonly string[];
  readonly #performed: Cut[] = [{ first: 0, at: Infinity, otherAt: Infinity }];
  /** The schedules in which the first actor's locks blocked the other actor. */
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

  /** Adds calls that an actor made in a race but in neither serial order. */
  learn(side: number, calls: readonly DataCall[]): void {
    const added = calls.filter((call) => !this.calls[side]!.some((known) => isSamePoint(known, call)));
    if (added.length === 0) return;
    const { asFirst, asSecond } = this.sides[side]!;
    this.sides[side] = { asFirst, asSecond: [...asSecond, ...added] };
    this.#analyze();
  }

  /**
   * Records a completed schedule.
   *
   * @param blockedAt the call at which the other actor waited for a lock
   */
  add(cut: Cut, blockedAt: number | undefined): void {
    if (blockedAt !== undefined && this.#transactionAt(cut) !== undefined)
      this.#blocking.push({ ...cut, otherAt: blockedAt + 1 });
    this.#performed.push(this.#asBlocked(cut));
    this.#covered.add(this.#traceOf(this.#asBlocked(cut)));
  }

  /**
   * Marks later preemptions as covered if this race shows that they would have the same outcome. Serial orders can't
   * show this when the actors take different paths in them, for example when the second request is refused.
   *
   * @param own the preempted actor's calls
   * @param intruder the calls of the other actor, which ran to completion during the preemption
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

  /** Returns one cut per equivalence class that is not covered yet, skipping cuts that a lock makes impossible. */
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

  /** A lock that blocked the other actor once keeps blocking it until the transaction ends. */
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
