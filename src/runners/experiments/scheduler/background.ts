// Background work outside of trials.
import { groupBy } from '../../../support/group-by.ts';
import { writtenBy } from '../data-call.ts';
import { PAUSE_MILLIS, REPAIR_MILLIS } from '../timing.ts';
import type { ActiveActor } from './active-actor.ts';
import { dataCallsOf } from './record.ts';
import type { Scheduler } from './scheduler.ts';
import { deliverWakeUp } from './starts.ts';

/** The rounds of an interval timer pile up while they are held, and would use all connections of a pool. */
const MAX_PARKED_ROUNDS = 2;

/** Watches the idle service. It does so in several periods, since a client would give up on a call that is held for a minute. */
export async function findPollers(scheduler: Scheduler): Promise<void> {
  const { stage, service } = scheduler;
  service.queues.hasNewPolls = false;
  stage.clear();
  for (let rest = service.longestPeriodMillis; rest > 0; rest -= REPAIR_MILLIS) {
    await parkRounds(scheduler, Math.min(rest, REPAIR_MILLIS));
    for (const poller of stage.pollers.values()) {
      if (poller.calls.length > 0) continue;
      if (stage.traffic.hasWritten) await service.restore();
      stage.effects.length = 0;
      const round = stage.actors.findLast(({ kind }) => kind === poller.job)!;
      await scheduler.run(round);
      registerPollers(scheduler);
      await scheduler.finish();
      poller.calls = dataCallsOf(round, scheduler);
      poller.tickingTables = [...(await service.restore()).changes, ...stage.effects].map(({ table }) => table);
    }
    await runLeftovers(scheduler);
  }
}

/** Holds the calls that arrive. Each begins the round of a poller. */
async function parkRounds(scheduler: Scheduler, millis: number): Promise<void> {
  const deadline = scheduler.nowMillis + millis;
  while (scheduler.nowMillis < deadline) {
    if (!(await deliverWakeUp(scheduler))) await scheduler.idle(deadline - scheduler.nowMillis);
    registerPollers(scheduler);
    // These rounds must not wait for a pause of their own, since the first call of a slower poller would look like one.
    for (const round of surplusRounds(scheduler))
      while (round.nextEvent) await scheduler.advance(round, round.nextEvent);
  }
}

function registerPollers({ stage }: Scheduler): void {
  const rounds = stage.actors.filter(({ kind, origin }) => kind !== undefined && origin !== 'fork');
  for (const own of groupBy(rounds, loopOf).values()) {
    const job = own[0]!.kind!;
    const [host] = own[0]!.hosts;
    if (!stage.pollers.has(job)) stage.pollers.set(job, { job, loops: new Map(), calls: [], tickingTables: [] });
    const { loops } = stage.pollers.get(job)!;
    const count = Math.max(own.filter((one) => one.isParked && !one.isAbandoned).length, loops.get(host!) ?? 1);
    loops.set(host!, count > MAX_PARKED_ROUNDS ? Infinity : count);
    for (const round of own) round.identity = { job, caller: 0, isPoller: true };
  }
}

/** Runs the work that is left from earlier trials, and the polls that might time out if they were held any longer. */
export async function runLeftovers(scheduler: Scheduler): Promise<void> {
  const { stage, nowMillis } = scheduler;
  noteRareJobs(scheduler);
  stage.clear();
  if (stage.traffic.hasArrivals) await stage.settle(false);
  const surplus = surplusRounds(scheduler);
  await scheduler.finish((one) => !one.isPoll || nowMillis - one.sinceMillis >= PAUSE_MILLIS || surplus.includes(one));
  noteRareJobs(scheduler);
}

function noteRareJobs(scheduler: Scheduler): void {
  for (const actor of scheduler.hasLostCall ? [] : scheduler.stage.actors)
    if (actor.origin !== 'request' && !actor.isPoll && actor.calls.length > 0 && actor.readyTurn === undefined)
      scheduler.rareJobs.set(actor.kind!, writtenBy(dataCallsOf(actor, scheduler)));
}

function surplusRounds({ stage }: Scheduler): readonly ActiveActor[] {
  const parked = stage.actors.filter(({ isPoll, isParked }) => isPoll && isParked);
  return [...groupBy(parked, loopOf).values()].flatMap((own) => own.slice(0, -MAX_PARKED_ROUNDS));
}

function loopOf({ kind, hosts }: ActiveActor): string {
  return [kind, ...hosts].join();
}
