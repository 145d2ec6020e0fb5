import type { Combination } from '../checker/combinations.ts';
import { type Experiment, inOrder, isPoll, isRequest, kindOf, operationsOf } from '../checker/experiment.ts';
import { shareData } from '../experiments/conflicts.ts';
import { callPointOf, type DataCall, mayWrite } from '../experiments/data-call.ts';
import type { Experimenter } from '../experiments/experimenter.ts';
import type { TrialResult } from '../scheduler/trial-run.ts';
import { actorsOf, type ObservedOperation, pollsSharing, requestActorOf } from './operations.ts';
import {
  type FoundRacePair,
  nameRacePair,
  type RacePair,
  racePairsIn,
  sequenceOf,
  workersAmong,
} from './race-pairs.ts';
import { type RaceOptions, Races } from './races.ts';

/**
 * A combination's budget for optional races: `share` of its required races, but at least `minimum` divided by the
 * number of operations, so that small tests search more deeply.
 */
const BUDGET = { share: 0.3, minimum: 40 };

export interface SearchOptions extends RaceOptions {
  /** All operations with a repeatable outcome. Any of them may be the third request in a race. */
  readonly operations: readonly ObservedOperation[];
}

/** How a race pair compares with those that the search has seen. */
interface Novelty {
  readonly isNew: boolean;
  /** Whether these two kinds of actor have not met before. */
  readonly hasNewKinds: boolean;
  readonly isRepeat: boolean;
  /** The keys to mark as seen. */
  readonly keys: readonly string[];
}

/** Optional races share a budget. */
type Priority = 'required' | 'first optional' | 'optional' | 'skip';

/** Lower ranks run first. */
interface Optional {
  readonly rank: number;
  readonly work: RacePair | Experiment;
}

/**
 * Chooses the races for one combination. Every pair of actors that share data is raced with one preemption. Second
 * preemptions, third requests and later loop iterations share a budget.
 *
 * Combinations share no search state or budget. Otherwise a shard or `--touching` would search deeper than the full
 * test, and report old bugs that are missing from the baseline.
 */
export class CombinationSearch {
  readonly members: readonly ObservedOperation[];
  readonly names: Combination;
  /** The races with one preemption at a call. */
  readonly races: TrialResult[] = [];
  readonly #experimenter: Experimenter;
  readonly #options: SearchOptions;
  readonly #optional: Optional[] = [];
  /** The names, kinds and paths of the race pairs that have been run or planned. */
  readonly #seen = new Set<string>();
  /** The kinds and paths of race pairs that already occur in some pair, without a third request. */
  readonly #usualConflicts: ReadonlySet<string>;
  /** The kinds and paths of race pairs that occur when a member runs alone. */
  readonly #innerConflicts: ReadonlySet<string>;

  constructor(
    experimenter: Experimenter,
    members: readonly ObservedOperation[],
    usualConflicts: ReadonlySet<string>,
    options: SearchOptions,
  ) {
    this.members = members;
    this.names = members.map(({ name }) => name).sort();
    this.#experimenter = experimenter;
    this.#usualConflicts = usualConflicts;
    this.#options = options;
    const inner = members.flatMap(({ alone }) => racePairsIn(alone, options.isExhaustive));
    this.#innerConflicts = new Set(inner.flatMap(({ kinds, paths }) => [kinds, paths]));
  }

  get hasBackgroundWork(): boolean {
    return this.members.some(({ alone }) => alone.runs.length > 1);
  }

  /** Races the two requests of a pair. */
  async raceRequests(): Promise<void> {
    const [one, other] = this.members;
    const picksHost = this.members.every(({ alone }) => alone.runs[0]!.picksHost);
    for (const caller of this.#secondCallers)
      for (const instance of picksHost ? [1, 0] : [1])
        await this.#run({
          before: [],
          first: requestActorOf(one!.name, 0),
          between: [],
          second: { ...requestActorOf(other!.name, caller), instance },
        });
  }

  /** Caller 2 sends the same data as caller 0, as the second click of a double click does. */
  get #secondCallers(): readonly number[] {
    const [one, other] = this.members;
    return one === other && this.#experimenter.service.usesCaller(one!.name) ? [1, 2] : [1];
  }

  async raceBackgroundWork(): Promise<void> {
    const [one, other] = this.members;
    if (other === undefined) await this.#raceAllIn(one!.alone, true);
    else
      for (const order of this.#ordersOf(one!, other))
        await this.#raceAllIn(await this.#experimenter.observe(order), true);
    await this.followUp();
  }

  async raceFurther(): Promise<void> {
    const experimenter = this.#experimenter;
    const { isExhaustive, operations } = this.#options;
    await this.followUp();
    const budget = Math.max(BUDGET.minimum / operations.length, BUDGET.share * this.races.length);
    const limit = isExhaustive ? Infinity : experimenter.experimentCount + budget;
    while (this.#optional.length > 0) {
      const { work } = this.#optional.sort((a, b) => a.rank - b.rank).shift()!;
      // Once one preemption has exposed a bug, more preemptions usually just find the same bug again.
      if (!isExhaustive && experimenter.hasDiffered(work)) continue;
      if (experimenter.experimentCount >= limit) experimenter.skipped++;
      else await ('kind' in work ? experimenter.perform(work) : this.#run(work));
      await this.followUp();
    }
  }

  /** Searches new serial runs for races, since any of them may reveal a new job or code path. */
  async followUp(): Promise<void> {
    const take = (): TrialResult | undefined =>
      this.#experimenter.takeUnexplored((names) => names.length > 2 || names.join() === this.names.join());
    for (let result = take(); result !== undefined; result = take()) {
      await this.#raceAllIn(result, false);
      await this.#raceBranchesIn(result);
      const unseen: RacePair[] = [];
      for (const racePair of racePairsAfter(result, this.#options.operations)) {
        if (!this.#seen.has(nameRacePair(racePair))) unseen.push(racePair);
        this.#seen.add(nameRacePair(racePair));
      }
      this.#plan(unseen, 1);
    }
  }

  /** Both orders of two operations with their jobs, and then the pollers that may find work only after both. */
  #ordersOf(one: ObservedOperation, other: ObservedOperation): readonly Experiment[] {
    const pairs = this.#secondCallers.map((caller) => [actorsOf(one, 0), actorsOf(other, caller)]);
    return (one === other ? pairs : [pairs[0]!, pairs[0]!.toReversed()]).map(([first, second]) => {
      const polls = pollsSharing(this.#experimenter, second![0]!.caller, one.calls, other.calls);
      return inOrder(
        ...first!,
        ...second!,
        ...polls.filter(({ job }) => !second!.some((actor) => isPoll(actor) && kindOf(actor) === job)),
      );
    });
  }

  /** @param isRequired whether to race new paths regardless of the budget, as new pairs of kinds always are */
  async #raceAllIn(result: TrialResult, isRequired: boolean): Promise<void> {
    for (const racePair of racePairsIn(result, this.#options.isExhaustive)) {
      const novelty = this.#noveltyOf(racePair, result, isRequired);
      const priority = this.#priorityOf(racePair, novelty, isRequired);
      for (const key of novelty.keys) this.#seen.add(key);
      if (priority === 'skip') continue;
      if (priority !== 'required') this.#plan([racePair], priority === 'first optional' ? 0 : 1);
      // If an actor never appeared, a rare timer may have been mistaken for a job. Rerun the order to correct that.
      else if (!(await this.#run(racePair))) await this.#experimenter.runOrder(result.trial.experiment);
    }
  }

  #noveltyOf(racePair: FoundRacePair, result: TrialResult, isRequired: boolean): Novelty {
    const { first, between, second, kinds, paths, isRelated, hasIdlePoll } = racePair;
    const isOwn = (key: string): boolean => !this.#isRacedElsewhere(key, isRelated, result);
    // Each operation is already raced alone against each idle poller, so repeating that within pairs is optional.
    const isRepeat = hasIdlePoll && this.members.length > 1 && this.#innerConflicts.has(paths);
    const unseen = (key: string): readonly string[] => (this.#seen.has(key) ? [] : [key]);
    const newKinds = !isRepeat && isOwn(kinds) ? unseen(`${isRelated} ${kinds}`) : [];
    const newPaths = isOwn(paths) ? unseen(`${isRelated} ${between.length > 0} ${paths}`) : [];
    const isNewContext = isRequired && first.caller !== second.caller && !isPoll(first) && !isPoll(second);
    const newNames = newKinds.length + newPaths.length > 0 || isNewContext ? unseen(nameRacePair(racePair)) : [];
    return {
      isNew: newNames.length > 0,
      hasNewKinds: newKinds.length > 0,
      isRepeat,
      keys: [...newKinds, ...newPaths, ...newNames],
    };
  }

  #priorityOf(racePair: FoundRacePair, { isNew, hasNewKinds, isRepeat }: Novelty, isRequired: boolean): Priority {
    const { before, first, between, second } = racePair;
    if (!isNew) return 'skip';
    if (hasNewKinds) return 'required';
    const requests = [...before, first, ...between, second].filter(isRequest);
    // See `racesOnNewPath` for why jobs are not raced against a third request.
    if (requests.length > 2 && ![first, second].every(isRequest)) return 'skip';
    // Adding one actor's job to a failing race would only report the same bug under another name.
    const intruders = between.length > 0 && isRequest(second) ? [...between, second] : between;
    if (intruders.some((one) => this.#experimenter.hasDiffered({ ...racePair, second: one }))) return 'skip';
    if (!isRequired) return 'optional';
    if (isRequest(first) && between.some(isRequest)) return 'first optional';
    return isRepeat ? 'optional' : 'required';
  }

  /** Whether a smaller combination has the same race pair. */
  #isRacedElsewhere(key: string, isRelated: boolean, { trial }: TrialResult): boolean {
    if (operationsOf(trial.experiment).length > 2) return this.#usualConflicts.has(key);
    return this.members.length > 1 && isRelated && this.#innerConflicts.has(key);
  }

  /** A worker that processes a batch concurrently is one actor, but the items of the batch can race. */
  async #raceBranchesIn(result: TrialResult): Promise<void> {
    const sequence = sequenceOf(result);
    for (const [i, { actor, hasBranches, calls }] of sequence.entries()) {
      const order = inOrder(...workersAmong(sequence.slice(0, i + 1)));
      if (isRequest(actor) || !hasBranches || !actor.hasWritten) continue;
      if (operationsOf(order).length < this.members.length) continue;
      const key = ['branches', operationsOf(order), ...calls.map(({ name }) => name)].join();
      if (this.#seen.has(key)) continue;
      this.#seen.add(key);
      await this.#experimenter.perform({
        ...order,
        kind: 'race',
        subjects: [order.actors.length - 1],
        branches: 'interleaved',
      });
    }
  }

  /** Runs a race pair's races. Returns whether all of its actors appeared. */
  async #run(racePair: RacePair): Promise<boolean> {
    const races = new Races(this.#experimenter, racePair, this.#options);
    this.#seen.add(nameRacePair(racePair));
    await races.run();
    this.races.push(...races.results);
    this.#plan(
      races.results.flatMap((race) => racesOnNewPath(this.#experimenter, race, this.#options.operations)),
      0,
    );
    this.#plan(races.further(), 1);
    return races.results.every(({ trial }) => trial.actors.every(({ turns }) => turns));
  }

  /** Ranks optional work so that, wherever the budget ends, every list is sampled evenly and equally often. */
  #plan(list: readonly Optional['work'][], firstRank: number): void {
    const goldenRatio = (1 + Math.sqrt(5)) / 2;
    const ranked = list.map((work, i) => ({ work, rank: firstRank * (1 + ((i * goldenRatio) % 1) * list.length) }));
    this.#optional.push(...ranked);
  }
}

/**
 * Three-request races. There are too many to try them all, so we follow up on code paths that two requests exposed.
 *
 * A race may send an actor down a path that no serial run takes, such as a fallback. Races a third request there.
 */
function racesOnNewPath(
  experimenter: Experimenter,
  { trial, runs }: TrialResult,
  operations: readonly ObservedOperation[],
): readonly Experiment[] {
  const { experiment } = trial;
  const { actors, subjects, steps } = experiment;
  if (actors.filter(isRequest).length !== 2) return [];
  const { actor } = steps.find(({ until }) => until)!;
  const { calls, actor: finished } = runs[actor]!;
  // Skip jobs: a batch job is atomic per item, and a third request would see that it isn't atomic as a whole.
  if (!isRequest(finished)) return [];
  const caller = [2, 1, 0].find((free) => actors.filter(isRequest).every((one) => one.caller !== free))!;
  const start = calls.findIndex((call) => !experimenter.isOnSerialPath(finished, call));
  return (start < 0 ? [] : calls.slice(start + 1)).flatMap((call) =>
    operations
      .filter((third) => mayWrite(call) && shareData(calls.slice(start), third.calls))
      .map(({ name }) => ({
        ...experiment,
        actors: [...actors, requestActorOf(name, caller)],
        subjects: [actor, ...subjects.filter((one) => one !== actor), actors.length],
        steps: [...steps, { actor, until: callPointOf(call) }, { actor: actors.length }],
      })),
  );
}

/**
 * Race pairs that need an earlier request to set them up. Either the operation makes new writes after that request, or it
 * checks data before writing and may hit a limit on its third run.
 */
function racePairsAfter(result: TrialResult, operations: readonly ObservedOperation[]): readonly RacePair[] {
  const sequence = sequenceOf(result);
  const [earlier, later, third] = sequence.flatMap(({ actor, calls }) =>
    isRequest(actor) ? [{ ...actor, calls }] : [],
  );
  const operation = operations.find(({ name }) => name === later?.operation);
  if (later === undefined || third !== undefined || operation === undefined || !later.hasWritten) return [];
  const writes = (calls: readonly DataCall[]): readonly DataCall[] =>
    calls.filter((call) => mayWrite(call) && call.reply?.rows !== 0);
  const isNew = writes(later.calls).some(({ name }) => !writes(operation.calls).some((one) => one.name === name));
  const checks = later.calls.some((call) => call.kind === 'read' && !call.locks && shareData([call], later.calls));
  const others = isNew
    ? operations.filter((other) => other === operation || shareData(later.calls, other.calls))
    : checks && earlier!.operation === later.operation
      ? [operation]
      : [];
  const before = workersAmong(sequence.filter(({ actor }) => actor.turns![0] < later.turns![0]));
  // Callers 1 and 2 send different data, as the two callers of any race do. But if the later request needed an earlier one
  // with its own data, both racers need that too.
  const [first, second] = isNew && later.caller % 2 === earlier!.caller % 2 ? [2, 4] : [1, 2];
  return others.map(({ name }) => ({
    before: before.map((actor) => ({ ...actor, caller: 0 })),
    first: requestActorOf(later.operation, first),
    between: [],
    second: requestActorOf(name, second),
  }));
}
