// One execution of an experiment. It begins and ends with the saved data.
import { isConflict } from '../../checkers/atomicity/exceptions.ts';
import {
  type Actor,
  actorsOf,
  type Experiment,
  type Interruption,
  isJob,
  isRequest,
  type Race,
  type Request,
} from '../../checkers/atomicity/experiment.ts';
import type { Trial, TrialCall } from '../../checkers/atomicity/trial.ts';
import type { ActiveActor } from './active-actor.ts';
import { awaitPollers, runWaitingJobs } from './background.ts';
import type { Profile } from './profile.ts';
import { type Pace, Scheduler } from './scheduler.ts';
import type { ServiceUnderTest } from './service-under-test.ts';
import { holdHalfway, releaseTogether } from './statements.ts';
import { STEP_MILLIS } from './timing.ts';

/** A pool may hand out the broken connection once more. */
const MAX_ATTEMPTS = 3;

export interface TrialResult extends Pick<Performed, 'detached'>, Pick<Scheduler, 'wasQueued'> {
  /** With all its calls. */
  readonly trial: Trial;
  /** Whether a job could not be kept apart from another actor, as on a shared connection. */
  readonly hasOverlappingJob: boolean;
  /** The behaviour of each of its actors. */
  readonly profiles: readonly Profile[];
}

interface Performed {
  /** The actors of the experiment, in its order. */
  readonly listed: readonly ActiveActor[];
  readonly isDisturbed: boolean;
  /** A request that has succeeded although one of its calls was held. That call belongs to a job. */
  readonly detached?: Request | undefined;
}

export async function runTrial(service: ServiceUnderTest, experiment: Experiment, pace: Pace): Promise<TrialResult> {
  const scheduler = await beginTrial(service, actorsOf(experiment), pace);
  const { listed, isDisturbed, detached } = await perform(service, scheduler, experiment);
  const { changes, drawn } = await endTrial(service, scheduler);
  const actors = [...new Set([...listed, ...scheduler.router.actors])];
  const calls = [...scheduler.router.log]
    .filter(({ owner }) => actors.includes(owner))
    .map(({ call, owner, isGuessed, reply, fate }): TrialCall => ({
      ...call,
      actor: actors.indexOf(owner),
      ...(isGuessed && { isGuessed }),
      ...(reply && { reply }),
      ...(fate && { fate }),
    }));
  const profiles = actors.map((active) => service.profileOfRun(active));
  const queries = profiles.flatMap((profile) => profile.calls).filter(({ inserts }) => !inserts);
  const endMillis = Date.now();
  const trial: Trial = {
    experiment,
    actors: actors.map(({ actor, reply, hasWritten }) => (isJob(actor) ? { ...actor, hasWritten } : reply!)),
    changes,
    drawn,
    startMillis: Math.floor(endMillis - (service.environment.nowMillis() - scheduler.startMillis)),
    endMillis,
    isDisturbed,
    reads: [...new Set(queries.flatMap(({ reads }) => reads))],
    unlockedRows: calls.flatMap(({ skipsLocked, reply }) => (skipsLocked ? [reply?.checksum ?? 0] : [])),
    calls,
    exchanges: actors.map(({ exchanges }) => exchanges),
  };
  const hasOverlappingJob =
    scheduler.hasSharedConnection ||
    scheduler.released.some(({ hasWritten, profile }) => hasWritten || (profile?.calls.length ?? 0) > 1);
  return { trial, profiles, detached, wasQueued: scheduler.wasQueued, hasOverlappingJob };
}

/** Brings the service into its saved state, with all background work held. */
export async function beginTrial(service: ServiceUnderTest, actors: readonly Actor[], pace: Pace): Promise<Scheduler> {
  const { traffic } = service;
  await runWaitingJobs(service);
  await service.reset();
  await awaitPollers(service, actors.filter(isRequest));
  await traffic.drain();
  if (traffic.hasWritten) await service.restore();
  const scheduler = new Scheduler(service, pace);
  traffic.listener = scheduler.router;
  service.onExchange = (exchange) => {
    const requests = scheduler.router.byActivity.filter(({ actor, isRunning }) => isRequest(actor) && isRunning);
    requests[0]?.exchanges.push(exchange);
  };
  return scheduler;
}

/** Returns the changes of a trial, and undoes them. */
export async function endTrial(
  service: ServiceUnderTest,
  scheduler: Scheduler,
): Promise<Pick<Trial, 'changes' | 'drawn'>> {
  await service.traffic.drain();
  service.traffic.listener = undefined;
  const { changes, drawn } = await service.restore();
  const effects = [...scheduler.effects, ...service.takeEffects()];
  service.assertValid();
  if (scheduler.router.actors.some(({ reply }) => reply?.outcome === 'error')) await service.awaitReady();
  return { changes: [...changes, ...effects], drawn };
}

async function perform(service: ServiceUnderTest, scheduler: Scheduler, experiment: Experiment): Promise<Performed> {
  const performed =
    experiment.kind === 'serial'
      ? { listed: await runInOrder(service, scheduler, experiment.actors), isDisturbed: false }
      : experiment.kind === 'race'
        ? await race(service, scheduler, experiment)
        : await interrupt(service, scheduler, experiment);
  await scheduler.runCausedJobs();
  if (experiment.repairMillis === undefined) return performed;
  await service.traffic.runFreely(experiment.repairMillis, STEP_MILLIS);
  // A conflict asks the client to try again later, for example when a lease has ended.
  if (experiment.kind === 'interruption' && isConflict(performed.listed.at(-1)!.reply!)) {
    await runInOrder(service, scheduler, experiment.actors);
    await scheduler.runCausedJobs();
  }
  return performed;
}

async function runInOrder(
  service: ServiceUnderTest,
  scheduler: Scheduler,
  actors: readonly Actor[],
): Promise<readonly ActiveActor[]> {
  const all: ActiveActor[] = [];
  for (const actor of actors) {
    all.push(await scheduler.run(actor));
    await scheduler.finish();
    if (all.at(-1)!.reply?.outcome === 'error') await service.awaitReady();
  }
  return all;
}

async function race(
  service: ServiceUnderTest,
  scheduler: Scheduler,
  { before, actors, steps, isStaggered }: Race,
): Promise<Performed> {
  const earlier = [...(await runInOrder(service, scheduler, isStaggered ? before.slice(0, 1) : before))];
  const pair = steps.length > 0 ? [] : actors.filter(isRequest).map((request) => scheduler.startRequest(request));
  let isDisturbed = pair.length === 2;
  let resumeStatement: (() => Promise<unknown>) | undefined;
  for (const { actor, until, holdsReply, stallPoint } of steps) {
    const stop = until && { at: until, fate: holdsReply ? ('reply-held' as const) : ('held' as const) };
    const started = pair[actor];
    if (started === undefined) {
      if (pair.length > 0)
        for (const request of before.slice(earlier.length)) earlier.push(await scheduler.run(request));
      const overlaps = pair[1 - actor]?.hasEnded === false;
      pair[actor] = await scheduler.run(actors[actor]!, stop);
      isDisturbed = overlaps && (isRequest(actors[actor]!) || pair[actor].calls.length > 0);
    } else {
      started.stop = stop;
      started.release?.();
      await scheduler.awaitStop(started);
    }
    if (stallPoint !== undefined) resumeStatement = await holdHalfway(service, scheduler, pair[actor]!, stallPoint);
  }
  await resumeStatement?.();
  const detached = pair.find((active) => active !== undefined && isDetached(active));
  if (steps.at(-1)?.until !== undefined) await releaseTogether(service, pair);
  await scheduler.finish();
  for (const [i, actor] of actors.entries()) pair[i] ??= (await runInOrder(service, scheduler, [actor]))[0]!;
  return {
    listed: [...earlier, ...pair],
    isDisturbed: isDisturbed && !detached,
    detached: detached?.actor as Request | undefined,
  };
}

/** A request that replies although a call before its first write is held has given up on that call, as on a slow cache. */
function isDetached({ reply, calls, isUsual }: ActiveActor): boolean {
  const at = calls.findIndex(({ fate, hasEnded }) => fate === 'held' && !hasEnded);
  return reply?.outcome === 'ok' && isUsual && at > 0 && calls.slice(0, at).some(({ call }) => call.kind === 'write');
}

async function interrupt(
  service: ServiceUnderTest,
  scheduler: Scheduler,
  { actors, at, loses }: Interruption,
): Promise<Performed> {
  const fate = loses === 'call' ? 'lost' : 'reply-lost';
  const attempts: ActiveActor[] = [];
  for (let attempt = 1; attempt <= MAX_ATTEMPTS; attempt++) {
    attempts.push(await scheduler.run(actors[0]!, attempt === 1 ? { at, fate } : undefined));
    await scheduler.finish();
    await service.waiter.sleep(2 * attempt * STEP_MILLIS);
    await service.awaitReady();
    const { outcome } = attempts.at(-1)!.reply!;
    // Some services answer with a status of 400 to any exception.
    if (outcome !== 'error' && !(outcome === 'refused' && attempt === 1)) break;
  }
  return { listed: attempts, isDisturbed: attempts[0]!.calls.some((call) => call.fate === fate) };
}
