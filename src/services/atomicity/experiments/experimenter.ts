import { groupByCause } from '../checker/causes.ts';
import { classify } from '../checker/classify.ts';
import { combinationsIn, coveredBy } from '../checker/combinations.ts';
import { summarizeFinding } from '../checker/describe.ts';
import type { Difference } from '../checker/differences.ts';
import {
  type Actor,
  type Experiment,
  faultOf,
  inOrder,
  isJob,
  isPoll,
  kindOf,
  nameExperiment,
  operationsOf,
  ordersAlone,
  waitMillisOf,
} from '../checker/experiment.ts';
import { type Finding, findingOf, mayBeRandom, MIN_REPEATS, repeatedAmong } from '../checker/findings.ts';
import { isFailedJob } from '../checker/flaws.ts';
import { whyNotRepeatable } from '../checker/gaps.ts';
import { isLost } from '../checker/lost-calls.ts';
import { orderKey } from '../checker/orders.ts';
import { cellAfter } from '../checker/outcome.ts';
import { Specification, type TrialComparison } from '../checker/specification.ts';
import { EXPERIMENTER, isComparable, jobStateOf, type TestScope, type Trial, TRIAL } from '../checker/trial.ts';
import type { Scheduler } from '../scheduler/scheduler.ts';
import { runTrial, type TrialResult } from '../scheduler/trial-run.ts';
import type { RacePair } from '../search/race-pairs.ts';
import { overlap } from './conflicts.ts';
import type { DataCall } from './data-call.ts';
import { ExperimentProgress } from './progress.ts';
import { Safeguards } from './safeguards.ts';
import type { ServiceUnderTest } from './service-under-test.ts';
import { PAUSE_MILLIS, TICK_MILLIS } from './timing.ts';

/** The maximum number of trials per experiment, and of runs for a serial order whose outcome keeps changing. */
const MAX_TRIALS = 8;
/** How many times to run a serial order to see whether it can produce a suspect outcome by chance. */
const MAX_RANDOM_RUNS = 16;

/** Thrown to end the experiments when the user has interrupted the run. */
export class Stopped extends Error {}

/** Runs and records trials, along with the serial runs and repeats that the checker needs to judge them. */
export class Experimenter {
  readonly service: ServiceUnderTest;
  readonly specification: Specification;
  /** Excludes warnings. */
  readonly findings: Finding[] = [];
  readonly safeguards: Safeguards;
  readonly scheduler: Scheduler;
  /** See `Limits.untested`. */
  readonly untested: Set<string> = new Set();
  /** The calls of all serial runs, each as its name with the kind of its actor. */
  readonly serialCalls: Set<string> = new Set();
  readonly progress: ExperimentProgress;
  /** The number of races and interruptions so far, excluding serial runs and repeats. */
  experimentCount = 0;
  /** See `Limits.skipped`. */
  skipped = 0;
  /** Plain serial runs that have not been searched for races yet, by order key. */
  readonly #unexplored = new Map<string, { readonly names: readonly string[]; readonly result: TrialResult }>();
  /** The latest run of each serial order. */
  readonly #latest = new Map<string, TrialResult>();
  /** The differences that are already confirmed. */
  readonly #confirmed = new Set<string>();
  /** Races that matched no serial order, even if only in accepted ways. Keyed by operations and subject kinds. */
  readonly #differing = new Set<string>();

  constructor(scheduler: Scheduler, scope: TestScope) {
    this.scheduler = scheduler;
    this.service = scheduler.service;
    const accepted = this.service.test.workload.atomic!;
    this.specification = new Specification(accepted, scope.tablesChangedWhileIdle);
    this.safeguards = new Safeguards(this.service);
    this.progress = new ExperimentProgress(this.service.environment);
    // For pairs that this copy does not test, rely on the baseline to know which ones would have differed.
    const isOwn = coveredBy([scope]);
    for (const { operations: names, needsFault } of accepted.baseline?.entries ?? [])
      if (names && !needsFault && !isOwn(names)) this.#differing.add(nameRace(names, names));
  }

  async runOrder(order: Experiment): Promise<TrialResult> {
    let result = await this.#run(order);
    // The scheduler waits for each new kind of silence once, and a job may time out meanwhile.
    const { actors, changes } = result.trial;
    if (changes.some(isFailedJob) && actors.some(({ wasDelayed }) => wasDelayed)) result = await this.#run(order);
    const judged = this.specification.judge(result.trial);
    if (judged.differences.length > 0) await this.#confirmFlaw(judged);
    // Keep a single operation's calls, since they show what its interrupted jobs should have done.
    else this.#record(result.trial, operationsOf(order).length === 1 && result.trial.actors.some(isJob));
    if (!order.isCold && !order.repairMillis && waitMillisOf(order) === 0 && order.steps.every(({ until }) => !until))
      this.#unexplored.set(orderKey(order), { names: operationsOf(order), result });
    this.#latest.set(orderKey(order), result);
    for (const { actor, calls } of result.runs) for (const call of calls) this.serialCalls.add(nameCall(actor, call));
    return result;
  }

  /** Returns a serial order's latest run, running it first if necessary. */
  async observe(order: Experiment): Promise<TrialResult> {
    return this.#latest.get(orderKey(order)) ?? this.runOrder(order);
  }

  /** Removes and returns a serial run that has not been searched for races, if its operations are wanted. */
  takeUnexplored(isWanted: (operations: readonly string[]) => boolean): TrialResult | undefined {
    for (const [key, { names, result }] of this.#unexplored) {
      if (!isWanted(names)) continue;
      this.#unexplored.delete(key);
      return result;
    }
    return undefined;
  }

  /** Whether an actor of this kind made this call in any serial run. */
  isOnSerialPath(actor: Actor, call: DataCall): boolean {
    return this.serialCalls.has(nameCall(actor, call));
  }

  /** Whether a race of any two of the subjects has already shown a difference. */
  hasDiffered(work: RacePair | Experiment): boolean {
    const subjects = 'kind' in work ? work.subjects.map((i) => work.actors[i]!) : [work.first, work.second];
    const groups = [subjects, ...subjects.map((_, i) => subjects.toSpliced(i, 1))];
    const all = operationsOf(
      'kind' in work ? work : inOrder(...new Set([...work.before, ...work.between, ...subjects])),
    );
    return [all, ...combinationsIn(all)].some((names) =>
      groups.some((group) => this.#differing.has(nameRace(names, group.map(kindOf)))),
    );
  }

  /** Runs a serial order until its outcomes repeat. Returns whether it can serve as a specification. */
  async stabilize(order: Experiment): Promise<boolean> {
    const { specification } = this;
    const count = (): number => specification.runsOf(order).length;
    const isStable = (): boolean => specification.repeats(order) && !whyNotRepeatable(specification, order);
    const limit = Math.max(MAX_TRIALS, specification.repeats(order) ? count() + 1 : 0);
    for (let runs = count(); !isStable() && runs < limit && !specification.isImpossible(order); runs++) {
      // If two runs differ in a duration in whole seconds, an immediate third run would make it look constant.
      if (count() === 2) await this.service.waiter.sleep(TICK_MILLIS);
      await this.runOrder(order);
    }
    return isStable();
  }

  /** Performs an experiment, confirms any new difference, and returns its first trial. */
  async perform(experiment: Experiment): Promise<TrialResult> {
    if (experiment.kind === 'serial') return this.runOrder(experiment);
    this.experimentCount++;
    const result = await this.#run(experiment);
    const compared = await this.#compareAndRecord(result.trial);
    if (compared === undefined || compared.differences.length + compared.accepted.length === 0) return result;
    const { kind, actors, subjects } = experiment;
    // Classifying the anomaly requires knowing what each actor does on its own.
    if (kind === 'race' && compared.differences.length > 0)
      for (const order of ordersAlone(experiment)) await this.observe(order);
    const isKnown = (): boolean => this.#keysOf(compared).every((key) => this.#confirmed.has(key));
    if (!isKnown()) await this.#confirm(compared);
    // A warning must not end the search for a worse outcome.
    if (kind === 'race' && isKnown() && compared.warning === undefined)
      this.#differing.add(
        nameRace(
          operationsOf(experiment),
          subjects.map((i) => kindOf(actors[i]!)),
        ),
      );
    return result;
  }

  /** Repeats an experiment, and then its nearest serial order, in case the service has changed meanwhile. */
  async #confirm(first: TrialComparison): Promise<void> {
    const { specification, service } = this;
    const { experiment } = first.trial;
    const orders = specification.ordersOf(first.trial).filter(({ actors }) => actors.length > 0);
    if (!orders.every((order) => specification.repeats(order))) return;
    const trials = [first.trial];
    const compared = (): readonly TrialComparison[] =>
      trials.filter(isComparable).map((one) => specification.compare(one)!);
    const repeats = (): number => repeatedAmong(compared()).length;
    const repeat = async (again: Experiment): Promise<void> => {
      trials.push((await this.#run(again)).trial);
      service.environment.calls.findsSources = false;
      // In live runs, every trial with repair time takes seconds, so don't repeat its serial orders.
      await this.#compareAndRecord(trials.at(-1)!, again === experiment || service.environment.isSimulated);
    };
    for (const repairMillis of experiment.repairMillis === undefined ? this.#repairTimes(first) : [])
      if (repeats() > 0) await repeat({ ...experiment, repairMillis });
    let attempts = 1;
    for (; attempts < MAX_TRIALS && repeats() > 0 && repeats() < MIN_REPEATS; attempts++) {
      service.environment.calls.findsSources = repeats() === MIN_REPEATS - 1;
      await repeat(experiment);
    }
    if (repeats() < 2) return;
    const mayBeChance = (): boolean =>
      attempts > MIN_REPEATS || first.differences.every(isReordering) || mayBeRandom(first, specification);
    const nearest = orders.find((order) => orderKey(order) === orderKey(first.serial.experiment)) ?? orders[0];
    if (nearest !== undefined) await this.runOrder(nearest);
    const hasChanged = nearest !== undefined && specification.variantsOf(nearest).length > 1;
    for (let runs = 2; runs < MAX_RANDOM_RUNS && repeats() > 0 && (mayBeChance() || (hasChanged && runs === 2)); runs++)
      for (const order of orders) await this.runOrder(order);
    for (const order of orders) await this.stabilize(order);
    const finding = findingOf(compared(), specification);
    if (repeats() >= MIN_REPEATS) for (const key of this.#keysOf(finding ?? first)) this.#confirmed.add(key);
    this.#announce(finding);
  }

  /** Gives background work time to repair a flawed serial run. Both are recorded together, in case the user interrupts. */
  async #confirmFlaw(first: TrialComparison): Promise<void> {
    const { specification } = this;
    const { experiment } = first.trial;
    const isFirst = specification.runsOf(experiment).every((run) => specification.judge(run).differences.length === 0);
    const repairMillis = this.service.longestPeriodMillis;
    const mayBeRepaired = isFirst && experiment.repairMillis !== repairMillis && this.#repairTimes(first).length > 0;
    const repaired = mayBeRepaired ? [(await this.#run({ ...experiment, repairMillis })).trial] : [];
    const runs = [first.trial, ...repaired];
    for (const run of runs) this.#record(run, true);
    if (isFirst)
      this.#announce(
        findingOf(
          runs.map((run) => specification.judge(run)),
          specification,
        ),
      );
  }

  #announce(finding: Finding | undefined): void {
    if (finding === undefined || finding.warning !== undefined) return;
    const causes = groupByCause(this.findings).length;
    this.findings.push(finding);
    if (groupByCause(this.findings).length > causes)
      this.service.environment.progress(`found ${summarizeFinding(finding)}`);
  }

  /** Runs serial orders until one explains the trial: new orders first, then repeats to learn what varies. */
  async #compareAndRecord(trial: Trial, mayRepeat = true): Promise<TrialComparison | undefined> {
    const ordersOf = (): readonly Experiment[] => (isComparable(trial) ? this.specification.ordersOf(trial) : []);
    let comparison = isComparable(trial) ? this.specification.compare(trial) : undefined;
    for (const step of mayRepeat ? (['observe', 'stabilize'] as const) : (['observe'] as const)) {
      // A run may rule out its own order, or add new ones.
      const tried = new Set<Experiment>();
      const next = (): Experiment | undefined => ordersOf().find((order) => !tried.has(order));
      for (let order = next(); order && !(comparison && this.#isExplained(comparison)); order = next()) {
        tried.add(order);
        await this[step](order);
        comparison = this.specification.compare(trial);
      }
    }
    this.#record(
      trial,
      comparison !== undefined &&
        [comparison.differences, comparison.accepted, comparison.exceptions].some(({ length }) => length > 0),
    );
    return comparison;
  }

  /** In random text, every word is masked until it repeats, so comparing it takes more than one serial run. */
  #isExplained({ serial, differences, accepted }: TrialComparison): boolean {
    if (differences.length + accepted.length > 0) return false;
    const { rows, replies } = this.specification.outcomeOf(serial);
    const cells = [...rows, ...replies.values()].flatMap((row) => [...(row.cells?.values() ?? [])]);
    const isCertain = cells.every(({ generated }) => generated.every(({ kind }) => kind === 'id' || kind === 'uuid'));
    return isCertain || this.specification.runsOf(serial.experiment).length > 1;
  }

  /** How long to let background work repair an interrupted request or retry a job. Live runs try a short wait first. */
  #repairTimes({ trial, differences }: TrialComparison): readonly number[] {
    const { experiment, actors } = trial;
    const { repairMillis } = this.service.test.workload.atomic!;
    const tables = [...trial.changes, ...differences].map(({ table }) => table.toLowerCase());
    const polls = [...this.scheduler.actorTable.pollers.values()].flatMap(({ calls }) => calls);
    const isPolled = polls.some(({ reads, runsCode }) => runsCode || reads.length === 0 || overlap(reads, tables));
    const hasFailedJob =
      trial.changes.some((change) => jobStateOf(change) === 'retrying') ||
      trial.calls!.some((call) => isJob(actors[call.actor]!) && (call.reply?.isError ?? isLost(call)));
    // An invariant may be waiting for any poller, since pollers are held back unless they are listed.
    const mayBeEarly = trial.brokenInvariants !== undefined && (polls.length > 0 || repairMillis !== undefined);
    const isRepairable =
      mayBeEarly || (faultOf(experiment) ? isPolled || repairMillis !== undefined : isPolled && actors.some(isPoll));
    if (!(hasFailedJob || isRepairable)) return [];
    const limit = this.service.repairMillis;
    return limit > PAUSE_MILLIS && !this.service.environment.isSimulated ? [PAUSE_MILLIS, limit] : [limit];
  }

  #keysOf(comparison: TrialComparison): readonly string[] {
    const { experiment } = comparison.trial;
    const { kind } = classify(comparison, this.specification);
    const subject = [nameExperiment(experiment), operationsOf(experiment), kind, comparison.warning?.name].join();
    return comparison.differences.map(({ table, column, damage }) => [subject, table, column, damage].join());
  }

  async #run(experiment: Experiment): Promise<TrialResult> {
    if (this.service.environment.isStopped?.()) throw new Stopped();
    const result = await runTrial(this.scheduler, experiment);
    this.progress.countTrial();
    this.safeguards.add(result);
    return result;
  }

  /** Records a trial. Calls are dropped unless needed, since they would make up most of the history. */
  #record(whole: Trial, needsCalls: boolean): void {
    const { calls: _calls, exchanges: _exchanges, ...rest } = whole;
    const trial = needsCalls ? whole : rest;
    this.specification.add(trial);
    this.service.environment.record(EXPERIMENTER, 'info', TRIAL, trial);
  }
}

function nameRace(operations: readonly string[], kinds: readonly string[]): string {
  return [operations.toSorted(), kinds.toSorted()].join('\n');
}

function nameCall(actor: Actor, { name, occurrence }: DataCall): string {
  return [kindOf(actor), name, occurrence > 0].join();
}

/** Whether two values may differ only in the order of a list, which may be sorted by random ids. */
function isReordering({ column, actual, expected }: Difference): boolean {
  if (column === undefined) return false;
  const [one, other] = [actual!, expected!].map((row) => cellAfter(row, column).shape);
  return one !== other && one!.split('').sort().join('') === other!.split('').sort().join('');
}
