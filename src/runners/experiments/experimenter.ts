import { isComparable, repeatedAmong } from '../../checkers/atomicity/analysis.ts';
import { mainDifferences } from '../../checkers/atomicity/causes.ts';
import { placesOf, tablesOf } from '../../checkers/atomicity/differences.ts';
import {
  type Experiment,
  EXPERIMENTER,
  type ExperimentRequest,
  nameExperiment,
  type Trial,
  TRIAL,
} from '../../checkers/atomicity/experiment.ts';
import { whyNotRepeatable } from '../../checkers/atomicity/gaps.ts';
import { MIN_REPEATS, ordersOf, type Specification } from '../../checkers/atomicity/specification.ts';
import type { Call } from '../../history/call.ts';
import { canonicalText } from '../../history/canonical.ts';
import { isEffect } from '../../history/effects.ts';
import { LateWork } from './late-work.ts';
import { intersect, type Profile } from './profile.ts';
import { QueuedPairs } from './queued-pairs.ts';
import type { ServiceUnderTest } from './service-under-test.ts';
import { type TrialResult, TrialRun } from './trial-run.ts';

/** The most trials of one experiment, and of a serial order that does not repeat. */
const MAX_TRIALS = 8;
const MAX_SERIAL_RUNS = 5;
/** Between the first two runs of an order, so that times in whole seconds differ. */
export const REPEAT_AFTER_MILLIS = 1_000;
/** The time in which background work must repair an interrupted request. */
const REPAIR_MILLIS = 2_100;
/** In a trial that decides a verdict, a worker on a busy machine gets at least this time. */
const DECISIVE_TAIL_MILLIS = 200;

type Order = readonly ExperimentRequest[];

/** Performs and records trials, and adds those that the checker will need to decide about them. */
export class Experimenter {
  readonly lateWork: LateWork = new LateWork();
  readonly queuedPairs: QueuedPairs;
  readonly #service: ServiceUnderTest;
  readonly #specification: Specification;
  readonly #profiles = new Map<string, Profile>();
  /** The differences that have repeated, by their operations and columns. */
  readonly #confirmed = new Set<string>();
  /** The serial orders that have failed to explain a trial, and their runs with deferred work; both by their text. */
  readonly #mismatched = new Map<string, Order>();
  readonly #overtaken = new Set<string>();

  constructor(service: ServiceUnderTest, specification: Specification) {
    this.#service = service;
    this.#specification = specification;
    this.queuedPairs = new QueuedPairs(this.profileOf, (race) => this.#runAndExamine(race));
  }

  readonly profileOf = ({ operation, caller }: ExperimentRequest): Profile | undefined =>
    this.#profiles.get(`${operation}/${caller}`) ?? this.#profiles.get(`${operation}/${1 - caller}`);

  /** Runs a request alone, and learns its calls. */
  async observe(request: ExperimentRequest): Promise<void> {
    const key = `${request.operation}/${request.caller}`;
    let result = await this.#runOrder([request]);
    if (result.released.length > 0) result = await this.#findSharedCalls(request, key);
    const earlier = this.#profiles.get(key);
    this.#profiles.set(key, earlier === undefined ? result.profile : intersect(earlier, result.profile));
  }

  /** For a request that does nothing alone: its profile after another one, if it then writes. */
  async observeAfter(first: ExperimentRequest, request: ExperimentRequest): Promise<Profile | undefined> {
    const { trial, profile } = await this.#runOrder([first, request]);
    if (trial.replies[1]!.outcome !== 'ok') return undefined;
    const known = this.profileOf(request)!.calls.map(({ name }) => name);
    if (profile.calls.every(({ kind, name }) => kind !== 'write' && known.includes(name))) return undefined;
    const common = intersect(profile, (await this.#runOrder([first, request])).profile);
    // If it undoes the first request, the two together change nothing.
    const changed = [...common.changed, ...this.profileOf(first)!.changed];
    return common.calls.some(({ kind }) => kind === 'write') ? { ...common, changed } : undefined;
  }

  /** Runs two requests in both orders. Returns the profile of each after the other one. */
  async observeOrders(requests: Order): Promise<{ readonly asSecond: readonly Profile[]; readonly endAlike: boolean }> {
    const [one, other] = [await this.#runOrder(requests.toReversed()), await this.#runOrder(requests)];
    const endAlike = this.#specification.differences(one.trial, other.trial).length === 0;
    return { asSecond: [one.profile, other.profile], endAlike };
  }

  /** Runs a serial order until it has a usual outcome. Returns whether it can serve as a specification. */
  async stabilize(order: Order): Promise<boolean> {
    const specification = this.#specification;
    const isStable = (): boolean =>
      specification.repeats(order) && whyNotRepeatable(specification, specification.runsOf(order)) === undefined;
    const limit = Math.max(MAX_SERIAL_RUNS, specification.repeats(order) ? specification.runsOf(order).length + 1 : 0);
    while (!isStable() && specification.runsOf(order).length < limit) {
      // If two runs differ in a duration in seconds, a third one at once would make it look constant.
      if (specification.runsOf(order).length === 2) await this.#service.waiter.sleep(REPEAT_AFTER_MILLIS);
      await this.#runOrder(order);
    }
    return isStable();
  }

  /** Performs an experiment, and returns its first trial. */
  async perform(experiment: Experiment): Promise<Trial | undefined> {
    if (experiment.kind === 'interruption' && this.lateWork.includes(experiment.requests[0]!, experiment.at))
      return undefined;
    const result = await this.#runAndExamine(experiment);
    await this.queuedPairs.follow(result);
    return result.trial;
  }

  async #runAndExamine(experiment: Experiment): Promise<TrialResult> {
    const result = await this.#run(experiment);
    await this.#examine(result);
    return result;
  }

  /** If no serial order explains a trial, its experiment is repeated in turns with these orders. */
  async #examine({ trial, durationMillis, released }: TrialResult): Promise<void> {
    const specification = this.#specification;
    const { experiment } = trial;
    if (!isComparable(trial)) return this.#record(trial, false);
    const isDifferent = await this.#staysDifferent(trial);
    this.#record(trial, isDifferent);
    const key = `${nameExperiment(experiment)} ${placesOf(mainDifferences({ trial, ...specification.compare(trial) })).join()}`;
    if (!isDifferent || this.#confirmed.has(key)) return;
    const orders = ordersOf(trial);
    for (const order of orders) if (order.length > 1) this.#mismatched.set(canonicalText(order), order);
    for (const order of [...orders, ...experiment.requests.map((request) => [request])])
      if (!(await this.stabilize(order))) return;
    // A worker that could not be paused may have had more time, or less, than in the serial orders.
    if (released.length > 0 || this.#hasUnusualWrites(trial))
      for (const requests of orders)
        for (const from of requests.keys())
          await this.#runOrder(
            requests,
            requests.map((_, i) => (i < from ? 0 : Math.ceil(durationMillis))),
          );
    await this.overtakeLateWork();
    if (await this.#isRepaired(trial)) return;
    const trials = [trial];
    const repeats = (): number =>
      repeatedAmong(trials.filter(isComparable).map((one) => specification.compare(one))).length;
    while (repeats() > 0 && repeats() < MIN_REPEATS && MIN_REPEATS - repeats() <= MAX_TRIALS - trials.length) {
      const { calls } = this.#service.environment;
      calls.findsSources = repeats() === MIN_REPEATS - 1;
      const { trial: again } = await this.#run(experiment, true);
      calls.findsSources = false;
      this.#record(again, isComparable(again) && (await this.#staysDifferent(again)));
      trials.push(again);
    }
    if (repeats() < MIN_REPEATS) return;
    // The earlier runs of an order may all have had the same time in seconds, or the same day.
    for (const order of orders) {
      await this.#runOrder(order);
      await this.stabilize(order);
    }
    if (repeats() >= MIN_REPEATS) this.#confirmed.add(key);
  }

  /** For each pair with a difference, runs the serial orders in which the second request precedes late work of the first. */
  async overtakeLateWork(): Promise<void> {
    for (const [text, requests] of this.#mismatched)
      for (const defers of this.lateWork.startsOf(requests[0]!)) {
        if (this.#overtaken.has(text + defers)) continue;
        this.#overtaken.add(text + defers);
        const run = async (): Promise<void> =>
          this.#record((await this.#run({ kind: 'serial', requests, defers }, true)).trial, false);
        await run();
        await this.#service.waiter.sleep(REPEAT_AFTER_MILLIS);
        await run();
      }
  }

  /** Runs serial orders until one explains a trial: first those that have never run, and then the second time, for masks. */
  async #staysDifferent(trial: Trial): Promise<boolean> {
    const specification = this.#specification;
    for (const runs of [0, 1])
      for (const order of ordersOf(trial)) {
        const { result, serial } = specification.compare(trial);
        if (result === 'equal' && (runs > 0 || serial.some((one) => hasSameOutcomes(one, trial)))) return false;
        if (result === 'equal' && trial.experiment.kind === 'interruption') return false;
        if (specification.runsOf(order).length === runs) await this.#runOrder(order);
        if (runs > 0) await this.stabilize(order);
      }
    return specification.compare(trial).result === 'different';
  }

  /** Whether a worker finishes or undoes an interrupted request, as in a saga. */
  async #isRepaired(trial: Trial): Promise<boolean> {
    const specification = this.#specification;
    const { experiment, changes } = trial;
    if (experiment.kind !== 'interruption' || !changes.some(({ table }) => specification.tables.isPolled(table)))
      return false;
    const damageOf = (one: Trial): readonly string[] => {
      const { result, differences } = specification.compare(one);
      return result === 'different' ? tablesOf(differences) : [];
    };
    await this.#runOrder(experiment.requests, [REPAIR_MILLIS]);
    const { trial: later } = await this.#run({ ...experiment, gapMillis: REPAIR_MILLIS });
    this.#record(later, false);
    return isComparable(later) && !damageOf(later).some((table) => damageOf(trial).includes(table));
  }

  #hasUnusualWrites({ calls, replies }: Trial): boolean {
    const usual = new Set(replies.flatMap((reply) => this.profileOf(reply)!.calls.map(({ name }) => name)));
    return calls!.some(
      (call) => call.kind === 'write' && (!usual.has(call.name) || this.#service.traffic.isRoutine(call)),
    );
  }

  /** A request has stalled while background work was paused. Finds the calls that it needs, if it is not just slow. */
  async #findSharedCalls(request: ExperimentRequest, key: string): Promise<TrialResult> {
    const { traffic } = this.#service;
    this.#profiles.set(key, { ...(await this.#runOrder([request], [1])).profile, calls: [] });
    const shared = new Map<string, Call>();
    let result = await this.#run({ kind: 'serial', requests: [request] });
    for (let round = 0; result.released.length > 0 && round < MAX_TRIALS; round++) {
      for (const call of result.released) shared.set(`${call.from} ${call.name}`, call);
      for (const call of shared.values()) traffic.share(call, true);
      result = await this.#run(result.trial.experiment);
    }
    for (const call of shared.values()) {
      traffic.share(call, false);
      traffic.share(call, (await this.#run(result.trial.experiment)).released.length > 0);
    }
    result = await this.#runOrder([request]);
    this.#profiles.delete(key);
    return result;
  }

  async #runOrder(requests: Order, gapsMillis?: readonly number[]): Promise<TrialResult> {
    const result = await this.#run({ kind: 'serial', requests, ...(gapsMillis && { gapsMillis }) });
    this.#record(result.trial, false);
    return result;
  }

  async #run(experiment: Experiment, isDecisive = false): Promise<TrialResult> {
    const profileOf = (request: ExperimentRequest): Profile | undefined => {
      const profile = this.profileOf(request);
      if (profile === undefined || !this.lateWork.operations.includes(request.operation)) return profile;
      return { ...profile, tailMillis: Math.max(profile.tailMillis, isDecisive ? DECISIVE_TAIL_MILLIS : 1) };
    };
    const result = await new TrialRun(this.#service, profileOf).run(experiment);
    this.lateWork.learn(result.requests, result.profile.changed.some(isEffect));
    return result;
  }

  /** The calls of all trials would be most of the history. */
  #record({ calls, ...trial }: Trial, needsCalls: boolean): void {
    this.#specification.add(trial);
    this.#service.environment.record(EXPERIMENTER, 'info', TRIAL, needsCalls ? { ...trial, calls } : trial);
  }
}

function hasSameOutcomes(serial: Trial, { replies }: Trial): boolean {
  return replies.every(({ caller, outcome }) =>
    serial.replies.some((one) => one.caller === caller && one.outcome === outcome),
  );
}
