// Performs the steps of one schedule.
import type { Stall } from '../../definition/nodes/capabilities.ts';
import { isConflict } from '../checker/exceptions.ts';
import { type Experiment, faultOf, type RequestActor, type ScheduleStep } from '../checker/experiment.ts';
import { STEP_MILLIS, TICK_MILLIS } from '../experiments/timing.ts';
import type { ActiveActor } from './active-actor.ts';
import { hasWritten } from './record.ts';
import type { Scheduler } from './scheduler.ts';
import { start } from './starts.ts';
import { holdHalfway, releaseTogether } from './statements.ts';

/** A pool may hand out the broken connection once more. */
const MAX_RETRIES = 2;

export class TrialSchedule {
  /** The actors that the experiment lists; undefined for a job that has not appeared. */
  readonly listed: (ActiveActor | undefined)[];
  /** See `Trial.wasPreempted`. */
  hasIntervened: boolean;
  readonly #scheduler: Scheduler;
  readonly #experiment: Experiment;
  #stall: Stall | undefined;
  #hasWaited = false;

  constructor(scheduler: Scheduler, experiment: Experiment) {
    this.#scheduler = scheduler;
    this.#experiment = experiment;
    this.hasIntervened = experiment.branches === 'interleaved';
    this.listed = experiment.actors.map(() => undefined);
  }

  async perform(): Promise<void> {
    const scheduler = this.#scheduler;
    const { kind, steps, actors, subjects, repairMillis } = this.#experiment;
    // With no call to hold, the only way to race requests is to start them simultaneously.
    if (steps.length === 0 && kind === 'race') {
      await Promise.all(subjects.map(async (i) => (this.listed[i] = await start(scheduler, actors[i]!))));
      this.hasIntervened = true;
    }
    for (const step of steps) await this.#step(step);
    await this.#stall?.end();
    for (const { actor } of steps) if (this.listed[actor]?.isPreempted) await this.#step({ actor });
    await this.#finish();
    for (const actor of actors.keys()) if (this.listed[actor] === undefined) await this.#step({ actor });

    let attempt = kind === 'interruption' ? this.listed[faultOf(this.#experiment)!.actor] : undefined;
    for (let retry = 1; retry <= MAX_RETRIES; retry++) {
      // Some services answer any exception with a status of 400.
      if (attempt?.reply?.outcome !== 'error' && !(attempt?.reply?.outcome === 'refused' && retry === 1)) break;
      await scheduler.idle(2 * retry * STEP_MILLIS);
      attempt = await this.#retry(attempt);
    }
    await this.#finish(isCaused);
    if (repairMillis === undefined) return;
    await scheduler.passTime(repairMillis);
    await this.#finish();
    // A conflict asks the client to try again later, for example when a lease has ended.
    if (attempt?.reply !== undefined && isConflict(attempt.reply)) await this.#retry(attempt);
    await this.#finish(isCaused);
  }

  async #step(step: ScheduleStep): Promise<void> {
    const scheduler = this.#scheduler;
    const isFirst = this.listed[step.actor] === undefined;
    const { waitMillis } = this.#experiment.actors[step.actor] as Partial<RequestActor>;
    if (waitMillis !== undefined && !this.#hasWaited) {
      this.#hasWaited = true;
      await scheduler.actorTable.runFreely(() => scheduler.service.waiter.sleep(waitMillis));
    }
    const actor = (this.listed[step.actor] ??= await start(
      scheduler,
      this.#experiment.actors[step.actor]!,
      this.#experiment.actors,
    ));
    if (actor === undefined) return;
    resume(actor);
    const isStale = isFirst && actor.isPoll && this.#precedesWrite(actor);
    if ((await scheduler.run(actor, step.until)) === 'reached') await this.#disturb(actor, step);
    else if (isStale && !actor.isUnderWay) await this.#refresh(actor, step);
    if (!scheduler.actorTable.actors.some(({ isPreempted }) => isPreempted)) await this.#finish();
  }

  /** Preempts an actor at its next call, or delays or drops that call. */
  async #disturb(
    actor: ActiveActor,
    { holdsReply, stallPoint, delayMillis, loses, overlaps }: ScheduleStep,
  ): Promise<void> {
    const scheduler = this.#scheduler;
    const event = actor.nextEvent!;
    const call = event.call!;
    this.hasIntervened = call.isHeld = true;
    call.fate = delayMillis !== undefined ? 'slow' : holdsReply ? 'reply-held' : 'held';
    if (holdsReply) await scheduler.advance(actor, event);
    if (stallPoint !== undefined) this.#stall = await holdHalfway(scheduler, event, stallPoint);
    if (overlaps) await releaseTogether(scheduler);
    if (delayMillis !== undefined) await scheduler.passTime(delayMillis);
    if (loses !== undefined) {
      call.fate = loses === 'call' ? 'lost' : 'reply-lost';
      await scheduler.advance(actor, event, loses === 'call' ? 'lose' : 'loseReply');
    }
    actor.isPreempted = true;
    if (actor.calls.length > 0) actor.heldTurn ??= scheduler.actorTable.turn;
  }

  #precedesWrite(poll: ActiveActor): boolean {
    const sent = poll.events[0]?.call?.held.turn ?? Infinity;
    return this.listed.some((one) => one?.turns && one.turns[1] >= sent && hasWritten(one, this.#scheduler));
  }

  /** A poll sent before the last write may ask only for work that was due back then, so use the next round instead. */
  async #refresh(poll: ActiveActor, step: ScheduleStep): Promise<void> {
    const scheduler = this.#scheduler;
    const poller = scheduler.actorTable.pollers.get(poll.kind!)!;
    if (hasWritten(poll, scheduler)) return void (poller.readsClock ??= false);
    const isDiscovery =
      this.#experiment.kind === 'serial' && this.#experiment.actors.every(({ caller }) => caller === 0);
    if (!(poller.readsClock ?? (isDiscovery && step.actor > 0))) return;
    this.listed[step.actor] = undefined;
    await this.#step(step);
    const next = this.listed[step.actor] ?? (this.listed[step.actor] = poll);
    if (hasWritten(next, scheduler)) poller.readsClock = true;
  }

  async #retry({ identity }: ActiveActor): Promise<ActiveActor> {
    const attempt = (await start(this.#scheduler, identity as RequestActor))!;
    await this.#scheduler.run(attempt);
    await this.#finish();
    return attempt;
  }

  /** A failure may have crashed a service. Let its startup calls through instead of holding them like jobs. */
  async #finish(isDue?: (actor: ActiveActor) => boolean): Promise<void> {
    const { actorTable, service } = this.#scheduler;
    await this.#scheduler.finish(isDue);
    if (!faultOf(this.#experiment) && !actorTable.actors.some(({ reply }) => reply?.outcome === 'error')) return;
    let isReady = false;
    actorTable.beginTurn();
    const ready = service.environment.awaitReady().finally(() => {
      isReady = true;
      service.waiter.notify();
    });
    const release = async (): Promise<void> => {
      if (!(await service.waiter.until(() => isReady, TICK_MILLIS))) await actorTable.runFreely(() => ready);
    };
    await Promise.all([ready, release()]);
  }
}

function resume(actor: ActiveActor): void {
  actor.isPreempted = false;
  for (const call of [...actor.calls, ...actor.events.flatMap((event) => event.call ?? [])]) call.isHeld = false;
}

function isCaused({ origin, isPoll }: ActiveActor): boolean {
  return origin !== 'timer' && !isPoll;
}
