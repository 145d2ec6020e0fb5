import { isDependency, isSupervised } from '../../definition/tests/test.ts';
import { type Combination, nameCombination } from '../checker/combinations.ts';
import { type Experiment, faultOf, inOrder, nameExperiment } from '../checker/experiment.ts';
import { repliesOf } from '../checker/trial.ts';
import { readsThenWrites, shareData } from '../experiments/conflicts.ts';
import { callPointOf, mayWrite } from '../experiments/data-call.ts';
import type { Experimenter } from '../experiments/experimenter.ts';
import type { TrialResult } from '../scheduler/trial-run.ts';
import { CombinationSearch, type SearchOptions } from './combination-search.ts';
import { racePairsAfterExpiry, worksAfterExpiry } from './expiry.ts';
import { callFaultsOf, slowRacesAfter } from './faults.ts';
import { type ObservedOperation, pollsSharing, requestActorOf } from './operations.ts';
import { conflictKeysAmong, type RacePair, sequenceOf } from './race-pairs.ts';
import { Races } from './races.ts';

/** Restarts are expensive, so all operations share this many cold-start races. Each gets at least one. */
const MAX_COLD_RACES = 4;

/**
 * Goes through the combinations in phases, so that the likeliest bugs are found first if time runs out: races with one
 * preemption, then races of background work, then deeper schedules, and then faults.
 */
export class ExperimentSearch {
  readonly #experimenter: Experimenter;
  readonly #options: SearchOptions;
  readonly #pairs: readonly CombinationSearch[];
  readonly #singles: readonly CombinationSearch[];

  constructor(experimenter: Experimenter, combinations: readonly Combination[], options: SearchOptions) {
    const { operations, isExhaustive } = options;
    this.#experimenter = experimenter;
    this.#options = options;
    const usualConflicts = conflictKeysAmong(operations.flatMap(({ alone }) => sequenceOf(alone)));
    const searches = combinations.flatMap((names) => {
      const members = operations.flatMap((one) => names.filter((name) => name === one.name).map(() => one));
      const isNeeded = members.length === names.length && (isExhaustive || this.#mayInterfere(members));
      return isNeeded ? [new CombinationSearch(experimenter, members, usualConflicts, options)] : [];
    });
    this.#singles = searches.filter(({ members }) => members.length === 1);
    this.#pairs = searches
      .filter(({ members }) => members.length === 2)
      .sort((a, b) => riskOf(b.members) - riskOf(a.members) || sizeOf(a.members) - sizeOf(b.members));
  }

  /** The races with one preemption at a call. */
  get races(): readonly TrialResult[] {
    return [...this.#pairs, ...this.#singles].flatMap(({ races }) => races);
  }

  async race(): Promise<void> {
    const all = [...this.#singles, ...this.#pairs];
    await this.#each('racing requests', this.#pairs, (search) => search.raceRequests());
    const withJobs = all.filter(({ hasBackgroundWork }) => hasBackgroundWork);
    await this.#each('racing background work', withJobs, (search) => search.raceBackgroundWork());
    await this.#each('racing with two preemptions or three requests', all, (search) => search.raceFurther());
    // A three-request race may have run a new serial order for an earlier pair.
    for (const search of all) await search.followUp();
  }

  async interrupt(hasSlowCalls: boolean): Promise<void> {
    const experimenter = this.#experimenter;
    // Lost calls come last, since a service may never recover from one.
    const losesCall = (fault: Experiment): number => Number(faultOf(fault)!.loses !== undefined);
    const faults = [
      ...this.races.flatMap((race) =>
        experimenter.hasDiffered(race.trial.experiment) ? [] : slowRacesAfter(experimenter, race),
      ),
      ...this.#singles.flatMap(({ members }) => callFaultsOf(experimenter, members[0]!, this.#options)),
    ]
      .filter((fault) => hasSlowCalls || faultOf(fault)!.delayMillis === undefined)
      .sort((a, b) => losesCall(a) - losesCall(b));
    await experimenter.progress.perform(
      'injecting faults',
      faults.map((fault) => ({ name: nameExperiment(fault), size: 1, run: () => experimenter.perform(fault) })),
    );
  }

  /** @param isOwn whether this service copy is responsible for the race's combination */
  async raceColdStarts(isOwn: (race: Experiment) => boolean): Promise<void> {
    const experimenter = this.#experimenter;
    const { operations, isExhaustive } = this.#options;
    const warming = operations.filter(({ warmsUp }) => warmsUp);
    const { test, environment } = experimenter.service;
    // A large application takes half a minute for each of these trials.
    const hasCommands = Object.values(test.nodes).some((node) => isSupervised(node) && !isDependency(node));
    if (warming.length > 0 && hasCommands && !environment.isSimulated && !isExhaustive)
      return void experimenter.untested.add('cold starts (use `capcheck run`, or add --exhaustive)');
    const limit = isExhaustive ? Infinity : Math.ceil(MAX_COLD_RACES / warming.length);
    const race = async (operation: ObservedOperation): Promise<void> => {
      const races = await coldRacesOf(experimenter, operation, operations);
      for (const one of races.slice(0, limit).filter(isOwn)) await experimenter.perform(one);
      experimenter.skipped += races.slice(limit).filter(isOwn).length;
    };
    await experimenter.progress.perform(
      'racing after a restart',
      warming.map((one) => ({ name: one.name, size: 50, run: () => race(one) })),
    );
  }

  async raceAfterExpiry(): Promise<void> {
    const experimenter = this.#experimenter;
    const work = this.#pairs.flatMap(({ names, members }) =>
      racePairsAfterExpiry(experimenter, members).map((racePair) => ({ name: nameCombination(names), racePair })),
    );
    if (work.length > 0 && !experimenter.service.environment.isSimulated && !this.#options.isExhaustive)
      return void experimenter.untested.add('races after a key has expired (use `capcheck run`, or add --exhaustive)');
    const race = async (name: string, racePair: RacePair): Promise<void> => {
      if (await worksAfterExpiry(experimenter, racePair)) await new Races(experimenter, racePair, this.#options).run();
      else
        experimenter.untested.add(
          `${name} after an expiry, since both requests then fail (has a session from "setup" expired too?)`,
        );
    };
    await experimenter.progress.perform(
      'racing after an expiry',
      work.map(({ name, racePair }) => ({ name, size: 10, run: () => race(name, racePair) })),
    );
  }

  /** Whether two operations may interfere. False only if both write and they use different tables. */
  #mayInterfere([one, other = one]: readonly ObservedOperation[]): boolean {
    return (
      one === other ||
      [one!, other!].some(({ calls }) => !calls.some(mayWrite)) ||
      shareData(one!.calls, other!.calls) ||
      pollsSharing(this.#experimenter, 0, one!.calls, other!.calls).length > 0
    );
  }

  #each(
    phase: string,
    searches: readonly CombinationSearch[],
    run: (search: CombinationSearch) => Promise<void>,
  ): Promise<void> {
    return this.#experimenter.progress.perform(
      phase,
      searches.map((one) => ({ name: nameCombination(one.names), size: sizeOf(one.members), run: () => run(one) })),
    );
  }
}

/** Pairs that look like a lost update come first. */
function riskOf(pair: readonly ObservedOperation[]): number {
  const [ones, others] = [pair[0]!.calls, pair[1]!.calls];
  return [shareData(ones, others), readsThenWrites(ones, others), readsThenWrites(others, ones)].filter(Boolean).length;
}

/** Estimates the number of trials. Most races preempt an actor before one of its writes. */
function sizeOf(members: readonly ObservedOperation[]): number {
  return members.length + members.flatMap(({ calls }) => calls.filter(mayWrite)).length;
}

/**
 * Races right after a restart, while the service fills its caches. They preempt an operation at a call it makes only
 * after startup. Races against itself come first.
 */
async function coldRacesOf(
  experimenter: Experimenter,
  operation: ObservedOperation,
  all: readonly ObservedOperation[],
): Promise<readonly Experiment[]> {
  const request = requestActorOf(operation.name, 0);
  const { trial, runs } = await experimenter.observe({ ...inOrder(request), isCold: true });
  if (repliesOf(trial)[0]!.outcome !== repliesOf(operation.alone.trial)[0]!.outcome) {
    experimenter.untested.add(`cold starts of ${operation.name}, which ends differently after a restart`);
    return [];
  }
  const calls = runs[0]!.calls.filter(
    ({ name, occurrence }) => occurrence === 0 && !operation.calls.some((one) => one.name === name),
  );
  return [...new Set([operation, ...all])].flatMap(({ name }) =>
    calls.map((call): Experiment => ({
      kind: 'race',
      // Both requests must run on the same host, so that they share memory.
      actors: [request, { ...requestActorOf(name, 1), instance: 0 }],
      subjects: [0, 1],
      steps: [{ actor: 0, until: callPointOf(call) }, { actor: 1 }],
      isCold: true,
    })),
  );
}
