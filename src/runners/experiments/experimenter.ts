import { entriesOf } from '../../checkers/atomicity/accept.ts';
import { groupByCause } from '../../checkers/atomicity/causes.ts';
import { classify } from '../../checkers/atomicity/classify.ts';
import { summarize } from '../../checkers/atomicity/describe.ts';
import type { Difference } from '../../checkers/atomicity/differences.ts';
import {
  type Experiment,
  isJob,
  isRequest,
  type Job,
  nameExperiment,
  operationsOf,
  type Request,
  type SerialOrder,
} from '../../checkers/atomicity/experiment.ts';
import { type Finding, findingOf, mayBeRandom, MIN_REPEATS, repeatedAmong } from '../../checkers/atomicity/findings.ts';
import { whyNotRepeatable } from '../../checkers/atomicity/gaps.ts';
import { inOrder, ordersOf } from '../../checkers/atomicity/orders.ts';
import { cellAfter } from '../../checkers/atomicity/outcome.ts';
import { type Comparison, Specification } from '../../checkers/atomicity/specification.ts';
import { EXPERIMENTER, isComparable, type Trial, TRIAL } from '../../checkers/atomicity/trial.ts';
import { overlap } from './conflicts.ts';
import type { Pace } from './scheduler.ts';
import type { ServiceUnderTest } from './service-under-test.ts';
import { IDLE_MILLIS, TICK_MILLIS } from './timing.ts';
import { runTrial, type TrialResult } from './trial-run.ts';

/** The most trials of one experiment, and of a serial order that does not repeat. */
const MAX_TRIALS = 8;
/** The runs that a serial order gets to show an outcome that may be due to chance. */
const MAX_RANDOM_RUNS = 16;

/** Thrown to end the experiments when the user has interrupted the run. */
export class Stopped extends Error {}

export interface Examined extends TrialResult {
  /** Whether it has differed from all serial orders, even if only in accepted ways. */
  readonly differs: boolean;
}

/** Performs and records trials, and adds those that the checker will need to decide about them. */
export class Experimenter {
  readonly service: ServiceUnderTest;
  readonly specification: Specification;
  readonly findings: Finding[] = [];
  /** See `Limits.gaps`. */
  readonly gaps: Set<string> = new Set();
  /** The differences that need no further confirmation. */
  readonly #confirmed = new Set<string>();

  constructor(service: ServiceUnderTest) {
    this.service = service;
    this.specification = new Specification(entriesOf(service.test.workload.atomic!));
  }

  async runOrder(order: SerialOrder, pace: Pace = 'usual'): Promise<TrialResult> {
    const result = await this.#run(order, pace);
    this.#record(result.trial, false);
    if (result.hasOverlappingJob && order.actors.filter(isRequest).length > 1) await this.#checkSerial(result.trial);
    return result;
  }

  /** Jobs that share a connection overlap even in a serial order. It is trusted only if it ends as when each job runs at once. */
  async #checkSerial(run: Trial): Promise<void> {
    const requests = run.experiment.actors.filter(isRequest);
    const pollers = run.experiment.actors.filter((actor) => isJob(actor) && actor.isPoller);
    const jobsOf = (request: Request): readonly Job[] =>
      this.service.profiles.of(request)?.jobs.map((job) => ({ job, caller: request.caller })) ?? [];
    if (pollers.length + requests.flatMap(jobsOf).length === 0) return;
    for (const some of [requests, requests.toReversed()]) {
      const order = inOrder(...some.flatMap((request) => [request, ...jobsOf(request), ...pollers]));
      await this.#runOnce(order);
      if (this.specification.compareData(run, this.specification.runsOf(order).at(-1)!).length === 0) return;
    }
    this.gaps.add(
      `the jobs of ${operationsOf(run.experiment).join(' + ')} share a connection, and give another result when they overlap; to test them, give each job its own connection`,
    );
  }

  /** Runs a serial order until its outcomes repeat. Returns whether it can serve as a specification. */
  async stabilize(order: SerialOrder): Promise<boolean> {
    const { specification } = this;
    const count = (): number => specification.runsOf(order).length;
    const isStable = (): boolean => specification.repeats(order) && !whyNotRepeatable(specification, order);
    const limit = Math.max(MAX_TRIALS, specification.repeats(order) ? count() + 1 : 0);
    while (!isStable() && count() < limit) {
      // If two runs differ in a duration in seconds, a third one at once would make it look constant.
      if (count() === 2) await this.service.waiter.sleep(TICK_MILLIS);
      await this.runOrder(order, 'careful');
    }
    return isStable();
  }

  /** Performs an experiment, confirms any new difference, and returns its first trial. */
  async perform(experiment: Experiment): Promise<Examined> {
    const result = await this.#run(experiment, 'usual');
    const first = await this.#compareAndRecord(result.trial);
    if (first === undefined || first.differences.length === 0)
      return { ...result, differs: Boolean(first?.accepted.length) };
    // The name of an anomaly depends on what each actor does without the other.
    if (experiment.kind === 'race')
      for (const actor of experiment.actors) await this.#runOnce(inOrder(...experiment.before, actor));
    const isKnown = (): boolean => this.#keysOf(first).every((key) => this.#confirmed.has(key));
    if (!isKnown()) await this.#confirm(first);
    return { ...result, differs: isKnown() };
  }

  /** Repeats an experiment, and then its serial orders, in case the service has changed meanwhile. */
  async #confirm(first: Comparison): Promise<void> {
    const { specification, service } = this;
    const { experiment } = first.trial;
    const orders = ordersOf(first.trial).filter(({ actors }) => actors.length > 0);
    if (!orders.every((order) => specification.repeats(order))) return;
    const trials = [first.trial];
    const compared = (): readonly Comparison[] => trials.filter(isComparable).map((one) => specification.compare(one)!);
    const repeats = (): number => repeatedAmong(compared()).length;
    const repeat = async (again: Experiment): Promise<void> => {
      trials.push((await this.#run(again, 'careful')).trial);
      service.environment.calls.findsSources = false;
      await this.#compareAndRecord(trials.at(-1)!);
    };
    for (const repairMillis of this.#repairTimes(first))
      if (repeats() > 0) await repeat({ ...experiment, repairMillis });
    let attempts = 1;
    for (; attempts < MAX_TRIALS && repeats() > 0 && repeats() < MIN_REPEATS; attempts++) {
      service.environment.calls.findsSources = repeats() === MIN_REPEATS - 1;
      await repeat(experiment);
    }
    if (repeats() < 2) return;
    const mayBeChance = (): boolean =>
      attempts > MIN_REPEATS || first.differences.every(isReordering) || mayBeRandom(first, specification);
    do for (const order of orders) await this.runOrder(order, 'careful');
    while (repeats() > 0 && mayBeChance() && specification.runsOf(orders.at(-1)!).length < MAX_RANDOM_RUNS);
    for (const order of orders) await this.stabilize(order);
    const finding = findingOf(compared(), specification);
    if (repeats() >= MIN_REPEATS) for (const key of this.#keysOf(finding ?? first)) this.#confirmed.add(key);
    if (finding === undefined) return;
    this.findings.push(finding);
    if (groupByCause(this.findings).some(([one]) => one === finding))
      service.environment.progress(`found ${summarize(finding)}`);
  }

  /** Runs serial orders until one explains a trial: first those that have never run, and then again, to learn what varies. */
  async #compareAndRecord(trial: Trial): Promise<Comparison | undefined> {
    const orders = isComparable(trial) ? ordersOf(trial) : [];
    let comparison = orders.length === 0 ? undefined : this.specification.compare(trial);
    const steps = [
      ...orders.map((order) => () => this.#runOnce(order)),
      ...orders.flatMap((order) => (order.repairMillis ? [] : [() => this.stabilize(order)])),
    ];
    for (const step of steps) {
      if (comparison !== undefined && this.#isExplained(comparison)) break;
      await step();
      comparison = this.specification.compare(trial);
    }
    this.#record(trial, Boolean(comparison?.differences.length) || trial.unlockedRows.length > 0);
    return comparison;
  }

  /** Any word that has not repeated is masked in a random text, so one run of an order is not enough to compare such a text. */
  #isExplained({ serial, differences, accepted }: Comparison): boolean {
    if (differences.length + accepted.length > 0) return false;
    const { rows, replies } = this.specification.outcomeOf(serial);
    const cells = [...rows, ...replies.values()].flatMap((row) => [...(row.cells?.values() ?? [])]);
    const isCertain = cells.every(({ generated }) => generated.every(({ kind }) => kind === 'id' || kind === 'uuid'));
    return isCertain || this.specification.runsOf(serial.experiment as SerialOrder).length > 1;
  }

  /** The times that background work gets to finish or undo an interrupted request, or to retry a job. A short one comes first. */
  #repairTimes({ trial, differences }: Comparison): readonly number[] {
    const { traffic, profiles, test } = this.service;
    const { repairMillis } = test.workload.atomic!;
    const tables = [...trial.changes, ...differences].map(({ table }) => table.toLowerCase());
    const isPolled = [...traffic.pollers.keys()].some((job) =>
      profiles.of({ job, caller: 0 })?.calls.some(({ reads, runsCode }) => runsCode || overlap(reads, tables)),
    );
    const hasFailedJob =
      trial.changes.some(({ isRetried }) => isRetried) ||
      trial.calls!.some(({ actor, reply }) => isJob(trial.actors[actor]!) && reply?.isError);
    if (!hasFailedJob && !(trial.experiment.kind === 'interruption' && (isPolled || repairMillis))) return [];
    const limit = this.service.repairMillis;
    return limit > IDLE_MILLIS ? [IDLE_MILLIS, limit] : [limit];
  }

  #keysOf(comparison: Comparison): readonly string[] {
    const { experiment } = comparison.trial;
    const { kind } = classify(comparison, this.specification);
    const subject = [nameExperiment(experiment), operationsOf(experiment), kind].join();
    return comparison.differences.map(({ table, column, damage }) => [subject, table, column, damage].join());
  }

  async #runOnce(order: SerialOrder): Promise<void> {
    if (this.specification.runsOf(order).length === 0) await this.runOrder(order);
  }

  async #run(experiment: Experiment, pace: Pace): Promise<TrialResult> {
    if (this.service.environment.isStopped?.()) throw new Stopped();
    const { profiles } = this.service;
    const result = await runTrial(this.service, experiment, pace);
    for (const [i, actor] of result.trial.actors.entries())
      if (isJob(actor) && (experiment.kind === 'serial' || !profiles.of(actor)))
        profiles.learn(actor, result.profiles[i]!);
    return result;
  }

  /** The calls of all trials would be most of the history. */
  #record({ calls, exchanges, ...trial }: Trial, needsCalls: boolean): void {
    this.specification.add(trial);
    this.service.environment.record(EXPERIMENTER, 'info', TRIAL, needsCalls ? { ...trial, calls, exchanges } : trial);
  }
}

/** Whether two values may differ only in the order of a list, which may be sorted by random ids. */
function isReordering({ column, actual, expected }: Difference): boolean {
  if (column === undefined) return false;
  const [one, other] = [actual!, expected!].map((row) => cellAfter(row, column).shape);
  return one !== other && one!.split('').sort().join('') === other!.split('').sort().join('');
}
