import { tablesOf } from '../../checkers/atomicity/differences.ts';
import { type Actor, isJob, isRequest, type Request, type ScheduleStep } from '../../checkers/atomicity/experiment.ts';
import { inOrder } from '../../checkers/atomicity/orders.ts';
import { sameValue } from '../../history/canonical.ts';
import type { Side } from './conflicts.ts';
import type { Examined, Experimenter } from './experimenter.ts';
import { hasSteps, pointOf, type UsualCall, usesData } from './profile.ts';
import { type Cut, Reduction } from './reduction.ts';
import { MAX_STALL_POINTS } from './statements.ts';
import type { TrialResult } from './trial-run.ts';

/** A statement in a loop is held and interrupted only this often. */
export const MAX_OCCURRENCES = 3;
/** The most schedules of a pair that hold both actors. Their number grows with the square of the conflicts. */
const MAX_DOUBLE_HOLDS = 16;

/** Two actors to race, after the requests that cause the jobs among them. */
export interface Pair {
  readonly before: readonly Request[];
  readonly actors: readonly [Actor, Actor];
}

export interface RaceOptions {
  /** Whether no schedule is skipped. */
  readonly isExhaustive: boolean;
  /** See `usageWritesOf`. */
  readonly usageWrites: ReadonlySet<string>;
}

interface PairOptions extends RaceOptions {
  /** Whether it is enough to hold one of the actors. */
  readonly isSymmetric: boolean;
}

export interface PairResult {
  /** Whether the service has handled the two one after the other in all races; undefined without any. */
  isSequential?: boolean;
  /** The number of schedules that were left out, although they are not like another one. */
  skipped: number;
  /** Set if the races were abandoned, since this request has an unknown job. */
  detached?: Request | undefined;
}

/** Runs two actors in both orders, and then in each schedule that could have another outcome. */
export async function racePair(experimenter: Experimenter, pair: Pair, options: RaceOptions): Promise<PairResult> {
  const { before, actors } = pair;
  const forward = await experimenter.runOrder(inOrder(...before, ...actors));
  const backward = await experimenter.runOrder(inOrder(...before, ...actors.toReversed()));
  const first = before.length;
  const second = before.length + 1;
  const runs = [forward, backward];
  // A job that changes nothing in either order has no result that could be wrong.
  const isIdle = (side: number): boolean =>
    [runs[side]!.trial.actors[first]!, runs[1 - side]!.trial.actors[second]!].every(
      (one) => isJob(one) && !one.hasWritten,
    );
  if (!options.isExhaustive && (isIdle(0) || isIdle(1))) return { skipped: 0 };
  const sideOf = (side: number): Side => ({
    asFirst: withoutUsage(runs[side]!.profiles[first]!.calls, options),
    asSecond: withoutUsage(runs[1 - side]!.profiles[second]!.calls, options),
  });
  const differences = experimenter.specification.compareData(forward.trial, backward.trial);
  const ordered = tablesOf(differences).map((table) => table.toLowerCase());
  const reduction = new Reduction([sideOf(0), sideOf(1)], ordered);
  const isSymmetric = !options.isExhaustive && areInterchangeable(experimenter, forward, backward);
  return new PairRaces(experimenter, pair, reduction, { ...options, isSymmetric }).run();
}

/** Whether two requests send the same, and the order of the two changes neither the calls, nor the data, nor the replies. */
function areInterchangeable({ specification }: Experimenter, forward: TrialResult, backward: TrialResult): boolean {
  const [one, other] = [forward, backward].map(({ trial: { actors, exchanges }, profiles }) => ({
    actors: actors.map((actor) => (isJob(actor) ? actor : actor.operation)),
    sent: exchanges?.flat().map(({ method, url, body }) => [method, url, body]),
    calls: profiles.map(({ calls }) => calls.map(({ name }) => name)),
  }));
  return sameValue(one, other) && specification.compareWith(forward.trial, backward.trial).differences.length === 0;
}

/** Such writes can still be held, but conflict with nothing. */
function withoutUsage(calls: readonly UsualCall[], { usageWrites }: RaceOptions): readonly UsualCall[] {
  return calls.map((call) => (usageWrites.has(call.name) ? { ...call, kind: 'other', reads: [], writes: [] } : call));
}

class PairRaces {
  readonly #experimenter: Experimenter;
  readonly #pair: Pair;
  readonly #options: PairOptions;
  readonly #reduction: Reduction;
  readonly #result: PairResult = { skipped: 0 };
  #differs = false;
  /** The hosts to which a held call has stopped the other actor too. */
  readonly #queuedAt = new Set<string>();

  constructor(experimenter: Experimenter, pair: Pair, reduction: Reduction, options: PairOptions) {
    this.#experimenter = experimenter;
    this.#pair = pair;
    this.#reduction = reduction;
    this.#options = options;
  }

  async run(): Promise<PairResult> {
    const { isExhaustive } = this.#options;
    const holds = this.#holds();
    // Without any call to hold, two requests can only start at once.
    if (holds.length === 0 && this.#pair.actors.every(isRequest)) await this.#perform([]);
    // A race may show new calls, and so make a hold necessary that was skipped before.
    const rest = new Set(holds);
    const isNeeded = (cut: Cut): boolean => isExhaustive || this.#reduction.isNew(cut) || this.#isAlwaysRaced(cut);
    for (let cut = holds.find(isNeeded); cut !== undefined; cut = [...rest].find(isNeeded)) {
      rest.delete(cut);
      if (isExhaustive || this.#callAt(cut).occurrence < MAX_OCCURRENCES) await this.#race(cut);
      else this.#result.skipped++;
    }
    // Holding the reply to the previous call delays a call without blocking its connection.
    const isNearQueue = ({ first, at }: Cut): boolean =>
      this.#reduction.calls[first]!.slice(at, at + 2).some(({ to }) => this.#queuedAt.has(to));
    await this.#holdReplies(holds.filter(isNearQueue));
    if (this.#result.isSequential && !isExhaustive) return this.#result;
    for (const cut of holds) await this.#holdHalfway(cut);
    await this.#overlapStatements();
    if (this.#pair.before.length === 2) await this.#overtake(holds);
    // If one hold has shown a bug, two mostly show the same bug again.
    if (isExhaustive || !this.#differs) await this.#holdBoth(holds);
    return this.#result;
  }

  /** One hold for each call. */
  #holds(): readonly Cut[] {
    return (this.#options.isSymmetric ? ([0] as const) : ([0, 1] as const)).flatMap((first) =>
      this.#reduction.sides[first].asFirst.map((_, at) => ({ first, at, otherAt: Infinity })),
    );
  }

  get #isSameOperation(): boolean {
    const [one, other] = this.#pair.actors.map((actor) => (isJob(actor) ? actor.job : actor.operation));
    return one === other;
  }

  /** No call shows the variables that requests share, so some schedules run although the calls commute. */
  #isAlwaysRaced({ first, at }: Cut): boolean {
    const isReader = (side: number): boolean => this.#reduction.calls[side]!.every(({ kind }) => kind !== 'write');
    const calls = this.#reduction.sides[first].asFirst;
    const isLast = at === calls.findLastIndex(usesData);
    if (!this.#isSameOperation) return isLast && (isReader(0) || isReader(1)) && this.#pair.actors.every(isRequest);
    return first === 0 && (isReader(0) || at === 0 || isLast || this.#options.usageWrites.has(calls[at]!.name));
  }

  async #race(cut: Cut): Promise<void> {
    const { first, otherAt } = cut;
    const other = 1 - first;
    const until = this.#reduction.calls[other]![otherAt];
    const rest = until === undefined ? [{ actor: other }] : [{ actor: other, until: pointOf(until) }, { actor: first }];
    const result = await this.#perform([{ actor: first, until: pointOf(this.#callAt(cut)) }, ...rest]);
    if (result?.wasQueued) this.#queuedAt.add(this.#callAt(cut).to);
    if (result === undefined || result.wasQueued || !result.trial.isDisturbed) return;
    const { length: start } = this.#pair.before;
    for (const side of [0, 1]) {
      const calls = withoutUsage(result.profiles[start + side]!.calls, this.#options);
      this.#reduction.learn(
        side,
        calls.filter(({ occurrence }) => occurrence < MAX_OCCURRENCES),
      );
    }
    const calls = result.trial.calls!.filter(
      (call) => call.actor === start + other && (usesData(call) || call.kind === 'commit'),
    );
    const at = calls.findIndex(({ fate }) => fate === 'blocked');
    const hasErrors = result.trial.calls!.some(({ reply }) => reply?.isError);
    const isLock = at >= 0 && calls[at]!.name === this.#reduction.calls[other]![at]?.name && !hasErrors;
    this.#reduction.add(cut, isLock ? at : undefined);
  }

  /** On a shared connection, as most Redis clients in Node have, a held call stops the other actor too. A held reply does not. */
  async #holdReplies(holds: readonly Cut[]): Promise<void> {
    for (const first of [0, 1]) {
      const own = holds.filter((cut) => cut.first === first && this.#callAt(cut).occurrence < MAX_OCCURRENCES);
      for (const cut of own) {
        await this.#perform([
          { actor: first, until: pointOf(this.#callAt(cut)), holdsReply: true },
          { actor: 1 - first },
        ]);
        if (this.#result.isSequential) break;
      }
    }
  }

  /** Runs the other actor at each stall point of a statement with several steps. */
  async #holdHalfway(cut: Cut): Promise<void> {
    const { isExhaustive } = this.#options;
    const { first, at } = cut;
    const call = this.#callAt(cut);
    if (!hasSteps(call) || this.#experimenter.service.snapshotOf(call.to)?.stallStatement === undefined) return;
    const conflicts = this.#reduction.conflicts.some((conflict) => conflict[first] === at);
    if (!isExhaustive && (!conflicts || call.occurrence >= MAX_OCCURRENCES)) return;
    const maxPoints = isExhaustive ? Infinity : MAX_STALL_POINTS;
    for (let stallPoint = 1; stallPoint <= maxPoints; stallPoint++) {
      const result = await this.#perform([{ actor: first, until: pointOf(call), stallPoint }, { actor: 1 - first }]);
      if (!result?.trial.calls!.some(({ fate }) => fate === 'held-halfway')) return;
    }
    this.#result.skipped++;
  }

  /** Some races, such as a deadlock, need two statements that commit by themselves to be halfway at the same time. */
  async #overlapStatements(): Promise<void> {
    const { isExhaustive } = this.#options;
    const isWhole = (call: UsualCall): boolean =>
      (call.kind === 'write' || call.runsCode) &&
      call.transaction === undefined &&
      (isExhaustive || call.occurrence === 0);
    for (const [i, one] of this.#reduction.sides[0].asFirst.entries())
      for (const [j, other] of this.#reduction.sides[1].asFirst.entries()) {
        if (!isWhole(one) || !isWhole(other) || one.to !== other.to) continue;
        const conflicts = this.#reduction.conflicts.some((calls) => sameValue(calls, [i, j]));
        if (isExhaustive || (conflicts && (hasSteps(one) || hasSteps(other))))
          await this.#perform([one, other].map((call, actor) => ({ actor, until: pointOf(call) })));
      }
  }

  /** A job that has begun before the second request has older data than the job of that request, and may write it last. */
  async #overtake(holds: readonly Cut[]): Promise<void> {
    const { before, actors } = this.#pair;
    for (const cut of holds) {
      const call = this.#callAt(cut);
      if (cut.at === 0 || (!this.#options.isExhaustive && (call.kind !== 'write' || call.occurrence > 0))) continue;
      const pair = cut.first === 0 ? this.#pair : { before: before.toReversed(), actors: actors.toReversed() };
      const steps = [{ actor: 0, until: pointOf(call) }, { actor: 1 }];
      await this.#experimenter.perform({ kind: 'race', ...pair, isStaggered: true, steps });
    }
  }

  async #holdBoth(holds: readonly Cut[]): Promise<void> {
    const { isExhaustive } = this.#options;
    const all = holds.flatMap((cut) =>
      this.#reduction.calls[1 - cut.first]!.map((_, otherAt) => ({ ...cut, otherAt })),
    );
    const distinct = this.#reduction.distinctAmong(all);
    const stride = Math.ceil(distinct.length / MAX_DOUBLE_HOLDS);
    const chosen = isExhaustive
      ? all.filter(({ at, otherAt }) => at > 0 && otherAt > 0)
      : distinct.filter((_, i) => i % stride === 0);
    if (!isExhaustive) this.#result.skipped += distinct.length - chosen.length;
    for (const cut of chosen) await this.#race(cut);
  }

  async #perform(steps: readonly ScheduleStep[]): Promise<Examined | undefined> {
    if (this.#result.detached !== undefined) return undefined;
    const result = await this.#experimenter.perform({ kind: 'race', ...this.#pair, steps });
    this.#result.detached = result.detached;
    this.#differs ||= result.differs;
    // An actor with one call cannot be interleaved in any service.
    if (result.trial.isDisturbed && steps.length > 0 && this.#reduction.calls[steps[0]!.actor]!.length > 1)
      this.#result.isSequential = (this.#result.isSequential ?? true) && this.#ranInTurn(result, steps[0]!.actor);
    return result;
  }

  /** Whether the second actor made its first call only after the first one was released and had made all of its own. */
  #ranInTurn({ trial, wasQueued }: Examined, first: number): boolean {
    const calls = trial.calls!.filter((call) => usesData(call) && call.actor >= this.#pair.before.length);
    // After the release, senders are guessed, so only the order of names counts.
    const alone = this.#reduction.sides[first]!.asFirst.filter(({ kind }) => kind !== 'commit');
    return wasQueued && alone.every(({ name }, i) => calls[i]?.name === name);
  }

  #callAt({ first, at }: Cut): UsualCall {
    return this.#reduction.calls[first]![at]!;
  }
}
