// Background work outside of trials.
import { writtenBy } from '../experiments/data-call.ts';
import { PAUSE_MILLIS, REPAIR_MILLIS } from '../experiments/timing.ts';
import type { ActiveActor } from './active-actor.ts';
import { dataCallsOfActor } from './record.ts';
import type { Scheduler } from './scheduler.ts';
import { deliverWakeUp } from './starts.ts';

/** An interval timer's rounds pile up while they are held, and would exhaust the connection pool without a limit. */
const MAX_PARKED_ROUNDS = 2;

/** Watches the idle service for pollers. Uses several short periods, since a call held for a minute would time out. */
export async function findPollers(scheduler: Scheduler): Promise<void> {
  const { actorTable, service } = scheduler;
  service.queues.hasNewPolls = false;
  actorTable.clear();
  for (let rest = service.longestPeriodMillis; rest > 0; rest -= REPAIR_MILLIS) {
    await parkRounds(scheduler, Math.min(rest, REPAIR_MILLIS));
    for (const poller of actorTable.pollers.values()) {
      if (poller.calls.length > 0) continue;
      if (actorTable.traffic.hasWritten) await service.restore();
      actorTable.effects.length = 0;
      const round = actorTable.actors.findLast(({ kind }) => kind === poller.job)!;
      await scheduler.run(round);
      registerPollers(scheduler);
      await scheduler.finish();
      poller.calls = dataCallsOfActor(round, scheduler);
      poller.tablesChangedWhileIdle = [...(await service.restore()).changes, ...actorTable.effects].map(
        ({ table }) => table,
      );
    }
    await runLeftovers(scheduler);
  }
}

/** Holds incoming calls. The service is idle, so each one starts a poller's round. */
async function parkRounds(scheduler: Scheduler, millis: number): Promise<void> {
  const deadline = scheduler.nowMillis + millis;
  while (scheduler.nowMillis < deadline) {
    if (!(await deliverWakeUp(scheduler))) await scheduler.idle(deadline - scheduler.nowMillis);
    registerPollers(scheduler);
    // Don't wait for these rounds to resume after a pause: a slower poller's first call would be mistaken for that.
    for (const round of surplusRounds(scheduler))
      while (round.nextEvent) await scheduler.advance(round, round.nextEvent);
  }
}

function registerPollers({ actorTable }: Scheduler): void {
  const rounds = actorTable.actors.filter(({ kind, origin }) => kind !== undefined && origin !== 'fork');
  for (const own of Map.groupBy(rounds, loopOf).values()) {
    const job = own[0]!.kind!;
    const [host] = own[0]!.hosts;
    if (!actorTable.pollers.has(job))
      actorTable.pollers.set(job, { job, loops: new Map(), calls: [], tablesChangedWhileIdle: [] });
    const { loops } = actorTable.pollers.get(job)!;
    const count = Math.max(own.filter((one) => one.isParked && !one.isAbandoned).length, loops.get(host!) ?? 1);
    loops.set(host!, count > MAX_PARKED_ROUNDS ? Infinity : count);
    for (const round of own) round.identity = { job, caller: 0, isPoller: true };
  }
}

/** Runs work left over from earlier trials, and polls that might time out if held any longer. */
export async function runLeftovers(scheduler: Scheduler): Promise<void> {
  const { actorTable, nowMillis } = scheduler;
  noteRareJobs(scheduler);
  actorTable.clear();
  if (actorTable.traffic.hasArrivals) await actorTable.settle(false);
  const surplus = surplusRounds(scheduler);
  await scheduler.finish((one) => !one.isPoll || nowMillis - one.sinceMillis >= PAUSE_MILLIS || surplus.includes(one));
  noteRareJobs(scheduler);
}

function noteRareJobs(scheduler: Scheduler): void {
  for (const actor of scheduler.hasLostCall ? [] : scheduler.actorTable.actors)
    if (actor.origin !== 'request' && !actor.isPoll && actor.calls.length > 0 && actor.readyTurn === undefined)
      scheduler.rareJobs.set(actor.kind!, writtenBy(dataCallsOfActor(actor, scheduler)));
}

function surplusRounds({ actorTable }: Scheduler): readonly ActiveActor[] {
  const parked = actorTable.actors.filter(({ isPoll, isParked }) => isPoll && isParked);
  return [...Map.groupBy(parked, loopOf).values()].flatMap((own) => own.slice(0, -MAX_PARKED_ROUNDS));
}

function loopOf({ kind, hosts }: ActiveActor): string {
  return [kind, ...hosts].join();
}
