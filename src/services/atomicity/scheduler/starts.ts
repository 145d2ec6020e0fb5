// Starts each kind of actor. After its first call, the scheduler treats every actor the same way.
import { sameValue } from '../../../history/canonical.ts';
import { type Actor, isRequest, type Job, kindOf, type RequestActor } from '../checker/experiment.ts';
import type { Reply } from '../checker/trial.ts';
import { PAUSE_MILLIS, STALL_MILLIS } from '../experiments/timing.ts';
import type { ActiveActor } from './active-actor.ts';
import type { Scheduler } from './scheduler.ts';

/**
 * Starts one of an experiment's actors. Returns undefined if it never appears, for example if its worker is busy.
 *
 * @param listed all of the experiment's actors
 */
export async function start(
  scheduler: Scheduler,
  actor: Actor,
  listed: readonly Actor[] = [],
): Promise<ActiveActor | undefined> {
  const active = await (isRequest(actor)
    ? startRequest(scheduler, actor, (sender) => scheduler.service.perform(actor, sender))
    : actor.isPoller
      ? startPoll(scheduler, actor)
      : startJob(scheduler, actor, listed));
  if (active !== undefined) active.isListed = true;
  return active;
}

export async function startRequest(
  { actorTable, service }: Scheduler,
  request: RequestActor,
  send: (sender: ActiveActor) => Promise<Reply>,
): Promise<ActiveActor> {
  const active = actorTable.add('request');
  Object.assign(active, { identity: request, caller: request.caller, start: request.operation });
  actorTable.beginTurn(active);
  active.markTurn(actorTable.turn);
  void send(active).then((reply) => {
    active.reply = reply;
    active.markTurn(actorTable.turn);
    return service.waiter.notify();
  });
  await actorTable.settle(true);
  return active;
}

/** Delivers wake-ups until the job appears. A fork appears without a wake-up. */
async function startJob(scheduler: Scheduler, job: Job, listed: readonly Actor[]): Promise<ActiveActor | undefined> {
  const find = (): ActiveActor | undefined =>
    scheduler.actorTable.actors.find(({ identity, isListed }) => !isListed && sameValue(identity, job));
  const deadline = scheduler.busyMillis + scheduler.service.test.timeoutMillis;
  // A kind of job that the experiment does not mention may be occupying the worker.
  const makeRoom = async (): Promise<boolean> => {
    const kinds = listed.map(kindOf);
    const other = scheduler.actorTable.actors.find(
      (one) => one.isParked && one.wakeUp && !one.isPoll && one.kind && !kinds.includes(one.kind),
    );
    return other !== undefined && (await scheduler.run(other)) === 'ended';
  };
  while (find() === undefined && scheduler.busyMillis < deadline)
    if (!(await deliverWakeUp(scheduler, job.caller)) && !(await makeRoom())) break;
  return find();
}

/** Delivers one wake-up, preferably one triggered by `caller`. Returns whether there was one to deliver. */
export async function deliverWakeUp(scheduler: Scheduler, caller?: number): Promise<boolean> {
  const all = scheduler.actorTable.actors.filter(({ isParked, identity }) => isParked && identity === undefined);
  const preferred = all.find((one) => one.caller === caller) ?? all[0];
  // A connection delivers its messages in order.
  const next = all.find((one) => one.wakeUp!.connection === preferred!.wakeUp!.connection);
  return next !== undefined && (await scheduler.run(next, 'first call')) !== 'waiting';
}

async function startPoll(scheduler: Scheduler, poll: Job): Promise<ActiveActor | undefined> {
  const round = (await awaitRounds(scheduler, poll.job, 1)).at(-1);
  return round && Object.assign(round, { identity: poll, caller: poll.caller });
}

/** Waits for `count` rounds of a poller, or as many as it has free loops. Returns the ready rounds, oldest first. */
export async function awaitRounds(scheduler: Scheduler, job: string, count: number): Promise<readonly ActiveActor[]> {
  const { actorTable, service } = scheduler;
  const poller = actorTable.pollers.get(job);
  const rounds = (isListed: boolean): readonly ActiveActor[] =>
    actorTable.actors.filter(
      (one) =>
        one.isPoll && one.kind === job && one.isListed === isListed && (!one.isSilent || actorTable.blockerOf(one)),
    );
  if (poller === undefined || poller.isRare) return rounds(false);
  const loops = [...poller.loops.values()].reduce((sum, own) => sum + own, -rounds(true).length);
  const isAlone = scheduler.isAlone();
  const deadline = scheduler.nowMillis + PAUSE_MILLIS + (isAlone ? service.longestPeriodMillis : 0);
  while (rounds(false).length < Math.min(count, loops) && scheduler.nowMillis < deadline) {
    // On a shared connection, this round may be queued behind another round's first call.
    const ahead = actorTable.actors.find(({ isPoll, isParked, events }) => {
      const held = events[0]?.call?.held;
      return isPoll && isParked && held!.queuedTurns().some((turn) => turn !== held!.turn);
    });
    if (ahead?.kind === job) break;
    if (ahead !== undefined) await scheduler.run(ahead);
    else if (!(await deliverWakeUp(scheduler)) && !(await scheduler.runBystander())) await scheduler.idle(STALL_MILLIS);
  }
  if (rounds(false).length === 0 && isAlone) poller.isRare = true;
  return rounds(false);
}
