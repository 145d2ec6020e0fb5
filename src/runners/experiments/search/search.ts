import {
  type Actor,
  type Experiment,
  faultOf,
  inOrder,
  isPoll,
  isRequest,
  kindOf,
  operationsOf,
} from '../../../checkers/atomicity/experiment.ts';
import { readsThenWrites, shareData } from '../conflicts.ts';
import { mayWrite } from '../data-call.ts';
import type { Experimenter } from '../experimenter.ts';
import type { TrialResult } from '../scheduler/trial-run.ts';
import { coldRacesOf } from './cold-starts.ts';
import { type Contest, contestsIn, nameContest, sequenceOf, workersAmong } from './contests.ts';
import { faultsOf, slowRacesAfter } from './faults.ts';
import { actorsOf, type Operation, pollsSharing, requestOf } from './operations.ts';
import { type RaceOptions, Races } from './races.ts';
import { contestsAfter, racesOnNewPath } from './third-request.ts';

/** Optional schedules may take this share of the trials that the required ones took, but at least `minTrials`. */
const BUDGET = { share: 0.3, minTrials: 60, trialsPerRestart: 15 };
const MAX_PROGRESS_LINES = 10;

interface SearchOptions extends RaceOptions {
  /** Whether the experiments of these actors are to be performed. */
  readonly isWanted: (actors: readonly Actor[]) => boolean;
}

/** Lower ranks run first. */
interface Optional {
  readonly rank: number;
  readonly work: Contest | Experiment;
}

/**
 * Chooses the schedules. Each two actors that share data are raced with one preemption, and each write gets its faults.
 * Second preemptions, third requests and later rounds of loops share one budget.
 */
export class Search {
  /** The races with one preemption at a call. */
  readonly races: TrialResult[] = [];
  readonly #experimenter: Experimenter;
  readonly #operations: readonly Operation[];
  readonly #options: SearchOptions;
  readonly #optional: Optional[] = [];
  /** The names, kinds and paths of the contests that have been run or planned. */
  readonly #known = new Set<string>();
  #budget = Infinity;

  constructor(experimenter: Experimenter, operations: readonly Operation[], options: SearchOptions) {
    this.#experimenter = experimenter;
    this.#operations = operations;
    this.#options = options;
  }

  async race(): Promise<void> {
    const experimenter = this.#experimenter;
    const pairs = this.#pairs();
    await this.#each('requests', pairs, async ([one, other]) => {
      const picksHost = [one, other].every(({ alone }) => alone.runs[0]!.picksHost);
      for (const instance of picksHost ? [1, 0] : [1])
        await this.#run({
          before: [],
          first: requestOf(one.name, 0),
          between: [],
          second: { ...requestOf(other.name, 1), instance },
        });
    });
    for (const { alone } of this.#operations) await this.#raceAllIn(alone, true);
    const orders = pairs.map((pair) => this.#ordersOf(pair)).filter(([order]) => !order!.actors.every(isRequest));
    await this.#each('background work', orders, async (both) => {
      for (const order of both) await this.#raceAllIn(await experimenter.observe(order), true);
    });
    await this.#followUp();

    if (!this.#options.isExhaustive) this.#budget = Math.max(BUDGET.minTrials, BUDGET.share * experimenter.trialCount);
    if (this.#optional.length > 0) this.#progress('racing with two preemptions or three requests');
    const limit = experimenter.trialCount + this.#budget;
    while (this.#optional.length > 0) {
      const { work } = this.#optional.sort((a, b) => a.rank - b.rank).shift()!;
      const actors = 'kind' in work ? work.actors : [...work.before, work.first, ...work.between, work.second];
      // If one preemption has shown a bug, further ones mostly show the same bug again.
      if (!this.#options.isWanted(actors) || (!this.#options.isExhaustive && experimenter.hasDiffered(work))) continue;
      if (experimenter.trialCount >= limit) experimenter.skipped++;
      else await ('kind' in work ? experimenter.perform(work) : this.#run(work));
      await this.#followUp();
    }
  }

  /** Slow calls cost real time in a live test, so it tries them only if it is exhaustive. */
  async interrupt(): Promise<void> {
    const experimenter = this.#experimenter;
    const faults = [
      ...this.races.flatMap((race) =>
        experimenter.hasDiffered(race.trial.experiment) ? [] : slowRacesAfter(experimenter, race),
      ),
      ...this.#operations.flatMap((operation) => faultsOf(experimenter, operation, this.#options)),
    ].filter(({ actors }) => this.#options.isWanted(actors));
    const canWait = experimenter.service.environment.isSimulated || this.#options.isExhaustive;
    if (!canWait) experimenter.untested.add('slow calls (use `capcheck run`, or add --exhaustive)');
    if (faults.length > 0) this.#progress('interrupting each operation');
    // Lost calls come last, since a service may never recover from one.
    const losesCall = (fault: Experiment): number => Number(faultOf(fault)!.loses !== undefined);
    for (const fault of faults.toSorted((a, b) => losesCall(a) - losesCall(b)))
      if (canWait || faultOf(fault)!.delayMillis === undefined) await experimenter.perform(fault);
  }

  /** Each operation that warms up gets one race, and further ones as far as the budget pays for their restarts. */
  async raceColdStarts(): Promise<void> {
    const experimenter = this.#experimenter;
    let restarts = this.#budget / BUDGET.trialsPerRestart;
    for (const operation of this.#operations.filter(({ warmsUp }) => warmsUp)) {
      this.#progress(`racing ${operation.name} after a restart`);
      const races = await coldRacesOf(experimenter, operation, this.#operations);
      for (const [i, race] of races.filter(({ actors }) => this.#options.isWanted(actors)).entries())
        if (restarts-- > 0 || i === 0) await experimenter.perform(race);
        else experimenter.skipped++;
    }
  }

  /** All pairs except writers of different tables. Those that look like a lost update come first. */
  #pairs(): readonly (readonly [Operation, Operation])[] {
    const isReader = ({ calls }: Operation): boolean => !calls.some(mayWrite);
    const riskOf = ([{ calls: ones }, { calls: others }]: readonly [Operation, Operation]): number =>
      [shareData(ones, others), readsThenWrites(ones, others), readsThenWrites(others, ones)].filter(Boolean).length;
    const sizeOf = (pair: readonly Operation[]): number => pair.flatMap(({ calls }) => calls).length;
    const meet = ([one, other]: readonly [Operation, Operation]): boolean =>
      one === other ||
      isReader(one) ||
      isReader(other) ||
      shareData(one.calls, other.calls) ||
      pollsSharing(this.#experimenter, 0, one.calls, other.calls).length > 0;
    return this.#operations
      .flatMap((one, i) => this.#operations.slice(i).map((other) => [one, other] as const))
      .filter(
        (pair) =>
          (this.#options.isExhaustive || meet(pair)) &&
          this.#options.isWanted(pair.map(({ name }) => requestOf(name, 0))),
      )
      .sort((a, b) => riskOf(b) - riskOf(a) || sizeOf(a) - sizeOf(b));
  }

  /** Both orders of two operations with their jobs, and then the pollers that may find work only after both. */
  #ordersOf([one, other]: readonly [Operation, Operation]): readonly Experiment[] {
    const sides = [actorsOf(one, 0), actorsOf(other, 1)];
    return (one === other ? [sides] : [sides, sides.toReversed()]).map(([first, second]) => {
      const polls = pollsSharing(this.#experimenter, second![0]!.caller, one.calls, other.calls);
      return inOrder(
        ...first!,
        ...second!,
        ...polls.filter(({ job }) => !second!.some((actor) => isPoll(actor) && kindOf(actor) === job)),
      );
    });
  }

  /** Any serial run may show a job or a path that no earlier run had. */
  async #followUp(): Promise<void> {
    const { unexplored } = this.#experimenter;
    for (let result = unexplored.shift(); result !== undefined; result = unexplored.shift()) {
      await this.#raceAllIn(result, false);
      await this.#raceBranchesIn(result);
      this.#plan(
        contestsAfter(result, this.#operations).filter((contest) => this.#isNew(nameContest(contest))),
        1,
      );
    }
  }

  /** @param isRequired whether a new path is raced whatever the budget is. A new pair of kinds always is. */
  async #raceAllIn(result: TrialResult, isRequired: boolean): Promise<void> {
    for (const contest of contestsIn(result, this.#options.isExhaustive)) {
      const { before, first, between, second, kinds, paths } = contest;
      if (!this.#options.isWanted([...before, first, ...between, second])) continue;
      const isNewPair = this.#isNew(kinds);
      const isNewPath = this.#isNew(`${between.length > 0} ${paths}`);
      const isNewContext = isRequired && first.caller !== second.caller && !isPoll(first) && !isPoll(second);
      if (!(isNewPair || isNewPath || isNewContext) || !this.#isNew(nameContest(contest))) continue;
      const requests = [...before, first, ...between, second].filter(isRequest);
      // See `racesOnNewPath` for why a job meets no third request.
      if (!isNewPair && requests.length > 2 && ![first, second].every(isRequest)) continue;
      // The race of two actors would show again, under another name, when the job of one of them joins in.
      if (!isNewPair && between.some((one) => this.#experimenter.hasDiffered({ ...contest, second: one }))) continue;
      if (!isNewPair && (!isRequired || (isRequest(first) && between.some(isRequest))))
        this.#plan([contest], isRequired ? 0 : 1);
      // If an actor has not appeared, a rare timer may have looked like a job. Another run then corrects the record.
      else if (!(await this.#run(contest))) await this.#experimenter.runOrder(result.trial.experiment);
    }
  }

  /** A worker that processes a batch concurrently is one actor, but the items of the batch can race. */
  async #raceBranchesIn(result: TrialResult): Promise<void> {
    const sequence = sequenceOf(result);
    for (const [i, { actor, hasBranches, calls }] of sequence.entries()) {
      const order = inOrder(...workersAmong(sequence.slice(0, i + 1)));
      if (isRequest(actor) || !hasBranches || !actor.hasWritten || !this.#options.isWanted(order.actors)) continue;
      if (this.#isNew(['branches', operationsOf(order), ...calls.map(({ name }) => name)].join()))
        await this.#experimenter.perform({
          ...order,
          kind: 'race',
          subjects: [order.actors.length - 1],
          branches: 'interleaved',
        });
    }
  }

  /** Returns whether all actors have appeared. */
  async #run(contest: Contest): Promise<boolean> {
    const races = new Races(this.#experimenter, contest, this.#options);
    this.#known.add(nameContest(contest));
    await races.run();
    this.races.push(...races.results);
    this.#plan(
      races.results.flatMap((race) => racesOnNewPath(this.#experimenter, race, this.#operations)),
      0,
    );
    this.#plan(races.further(), 1);
    return races.results.every(({ trial }) => trial.actors.every(({ turns }) => turns));
  }

  /** Ranks a list so that any cut of the budget leaves an even sample of it, and as much of it as of each other list. */
  #plan(list: readonly Optional['work'][], firstRank: number): void {
    const goldenRatio = (1 + Math.sqrt(5)) / 2;
    const ranked = list.map((work, i) => ({ work, rank: firstRank * (1 + ((i * goldenRatio) % 1) * list.length) }));
    this.#optional.push(...ranked);
  }

  #isNew(key: string): boolean {
    return this.#known.size < this.#known.add(key).size;
  }

  async #each<Item>(noun: string, pairs: readonly Item[], race: (pair: Item) => Promise<void>): Promise<void> {
    for (const [i, pair] of pairs.entries()) {
      if (i % Math.ceil(pairs.length / MAX_PROGRESS_LINES) === 0)
        this.#progress(`racing ${noun}: pair ${i + 1} of ${pairs.length}`);
      await race(pair);
    }
  }

  #progress(message: string): void {
    this.#experimenter.service.environment.progress(message);
  }
}
