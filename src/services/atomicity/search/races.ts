import { sameValue } from '../../../history/canonical.ts';
import { hasSteps } from '../../definition/nodes/capabilities.ts';
import { differingTables } from '../checker/differences.ts';
import {
  type Actor,
  type Experiment,
  inOrder,
  isJob,
  isPoll,
  isRequest,
  kindOf,
  type ScheduleStep,
} from '../checker/experiment.ts';
import { shareData, type Side } from '../experiments/conflicts.ts';
import { callPointOf, type DataCall, isDurable, mayWrite, usesData } from '../experiments/data-call.ts';
import type { Experimenter } from '../experiments/experimenter.ts';
import { MAX_STALL_POINTS } from '../scheduler/statements.ts';
import type { TrialResult } from '../scheduler/trial-run.ts';
import type { RacePair } from './race-pairs.ts';
import { type PreemptionPoint, Reduction } from './reduction.ts';

/** A statement in a loop is always raced for this many iterations. Later iterations depend on the budget. */
export const MAX_OCCURRENCES = 3;

/** Requests that make no calls can't be preempted, so start them together this many times and hope they overlap. */
const SIMULTANEOUS_STARTS = 8;

export interface RaceOptions {
  /** Runs every schedule instead of skipping some. */
  readonly isExhaustive: boolean;
  /** See `timestampWritesOf`. */
  readonly timestampWrites: ReadonlySet<string>;
}

/** A step taken by one side of a race pair. */
type Move = Omit<ScheduleStep, 'actor'> & { readonly side: number };

/** The races of one race pair. */
export class Races {
  /** The trials with one preemption at a call. */
  readonly results: TrialResult[] = [];
  readonly #experimenter: Experimenter;
  readonly #racePair: RacePair;
  readonly #options: RaceOptions;
  readonly #actors: readonly Actor[];
  /** Each side's indexes into `#actors`. */
  readonly #sides: readonly (readonly number[])[];
  /** Preemption points that are too early, because the request has not queued the intruding job yet. */
  readonly #premature = new Set<PreemptionPoint>();
  #reduction!: Reduction;
  #points: readonly PreemptionPoint[] = [];

  constructor(experimenter: Experimenter, racePair: RacePair, options: RaceOptions) {
    const { before, first, between, second } = racePair;
    this.#experimenter = experimenter;
    this.#racePair = racePair;
    this.#options = options;
    this.#actors = [...before, first, ...between, second];
    this.#sides = [[before.length], [...this.#actors.keys()].slice(before.length + 1)];
  }

  /** Runs every single-preemption race whose outcome could differ from the serial orders and earlier races. */
  async run(): Promise<void> {
    const sharing = await this.#observe();
    const { isExhaustive } = this.#options;
    const { trial: serial } = await this.#experimenter.observe(inOrder(...this.#actors));
    if (this.#points.length === 0 && serial.actors.length === 2 && serial.actors.every(isRequest))
      for (let i = 0; i < SIMULTANEOUS_STARTS; i++) await this.#experimenter.perform(this.#raceOf([]));
    // A race may reveal new calls, which can make a previously skipped preemption necessary.
    const rest = new Set(
      this.#points.filter((point) => isExhaustive || this.#callAt(point).occurrence < MAX_OCCURRENCES),
    );
    const isNeeded = (point: PreemptionPoint): boolean =>
      isExhaustive || (!this.#premature.has(point) && (this.#reduction.isNew(point) || this.#isAlwaysRaced(point)));
    for (let point = [...rest].find(isNeeded); point !== undefined; point = [...rest].find(isNeeded)) {
      rest.delete(point);
      await this.#race(point);
    }
    // The checker doesn't trust the reduction, and requires at least one race for any two actors that share data.
    const hasRaced = this.results.some(
      ({ trial }) => trial.actors.some(({ heldTurn }) => heldTurn) && trial.actors.every(({ turns }) => turns),
    );
    if (sharing !== undefined && !hasRaced) await this.#race(sharing);
    await this.#raceWithinStatements();
  }

  /** The remaining races that the reduction calls for: later loop iterations, and races with two preemptions. */
  further(): readonly Experiment[] {
    const reduction = this.#reduction;
    const doubles = (this.#racePair.between.length > 0 ? [] : this.#points).flatMap((point) =>
      reduction.calls[1 - point.first]!.map((_, otherAt) => ({ ...point, otherAt })),
    );
    const inLoops = this.#points.filter((point) => this.#callAt(point).occurrence >= MAX_OCCURRENCES);
    const canOverlap = this.results.length === 0 || this.results.some(hasIntruded);
    const points = this.#options.isExhaustive
      ? doubles.filter(({ at, otherAt }) => at > 0 && otherAt > 0)
      : reduction.distinctAmong(canOverlap ? [...doubles, ...inLoops] : []);
    return points.map((point) => this.#raceOf(this.#movesOf(point)));
  }

  /** Learns the calls of both sides from their serial orders. Returns a preemption point between two calls that share data with the other side. */
  async #observe(): Promise<PreemptionPoint | undefined> {
    const { before, first, second, isOneWay } = this.#racePair;
    const { specification } = this.#experimenter;
    const at = before.length;
    const forward = await this.#experimenter.observe(inOrder(...this.#actors));
    const backward = isOneWay ? undefined : await this.#experimenter.observe(inOrder(...before, second, first));
    const [early, late] = backward?.trial.actors.slice(at) ?? [];
    const calls = [0, 1].map((side) => this.#callsOf(forward, side));
    let sides: readonly (0 | 1)[] = [0];
    let readyTurn = -1;
    if (backward !== undefined && early!.turns !== undefined && early!.turns[0] < (late!.turns?.[0] ?? Infinity)) {
      const [one, other] = [at + 1, at].map((position) => this.#withoutUsage(backward.runs[position]!.calls));
      const ordered = differingTables(specification.compareData(forward.trial, backward.trial)).map((table) =>
        table.toLowerCase(),
      );
      this.#reduction = new Reduction(
        [
          { asFirst: calls[0]!, asSecond: one! },
          { asFirst: other!, asSecond: calls[1]! },
        ],
        ordered,
      );
      if (this.#options.isExhaustive || !this.#areInterchangeable(forward, backward)) sides = [0, 1];
    } else {
      const sideOf = (side: number): Side => ({ asFirst: calls[side]!, asSecond: [] });
      this.#reduction = new Reduction([sideOf(0), sideOf(1)], ['*'], true);
      // A request's job cannot intrude before the request has queued it.
      if (isRequest(first)) readyTurn = forward.trial.actors[at + 1]!.readyTurn ?? -1;
    }
    this.#points = sides.flatMap((side) =>
      this.#reduction.sides[side].asFirst.flatMap(({ turn }, i) =>
        turn > readyTurn ? [{ first: side, at: i, otherAt: Infinity }] : [],
      ),
    );
    const all = [0, 1].map((side) => [
      forward.runs[this.#sides[side]!.at(-1)!]!.calls,
      backward?.runs[at + 1 - side]!.calls ?? [],
    ]);
    const isShared = (side: number): boolean =>
      all[side]!.some(
        (own) => own.filter((call) => call.kind !== 'commit' && shareData([call], all[1 - side]!.flat())).length > 1,
      );
    const inner = this.#points.filter((point) => point.at > 0);
    return isShared(0) || isShared(1) ? (inner.findLast((point) => isShared(point.first)) ?? inner.at(-1)) : undefined;
  }

  /** Whether both actors send the same request, and swapping them changes no calls, data or replies. */
  #areInterchangeable(forward: TrialResult, backward: TrialResult): boolean {
    const [one, other] = [forward, backward].map(({ trial: { actors, exchanges }, runs }) => ({
      actors: actors.map((actor, i) =>
        isJob(actor) && !actor.isPoller && i < this.#actors.length ? [actor.job, actor.caller] : kindOf(actor),
      ),
      sent: exchanges?.flat().map(({ method, url, body }) => [method, url, body]),
      calls: runs.map(({ calls }) => calls.map(({ name }) => name)),
    }));
    if (!sameValue(one, other)) return false;
    // Of two identical requests, whichever runs first may get a different reply from the second.
    const actors = backward.trial.actors.map((actor, i) => ({ ...actor, caller: forward.trial.actors[i]!.caller }));
    return [backward.trial, ...(one!.sent?.length ? [{ ...backward.trial, actors }] : [])].some(
      (trial) => this.#experimenter.specification.compareWith(forward.trial, trial).differences.length === 0,
    );
  }

  /** Shared variables are invisible in calls, so some schedules are run even though their calls commute. */
  #isAlwaysRaced({ first, at }: PreemptionPoint): boolean {
    const racePair = this.#racePair;
    const isReader = (side: number): boolean => this.#reduction.calls[side]!.every(({ kind }) => kind !== 'write');
    const calls = this.#reduction.sides[first].asFirst;
    const isLast = at === calls.findLastIndex(usesData);
    const areRequests = this.#actors.length === 2 && this.#actors.every(isRequest);
    if (kindOf(racePair.first) !== kindOf(racePair.second))
      return areRequests && isLast && (isReader(0) || isReader(1));
    if (!areRequests) return first === 0 && isLast && isJob(racePair.first);
    return first === 0 && (isReader(0) || at === 0 || isLast || this.#options.timestampWrites.has(calls[at]!.name));
  }

  async #race(point: PreemptionPoint): Promise<void> {
    const { first, at } = point;
    const other = 1 - first;
    const result = await this.#experimenter.perform(this.#raceOf(this.#movesOf(point)));
    if (!result.trial.wasPreempted) return;
    this.results.push(result);
    const waits = this.#sides[other]!.map((position) => result.runs[position]!.waitedFor);
    if (waits.includes('connection')) {
      // On a shared connection, a held call stops the other side too. A held reply lets the other side's call get ahead.
      const previous = this.#reduction.calls[first]![at - 1];
      if (previous === undefined) return;
      await this.#experimenter.perform(
        this.#raceOf([{ side: first, until: callPointOf(previous), holdsReply: true }, { side: other }]),
      );
      return;
    }
    for (const side of [0, 1])
      this.#reduction.learn(
        side,
        this.#callsOf(result, side).filter(({ occurrence }) => occurrence < MAX_OCCURRENCES),
      );
    if (await this.#wasPremature(point, result)) return;
    if (waits.includes('memory') || !hasIntruded(result)) return;
    const calls = this.#callsOf(result, other);
    const blocked = calls.findIndex(({ fate }) => fate === 'blocked');
    const hasErrors = result.trial.calls!.some(({ reply }) => reply?.isError);
    const isLock = blocked >= 0 && calls[blocked]!.name === this.#reduction.calls[other]![blocked]?.name && !hasErrors;
    this.#reduction.add(point, isLock ? blocked : undefined);
    const haveAllRun = this.#sides[other]!.every((i) => hasRunMeanwhile(result, i) && !result.runs[i]!.waitedFor);
    if (haveAllRun && blocked < 0 && !hasErrors)
      this.#reduction.addEquivalents(point, this.#callsOf(result, first), calls);
  }

  /**
   * Whether the request was preempted before it queued its job. Queues hand out one job at a time, so serial runs don't
   * show when later jobs were queued. The job can't appear before the request's next durable write or its known start.
   */
  async #wasPremature(point: PreemptionPoint, result: TrialResult): Promise<boolean> {
    const { first } = this.#racePair;
    const isMissing = (i: number): boolean =>
      isJob(this.#actors[i]!) &&
      !isPoll(this.#actors[i]) &&
      this.#actors[i].caller === first.caller &&
      !hasRunMeanwhile(result, i);
    const missing = point.first === 0 && isRequest(first) ? this.#sides[1]!.find(isMissing) : undefined;
    if (missing === undefined || result.runs.some(({ waitedFor }) => waitedFor === 'memory')) return false;
    const { trial, runs } = await this.#experimenter.observe(inOrder(...this.#actors));
    const { calls } = runs[this.#sides[0]![0]!]!;
    const cause = calls.findIndex(
      (call, i) => i >= point.at && (isDurable(call, calls) || call.turn === trial.actors[missing]!.readyTurn),
    );
    for (const later of this.#points)
      if (later.first === 0 && later.at > point.at && (cause < 0 || later.at <= cause)) this.#premature.add(later);
    return true;
  }

  /** Preempts multi-step statements at each stall point. Some deadlocks need two statements halfway done at once. */
  async #raceWithinStatements(): Promise<void> {
    const { isExhaustive } = this.#options;
    const experimenter = this.#experimenter;
    const { conflicts, sides } = this.#reduction;
    if (this.#racePair.between.length > 0) return;
    for (const point of this.#points) {
      const call = this.#callAt(point);
      if (!hasSteps(call) || experimenter.service.capabilitiesOf(call.to).preemption === undefined) continue;
      if (
        !isExhaustive &&
        (call.occurrence >= MAX_OCCURRENCES || !conflicts.some((pair) => pair[point.first] === point.at))
      )
        continue;
      for (let stallPoint = 1; stallPoint <= (isExhaustive ? Infinity : MAX_STALL_POINTS); stallPoint++) {
        const { trial } = await experimenter.perform(
          this.#raceOf([{ side: point.first, until: callPointOf(call), stallPoint }, { side: 1 - point.first }]),
        );
        if (!trial.calls!.some(({ fate }) => fate === 'held-halfway')) break;
        if (stallPoint === MAX_STALL_POINTS && !isExhaustive) experimenter.skipped++;
      }
    }
    const isWhole = (call: DataCall): boolean =>
      mayWrite(call) && call.transaction === undefined && (isExhaustive || call.occurrence === 0);
    for (const [i, one] of sides[0].asFirst.entries())
      for (const [j, other] of sides[1].asFirst.entries()) {
        const isRisky = (hasSteps(one) || hasSteps(other)) && conflicts.some((pair) => sameValue(pair, [i, j]));
        if (isWhole(one) && isWhole(other) && one.to === other.to && (isExhaustive || isRisky))
          await experimenter.perform(
            this.#raceOf([
              { side: 0, until: callPointOf(one) },
              { side: 1, until: callPointOf(other), overlaps: true },
            ]),
          );
      }
  }

  #movesOf(point: PreemptionPoint): readonly Move[] {
    const until = this.#reduction.calls[1 - point.first]![point.otherAt];
    return [
      { side: point.first, until: callPointOf(this.#callAt(point)) },
      { side: 1 - point.first, ...(until && { until: callPointOf(until) }) },
    ];
  }

  #raceOf(moves: readonly Move[]): Experiment {
    const steps = moves.flatMap(({ side, ...move }) => this.#sides[side]!.map((actor) => ({ actor, ...move })));
    const subjects = this.#sides.map((positions) => positions.at(-1)!);
    return {
      kind: 'race',
      actors: this.#actors,
      subjects,
      steps: [...inOrder(...this.#racePair.before).steps, ...steps],
    };
  }

  #callsOf({ runs }: TrialResult, side: number): readonly DataCall[] {
    return this.#withoutUsage(this.#sides[side]!.flatMap((position) => runs[position]!.calls));
  }

  /** Makes usage writes conflict with nothing. An actor can still be preempted at them. */
  #withoutUsage(calls: readonly DataCall[]): readonly DataCall[] {
    return calls.map((call) =>
      this.#options.timestampWrites.has(call.name) ? { ...call, kind: 'other', reads: [], writes: [] } : call,
    );
  }

  #callAt({ first, at }: PreemptionPoint): DataCall {
    return this.#reduction.calls[first]![at]!;
  }
}

/** Whether a race's other subject sent a call while the first was preempted. */
export function hasIntruded(race: TrialResult): boolean {
  const { steps, subjects } = race.trial.experiment;
  const other = subjects.find((subject) => subject !== steps.find(({ until }) => until)!.actor)!;
  return race.runs[other]!.waitedFor === 'connection' || hasRunMeanwhile(race, other);
}

function hasRunMeanwhile({ trial, runs }: TrialResult, position: number): boolean {
  const { actor, until } = trial.experiment.steps.find((step) => step.until)!;
  const resumed = runs[actor]!.calls.find((call) => sameValue(callPointOf(call), until))?.turn ?? Infinity;
  return runs[position]!.calls.some(({ turn }) => turn < resumed);
}
