import { callsOf, commutesWith, type Conflict, conflictsOf, type Side } from '../experiments/conflicts.ts';
import { isSamePoint, type DataCall } from '../experiments/data-call.ts';

/**
 * A two-actor schedule: the first actor runs until call `at`, the other runs until call `otherAt`, and then they finish
 * in the same order. Both are indexes into that side's `callsOf`, where Infinity means the end.
 */
export interface PreemptionPoint {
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
  readonly #performed: PreemptionPoint[] = [{ first: 0, at: Infinity, otherAt: Infinity }];
  /** The schedules in which the first actor's locks blocked the other actor. */
  readonly #blocking: PreemptionPoint[] = [];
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
  add(point: PreemptionPoint, blockedAt: number | undefined): void {
    if (blockedAt !== undefined && this.#transactionAt(point) !== undefined)
      this.#blocking.push({ ...point, otherAt: blockedAt + 1 });
    this.#performed.push(this.#asBlocked(point));
    this.#covered.add(this.#traceOf(this.#asBlocked(point)));
  }

  /**
   * Marks later preemptions as covered if this race shows that they would have the same outcome. Serial orders can't
   * show this when the actors take different paths in them, for example when the second request is refused.
   *
   * @param own the preempted actor's calls
   * @param intruder the calls of the other actor, which ran to completion during the preemption
   */
  addEquivalents(point: PreemptionPoint, own: readonly DataCall[], intruder: readonly DataCall[]): void {
    const serial = this.sides[point.first].asFirst;
    const isOnPath = (at: number): boolean =>
      at < Math.min(own.length, serial.length) && isSamePoint(own[at]!, serial[at]!);
    for (
      let { at } = point;
      isOnPath(at) && isOnPath(at + 1) && commutesWith(intruder, own[at]!, own, serial[at]!);
      at++
    )
      this.add({ ...point, at: at + 1 }, undefined);
  }

  isNew(point: PreemptionPoint): boolean {
    return !this.#covered.has(this.#traceOf(this.#asBlocked(point)));
  }

  /** Returns one preemption point per equivalence class that is not covered yet, skipping preemption points that a lock makes impossible. */
  distinctAmong(points: readonly PreemptionPoint[]): readonly PreemptionPoint[] {
    const possible = points.filter((point) => this.#asBlocked(point).otherAt === point.otherAt);
    const byTrace = new Map(possible.map((point) => [this.#traceOf(point), point]));
    return [...byTrace].flatMap(([trace, point]) => (this.#covered.has(trace) ? [] : [point]));
  }

  #analyze(): void {
    this.calls = this.sides.map(callsOf);
    this.conflicts = conflictsOf(this.sides, this.#ordered);
    this.#covered = new Set(this.#performed.map((point) => this.#traceOf(point)));
  }

  /** A lock that blocked the other actor once keeps blocking it until the transaction ends. */
  #asBlocked(point: PreemptionPoint): PreemptionPoint {
    const limits = this.#blocking.filter(
      (one) =>
        one.first === point.first && one.at <= point.at && this.#transactionAt(one) === this.#transactionAt(point),
    );
    return { ...point, otherAt: Math.min(point.otherAt, ...limits.map(({ otherAt }) => otherAt)) };
  }

  #transactionAt({ first, at }: PreemptionPoint): number | undefined {
    return this.calls[first]![at]!.transaction;
  }

  /** For each conflict, the actor whose call comes first. */
  #traceOf({ first, at, otherAt }: PreemptionPoint): string {
    const other = first === 0 ? 1 : 0;
    return this.conflicts.map((calls) => (calls[first] >= at && calls[other] < otherAt ? other : first)).join('');
  }
}
