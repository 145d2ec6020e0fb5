// Runs one trial of an experiment, starting from the saved data and restoring it afterwards.
import { type Experiment, isJob, type Job, kindOf, waitMillisOf } from '../checker/experiment.ts';
import type { FinishedActor, Trial } from '../checker/trial.ts';
import { shareData } from '../experiments/conflicts.ts';
import type { DataCall } from '../experiments/data-call.ts';
import type { ActiveActor, ActiveCall } from './active-actor.ts';
import { findPollers, runLeftovers } from './background.ts';
import { dataCallsOfActor, finishedActorOf, hasWritten, trialCallsOf } from './record.ts';
import { TrialSchedule } from './schedule.ts';
import type { Scheduler } from './scheduler.ts';
import { awaitRounds, startRequest } from './starts.ts';

/** An actor of a trial, with the details that only the search needs. */
export interface ActorRun {
  readonly actor: FinishedActor;
  readonly calls: readonly DataCall[];
  readonly waitedFor: ActiveActor['waitedFor'];
  /** Whether the actor used `pick` to choose among several hosts. */
  readonly picksHost: boolean;
  /** Whether the actor sent calls on several connections at once. */
  readonly hasBranches: boolean;
}

export interface TrialResult {
  /** The trial, always including its calls. */
  readonly trial: Trial;
  /** In the order of the trial's actors. */
  readonly runs: readonly ActorRun[];
}

export async function runTrial(scheduler: Scheduler, experiment: Experiment): Promise<TrialResult> {
  const { actorTable, service } = scheduler;
  await prepare(scheduler, experiment);
  actorTable.branches = experiment.branches;
  const beginMillis = scheduler.nowMillis;
  const schedule = new TrialSchedule(scheduler, experiment);
  service.onExchange = (exchange) =>
    [actorTable.current, ...actorTable.actors.toReversed()]
      .find((actor) => actor?.awaitsReply)
      ?.exchanges.push(exchange);
  service.invariants.begin();
  await schedule.perform();
  const further = actorTable.actors
    .filter((one) => one.turns && !schedule.listed.includes(one) && (!one.isPoll || hasWritten(one, scheduler)))
    .sort((a, b) => a.turns![0] - b.turns![0]);
  const invariants = await checkInvariants(scheduler, experiment);
  actorTable.beginTurn();
  await actorTable.traffic.drain();
  actorTable.traffic.hasWritten = false;
  const { changes, ...restored } = await service.restore();
  service.assertValid();

  const actors = [...schedule.listed, ...further];
  const runs = actors.map((active, i) =>
    active ? runOf(active, scheduler) : absentRunOf(experiment.actors[i] as Job),
  );
  // A parked poll may have read the clock before the trial began.
  const sinceMillis = Math.min(beginMillis, ...actors.flatMap((active) => active?.sinceMillis ?? []));
  const endMillis = Date.now();
  const trial: Trial = {
    experiment,
    actors: runs.map(({ actor }) => actor),
    changes: [...changes, ...actorTable.effects, ...service.takeEffects()],
    ...invariants,
    ...restored,
    startMillis: Math.floor(endMillis - (scheduler.nowMillis - sinceMillis)),
    endMillis,
    ...(experiment.kind === 'serial'
      ? haveInterleaved(runs) && { isInterleaved: true }
      : schedule.hasIntervened && { wasPreempted: true }),
    reads: [...new Set(runs.flatMap(({ calls }) => calls).flatMap(({ inserts, reads }) => (inserts ? [] : reads)))],
    calls: trialCallsOf(actors, scheduler),
    exchanges: actors.map((active) => active?.exchanges ?? []),
  };
  if (service.queues.hasNewPolls) {
    await runLeftovers(scheduler);
    await findPollers(scheduler);
  }
  return { trial, runs };
}

/** Restores the service to its saved state, with all background work held. */
async function prepare(scheduler: Scheduler, { actors, isCold }: Experiment): Promise<void> {
  const { actorTable, service } = scheduler;
  if (isCold) await actorTable.runFreely(() => service.environment.restart());
  for (const poller of actorTable.pollers.values())
    if (poller.isShared ?? actors.some((actor) => kindOf(actor) === poller.job)) poller.isRaced = true;
  await runLeftovers(scheduler);
  if (service.hasReset) {
    // Calls made by `reset` are held like any others, so run it as a request.
    const request = { operation: '"reset"', caller: 0, instance: 0 };
    let done: Promise<unknown> | undefined;
    await startRequest(scheduler, request, async () => {
      await Promise.allSettled([(done = service.reset())]);
      return { ...request, outcome: 'ok', body: null, methods: [] };
    });
    await scheduler.finish(({ isPoll }) => !isPoll);
    await done;
  }
  // Collect poller rounds now: a trial can't wait long for them, and a request's call must not be mistaken for one.
  for (const { job, isShared, loops } of actorTable.pollers.values()) {
    const listed = actors.filter((actor) => kindOf(actor) === job).length;
    const count = isShared ? [...loops.values()].filter(Number.isFinite).reduce((sum, own) => sum + own, 0) : 0;
    if (listed + count > 0) await awaitRounds(scheduler, job, Math.max(listed, count));
  }
  actorTable.beginTurn();
  await actorTable.traffic.drain();
  if (actorTable.traffic.hasWritten) await service.restore();
  if (actorTable.traffic.hasArrivals) await actorTable.settle(false);
  service.takeEffects();
  actorTable.clear();
}

/** Sends the final operations, and checks the test's invariants. */
async function checkInvariants(scheduler: Scheduler, experiment: Experiment): Promise<Pick<Trial, 'brokenInvariants'>> {
  const { actorTable, service } = scheduler;
  // A request that timed out may still be running.
  if (actorTable.actors.some(({ reply }) => reply?.outcome === 'timeout')) return {};
  for (const operation of service.test.workload.atomic!.final) {
    const request = { operation, caller: 0, instance: 0 };
    const final = await startRequest(scheduler, request, (sender) => service.perform(request, sender, true));
    await scheduler.finish();
    // The wait for an expiry may have ended the session from `setup`.
    if (final.reply?.outcome === 'refused' && waitMillisOf(experiment) > 0) return {};
  }
  return service.invariants.check();
}

function runOf(active: ActiveActor, scheduler: Scheduler): ActorRun {
  const { calls, waitedFor, avoided } = active;
  const isBranch = ({ held }: ActiveCall, previous: ActiveCall): boolean =>
    held.turn < previous.turn && held.call.connection !== previous.held.call.connection;
  return {
    actor: finishedActorOf(active, scheduler),
    calls: dataCallsOfActor(active, scheduler),
    waitedFor,
    picksHost: avoided.size > 0,
    hasBranches: calls.slice(1).some((call, i) => isBranch(call, calls[i]!)),
  };
}

function absentRunOf(job: Job): ActorRun {
  const actor = { ...job, accesses: [], hasWritten: false };
  return { actor, calls: [], waitedFor: undefined, picksHost: false, hasBranches: false };
}

/** Whether an actor ran between another actor's conflicting calls, other than at a scheduled preemption. */
function haveInterleaved(runs: readonly ActorRun[]): boolean {
  const active = runs.filter(({ actor }) => !actor.ranOnTimer && (!isJob(actor) || actor.hasWritten));
  // A request that shares a connection with its own job overlaps it in every schedule.
  const causes = (request: FinishedActor, job: FinishedActor): boolean =>
    !isJob(request) && job.readyTurn !== undefined && job.caller === request.caller;
  return active.some(({ actor, calls }) => {
    const parts = Map.groupBy(calls, ({ turn }) => turn > (actor.heldTurn ?? Infinity)).values();
    const others = active.filter(
      (one) => one.actor !== actor && !causes(actor, one.actor) && !causes(one.actor, actor),
    );
    return [...parts].some((part) => others.some((other) => splits(other.calls, part)));
  });
}

function splits(intruder: readonly DataCall[], part: readonly DataCall[]): boolean {
  const precedes = (ones: readonly DataCall[], others: readonly DataCall[]): boolean =>
    ones.some((one) => others.some((other) => one.turn < other.turn && shareData([one], [other])));
  const isWithin = intruder.some(({ turn }) => part[0]!.turn < turn && turn < part.at(-1)!.turn);
  return isWithin && precedes(part, intruder) && precedes(intruder, part);
}
