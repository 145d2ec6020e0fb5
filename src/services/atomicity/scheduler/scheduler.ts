// Runs one actor at a time, after Musuvathi et al., "Finding and Reproducing Heisenbugs in Concurrent Programs" (CHESS), OSDI 2008.
import type { CallPoint } from '../checker/experiment.ts';
import { isSamePoint } from '../experiments/data-call.ts';
import type { ServiceUnderTest } from '../experiments/service-under-test.ts';
import { PAUSE_MILLIS, REPAIR_MILLIS, STALL_MILLIS, STEP_MILLIS } from '../experiments/timing.ts';
import type { ActiveActor, Event } from './active-actor.ts';
import { ActorTable } from './actor-table.ts';
import { lastReplyOf, lockWaitOf, signsOf, silenceOf, timeoutFor, waitForActivity } from './silence.ts';
import type { Sending } from './traffic.ts';

/** An actor counts as spinning after this many identical replies, depending on whether it sleeps in between. */
const MAX_REPEATS = { sleeping: 5, busy: 300 };
/** Frequent polls make waiting expensive, so stop after this many jobs once the repair time has passed. */
const MAX_LATE_JOBS = 150;

/** Why an actor stopped running. */
type Stop = 'reached' | 'waiting' | 'spinning' | 'ended';

export class Scheduler {
  readonly service: ServiceUnderTest;
  readonly actorTable: ActorTable;
  /** The names of jobs that did not finish within the test's timeout. */
  readonly endless: Set<string> = new Set();
  /** Background work that ran outside any trial, with the tables that it may write. */
  readonly rareJobs: Map<string, readonly string[]> = new Map();
  /** Once a call has been lost, unknown work may be a retry, or a crashed service starting up. */
  hasLostCall = false;
  #silentMillis = 0;

  constructor(service: ServiceUnderTest) {
    this.service = service;
    this.actorTable = new ActorTable(service);
  }

  get nowMillis(): number {
    return this.service.environment.nowMillis();
  }

  /** The clock used for timeouts. It excludes time spent confirming that actors have ended. */
  get busyMillis(): number {
    return this.nowMillis - this.#silentMillis;
  }

  /** Releases one event, and waits until the service is quiescent. */
  async advance(actor: ActiveActor, event: Event, sending?: Sending): Promise<void> {
    this.hasLostCall ||= sending !== undefined;
    this.actorTable.perform(actor, event, sending);
    if (await this.#continuesAsUsual(actor, event)) this.actorTable.admitArrivals(true);
    else await this.actorTable.settle(true);
  }

  /** Runs an actor until it reaches the `until` call, ends, or is blocked by another actor. */
  async run(actor: ActiveActor, until?: CallPoint | 'first call'): Promise<Stop> {
    const startMillis = this.nowMillis;
    const firstCall = actor.calls.length;
    const parked = this.actorTable.actors.filter(({ isParked }) => isParked);
    let sleeps = 0;
    for (;;) {
      const event = actor.nextEvent;
      const blocker = this.actorTable.blockerOf(actor);
      if (blocker?.owner.isPreempted || blocker?.event.call?.isHeld) {
        actor.waitedFor = 'connection';
        return 'waiting';
      }
      if (blocker !== undefined) await this.advance(blocker.owner, blocker.event);
      else if (event === undefined) {
        if (await this.#awaitSign(actor)) sleeps++;
        else if (!(await this.#unblock(actor, parked))) {
          actor.hasEnded = !actor.isUnderWay;
          return actor.hasEnded ? 'ended' : 'waiting';
        }
      } else if (event.kind !== 'call') await this.advance(actor, event);
      else if (until === 'first call' || (until && isSamePoint(until, actor.pointOf(event.call)))) {
        await this.actorTable.settle(true);
        if (actor.nextEvent === event) return 'reached';
      } else if (this.#isSpinning(actor, firstCall, sleeps, this.nowMillis - startMillis)) return 'spinning';
      else await this.advance(actor, event);
    }
  }

  /** Runs all started actors to completion, and then the parked actors for which `isDue` is true. */
  async finish(isDue: (actor: ActiveActor) => boolean = () => false): Promise<void> {
    const { actorTable, service } = this;
    const deadline = this.busyMillis + service.test.timeoutMillis + PAUSE_MILLIS;
    for (;;) {
      const begun = actorTable.actors
        .filter((actor) => actor.isUnderWay || (actor.turns && (!actor.hasEnded || actorTable.blockerOf(actor))))
        .sort((a, b) => a.turns![1] - b.turns![1]);
      const next =
        begun.length > 0 ? begun : actorTable.actors.filter((actor) => actor.isParked && isDue(actor)).slice(0, 1);
      if (next.length === 0) return;
      if (this.busyMillis > deadline) return this.#abandon(next);
      const stops: Stop[] = [];
      for (const actor of next) stops.push(await this.run(actor));
      if (next.some((actor, i) => stops[i] !== 'spinning' && (actor.nextEvent ?? !actor.isUnderWay))) continue;
      // A parked job may hold a mutex or connection they need. Store lock waits end by themselves, even in a deadlock.
      const isLocked = next.every(({ unanswered }) => unanswered.some(({ fate }) => fate === 'blocked'));
      const parked = actorTable.actors.find(({ isParked }) => isParked);
      if (next.length === 1 && stops[0] === 'spinning' && this.#adoptJob(next[0]!)) continue;
      await (parked === undefined || isLocked ? this.idle(STALL_MILLIS) : this.run(parked));
    }
  }

  /** Lets time pass, and runs all work that comes up, except the calls that the schedule holds. */
  async passTime(millis: number): Promise<void> {
    const startMillis = this.nowMillis;
    for (let jobs = 0; ;) {
      const limit = jobs < MAX_LATE_JOBS ? millis : Math.min(millis, this.service.repairMillis);
      const rest = startMillis + limit - this.nowMillis;
      if (rest <= 0) return;
      const { turn } = this.actorTable;
      for (const actor of this.actorTable.actors.filter(({ nextEvent }) => nextEvent)) {
        actor.ranOnTimer ||= actor.isParked && !actor.isListed;
        if ((await this.run(actor)) === 'ended') jobs++;
      }
      if (this.actorTable.turn === turn) await this.idle(rest);
    }
  }

  /** Runs a parked timer that no experiment lists, since it may hold a pooled connection. Returns whether there was one. */
  async runBystander(actors: readonly ActiveActor[] = this.actorTable.actors): Promise<boolean> {
    const { pollers } = this.actorTable;
    const actor = actors.find(
      ({ origin, isParked, kind }) => origin === 'timer' && isParked && !pollers.get(kind!)?.isRaced,
    );
    if (actor === undefined) return false;
    actor.ranOnTimer = true;
    await this.run(actor);
    return true;
  }

  /** Waits, outside any actor's turn, until something happens or the time is up. */
  async idle(millis: number): Promise<void> {
    const { actorTable } = this;
    const watched = actorTable.actors.filter(({ isUnderWay }) => isUnderWay);
    const before = watched.map(signsOf).join();
    actorTable.beginTurn();
    await this.service.waiter.until(
      () => actorTable.traffic.hasArrivals || watched.map(signsOf).join() !== before,
      millis,
    );
    await actorTable.settle(false);
  }

  isAlone(actor?: ActiveActor): boolean {
    return this.actorTable.actors.every((other) => other === actor || !(other.isPreempted || other.isUnderWay));
  }

  /** Skips the costly live quiescence check after a read. Reads wake nobody, so the usual next call is enough. */
  async #continuesAsUsual(actor: ActiveActor, { kind, call }: Event): Promise<boolean> {
    const { actorTable, service } = this;
    const isPlainRead = kind === 'call' && call.held.call.kind === 'read' && !call.held.call.locks && !call.isHeld;
    if (service.environment.isSimulated || !isPlainRead || actorTable.actors.some(({ waitedFor }) => waitedFor))
      return false;
    if (actor.events.length > 0 || !(await service.waiter.until(() => call.hasEnded, STEP_MILLIS))) return false;
    const { next, forks, afterReply } = actorTable.behaviours.afterCall(actor);
    if (next.size !== 1 || forks.size + afterReply.size > 0) return false;
    return service.waiter.until(() => actorTable.traffic.calls.some((held) => next.has(held.call.name)), STEP_MILLIS);
  }

  /** Waits for a quiet actor to show a sign of life, for example after a sleep. Returns whether it did. */
  async #awaitSign(actor: ActiveActor): Promise<boolean> {
    if (actor.events.length > 0) return false;
    const silence = silenceOf(actor, this);
    const blocked = await lockWaitOf(silence, this);
    if (blocked !== undefined) {
      await this.actorTable.settle(true);
      if (silence.hasSign()) return true;
      if (blocked.fate !== 'held-halfway') blocked.fate = 'blocked';
      actor.waitedFor = 'lock';
      return false;
    }

    const behaviour = this.actorTable.behaviours.current(actor);
    const reply = lastReplyOf(actor);
    const { millis, isFinal } = timeoutFor(silence, this);
    await waitForActivity(silence, millis, this);
    const waitedMillis = this.nowMillis - silence.startMillis;
    if (silence.hasSign()) behaviour.learnPause(Math.min(waitedMillis, REPAIR_MILLIS));
    else if (silence.isAlone) {
      behaviour.learnSilence(reply);
      if (!actor.isUnderWay) this.#silentMillis += waitedMillis;
    } else if (!isFinal && actor.reply === undefined) actor.waitedFor = 'memory';
    return silence.hasSign();
  }

  #isSpinning(actor: ActiveActor, firstCall: number, sleeps: number, millis: number): boolean {
    const calls = actor.calls.slice(firstCall);
    const last = calls.at(-1);
    const same = calls.filter(
      ({ held, reply }) => held.call.name === last!.held.call.name && reply?.text === last!.reply?.text,
    );
    const repeats = Math.min(same.length, sleeps) >= MAX_REPEATS.sleeping || same.length >= MAX_REPEATS.busy;
    if (this.isAlone(actor)) return millis >= (repeats ? PAUSE_MILLIS : this.service.test.timeoutMillis);
    if (repeats) actor.waitedFor = 'memory';
    return repeats || millis >= this.service.test.timeoutMillis;
  }

  /** A silent actor may be waiting for work that the scheduler has parked. Returns whether there was any to try. */
  async #unblock(actor: ActiveActor, parked: readonly ActiveActor[]): Promise<boolean> {
    if (actor.events.length > 0) return false;
    if (actor.awaitsReply && actor.isSilent && (await this.runBystander(parked))) return true;
    // A worker with one thread cannot take its job while it waits for a poll.
    const poll = parked.find(
      (one) => actor.isUnresponsive && one.isPoll && one.isParked && one.hosts.has(actor.wakeUp!.host),
    );
    if (poll !== undefined) return (await this.run(poll)) === 'ended';
    // A request that stops at this point even when it runs alone is waiting for its own job.
    return this.actorTable.behaviours.current(actor).isFinal(lastReplyOf(actor)) && this.#adoptJob(actor);
  }

  /** If a request is waiting for a job's result, makes the job part of the request. Returns whether it found one. */
  #adoptJob(request: ActiveActor): boolean {
    const { awaitsReply, unanswered, calls, turns } = request;
    if (!awaitsReply || unanswered.some(({ held }) => this.service.isStore(held.call.to))) return false;
    const parked = this.actorTable.actors.filter(({ isParked }) => isParked);
    const job =
      parked.find(({ caller, readyTurn = -1 }) => caller === request.caller && readyTurn >= turns![0]) ??
      parked.find(({ isPoll }) => isPoll && calls.some(({ held }) => held.call.kind === 'write'));
    if (job === undefined) return false;
    request.takeEvents(job);
    request.events.reverse();
    this.actorTable.actors.splice(this.actorTable.actors.indexOf(job), 1);
    return true;
  }

  async #abandon(actors: readonly ActiveActor[]): Promise<void> {
    for (const { origin, kind } of actors) if (origin !== 'request') this.endless.add(kind ?? 'a queue');
    await this.actorTable.runFreely(() =>
      this.service.waiter.until(() => actors.every((one) => !one.awaitsReply), this.service.test.timeoutMillis),
    );
    for (const call of actors.flatMap(({ calls }) => calls)) call.hasEnded = true;
  }
}
