import {
  type Experiment,
  type Interruption,
  nameExperiment,
  operationsOf,
  type Race,
} from '../../checkers/atomicity/experiment.ts';
import { inOrder } from '../../checkers/atomicity/orders.ts';
import { EXPERIMENTER, FIRST_TRIAL, LAST_TRIAL, type Scope } from '../../checkers/atomicity/trial.ts';
import type { Plan } from '../../definition/plan.ts';
import { findPollers } from './background.ts';
import { Experimenter } from './experimenter.ts';
import { limitsOf } from './limits.ts';
import { findJobs, observe } from './observe.ts';
import { MAX_OCCURRENCES, type Pair, type PairResult, type RaceOptions, racePair } from './pair-races.ts';
import { Pairs, requestOf, usageWritesOf } from './pairs.ts';
import { pointOf } from './profile.ts';
import type { ServiceUnderTest } from './service-under-test.ts';
import { IDLE_MILLIS, STEP_MILLIS, TICK_MILLIS } from './timing.ts';

const MAX_PROGRESS_LINES = 10;

/**
 * Performs the experiments of a plan or, if it lists none, all that the operations give. Simulated and live runs share this.
 *
 * @throws ServiceError if the test is invalid, or data cannot be saved or restored; Stopped if the run was interrupted
 */
export async function runExperiments(service: ServiceUnderTest, plan: Plan): Promise<void> {
  const { test, environment, traffic } = service;
  const all = Object.keys(test.workload.operations);
  const { operations = all, isExhaustive = false } = test.overrides;
  const scope: Scope = {
    operations,
    omitted: all.filter((name) => !operations.includes(name)),
    hasInterruptions: plan.preset !== 'none',
    isCase: plan.experiments !== undefined,
  };
  environment.record(EXPERIMENTER, 'info', FIRST_TRIAL, scope);
  // The work that `setup` has caused belongs to the saved data.
  await traffic.runFreely(TICK_MILLIS, 2 * STEP_MILLIS);
  await service.save();
  const startMillis = environment.nowMillis();
  await findPollers(service, IDLE_MILLIS);

  environment.progress('running each operation alone');
  const experimenter = new Experimenter(service);
  const usable = await observeAll(experimenter, operations);
  const options = { isExhaustive, usageWrites: isExhaustive ? new Set<string>() : usageWritesOf(experimenter, usable) };
  const pairs = new Pairs(experimenter, usable, options);
  const isWanted = await performCase(experimenter, plan);
  const results: (readonly [string, PairResult])[] = [];
  const raceAll = async (noun: string, candidates: readonly Pair[]): Promise<void> => {
    const wanted = candidates.filter((pair) => isWanted(asRace(pair)));
    for (const [i, pair] of wanted.entries()) {
      if (i % Math.ceil(wanted.length / MAX_PROGRESS_LINES) === 0)
        environment.progress(`racing ${noun}: pair ${i + 1} of ${wanted.length}`);
      results.push([nameExperiment(asRace(pair)), await race(experimenter, pair, options)]);
    }
  };
  await raceAll('requests', pairs.ofRequests());
  await findSlowPollers(service, startMillis);
  await raceAll('background work', await pairs.withJobs());
  // Interruptions come last, since a service may never recover from one.
  const interruptions = scope.hasInterruptions ? interruptionsOf(service, usable, options).filter(isWanted) : [];
  if (interruptions.length > 0) environment.progress('interrupting each operation');
  for (const interruption of interruptions) await experimenter.perform(interruption);
  // If a session has expired or a rate limit was reached meanwhile, the later experiments have tested nothing.
  for (const name of usable) await experimenter.runOrder(inOrder(requestOf(name, 0)));
  for (const order of experimenter.specification.orders)
    if (experimenter.specification.variantsOf(order).length > 1) await experimenter.stabilize(order);
  const { gaps, untested } = await limitsOf(service, operations, results);
  environment.record(EXPERIMENTER, 'info', LAST_TRIAL, { gaps: [...experimenter.gaps, ...gaps], untested });
}

/** Runs each operation alone, and returns those whose outcome repeats. */
async function observeAll(experimenter: Experimenter, operations: readonly string[]): Promise<readonly string[]> {
  const { service, specification } = experimenter;
  const requests = operations.flatMap((name) => [requestOf(name, 0), requestOf(name, 1)]);
  const learn = async (request: (typeof requests)[number]): Promise<void> => {
    const isFirst = service.profiles.of(request) === undefined;
    await observe(experimenter, request);
    const { jobs, hasDequeued } = service.profiles.of(request)!;
    if ((isFirst && hasDequeued) || jobs.some((job) => !service.traffic.jobs.has(job)))
      await findJobs(service, request);
  };
  for (const request of requests) await learn(request);
  const usable = new Set(operations);
  for (const request of requests) {
    // Times in whole seconds must differ between the two runs.
    await service.waiter.sleep(specification.runsOf(inOrder(request))[0]!.startMillis + TICK_MILLIS - Date.now());
    await learn(request);
    if (!(await experimenter.stabilize(inOrder(request)))) usable.delete(request.operation);
  }
  return [...usable];
}

/**
 * Performs the experiments that a plan lists, and returns a filter for all others. A fix usually changes the statements, so
 * that the schedule of a case proves little. If it finds nothing, all experiments of its operations follow.
 */
async function performCase(experimenter: Experimenter, { experiments }: Plan): Promise<(other: Experiment) => boolean> {
  if (experiments === undefined) return () => true;
  for (const experiment of experiments) await experimenter.perform(experiment);
  const keyOf = (experiment: Experiment): string => [experiment.kind, ...operationsOf(experiment)].join();
  const wanted = experimenter.findings.length > 0 ? [] : experiments.map(keyOf);
  return (other) => wanted.includes(keyOf(other));
}

/** A race may show that a request has a job which always ended before the reply. Its pair then starts again. */
async function race(experimenter: Experimenter, pair: Pair, options: RaceOptions): Promise<PairResult> {
  const { service } = experimenter;
  for (;;) {
    const result = await racePair(experimenter, pair, options);
    if (result.detached === undefined) return result;
    const known = service.traffic.jobs.size;
    await findJobs(service, result.detached);
    if (service.traffic.jobs.size === known) return result;
  }
}

/** Watches for pollers with a long period, unless the races so far have taken that long and shown no unknown work. */
async function findSlowPollers(service: ServiceUnderTest, startMillis: number): Promise<void> {
  const { traffic, environment, repairMillis } = service;
  const hasUnknownWork = [...traffic.seen].some((job) => !traffic.jobs.has(job));
  const millis = repairMillis - (hasUnknownWork ? 0 : environment.nowMillis() - startMillis);
  if (millis <= 0) return;
  environment.progress('watching for slow pollers');
  await findPollers(service, millis);
}

/** Loses each write of each request, and the reply of each that is not undone with its connection. */
function interruptionsOf(
  { profiles }: ServiceUnderTest,
  operations: readonly string[],
  { isExhaustive, usageWrites }: RaceOptions,
): readonly Interruption[] {
  return operations.flatMap((operation) => {
    const request = requestOf(operation, 0);
    const { calls } = profiles.of(request)!;
    const writes = calls.filter(({ kind }) => kind === 'write');
    const commits = calls.filter(
      (call) => call.kind === 'commit' && writes.some((one) => one.transaction === call.transaction),
    );
    return [...writes, ...commits]
      .filter(({ occurrence }) => isExhaustive || occurrence < MAX_OCCURRENCES)
      .flatMap((call) => {
        const isDurable = (call.kind === 'commit' || call.transaction === undefined) && !usageWrites.has(call.name);
        const losses = isDurable ? (['call', 'reply'] as const) : (['call'] as const);
        return losses.map((loses): Interruption => ({
          kind: 'interruption',
          actors: [request],
          at: pointOf(call),
          loses,
        }));
      });
  });
}

function asRace(pair: Pair): Race {
  return { kind: 'race', ...pair, steps: [] };
}
