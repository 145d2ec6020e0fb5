import { type Actor, isJob, type Job, type Request } from '../../checkers/atomicity/experiment.ts';
import type { RowChange } from '../../checkers/atomicity/trial.ts';
import { ActiveActor } from './active-actor.ts';
import { CallRouter } from './call-router.ts';
import { usesData } from './profile.ts';
import type { ServiceUnderTest } from './service-under-test.ts';
import { IDLE_MILLIS, IN_FLIGHT_MILLIS, STALL_MILLIS, STEP_MILLIS, TICK_MILLIS } from './timing.ts';
import type { ReadyJob } from './traffic.ts';

/** A job that always causes another one would never let a trial end. */
const MAX_ACTORS = 100;
/** If a request is still stalled after it was given this many equal calls, they were a poller's after all. */
const MAX_RECLAIMED = 3;

/** How long a trial waits for work that may not come. A trial that decides a verdict must also be right on a busy machine. */
export type Pace = 'quick' | 'usual' | 'careful';

/** Starts the actors of one trial, and waits until each is held, blocked or done. */
export class Scheduler {
  readonly router: CallRouter;
  /** The jobs that had to run because another actor could not end without them. */
  readonly released: ActiveActor[] = [];
  readonly effects: RowChange[] = [];
  /** The earliest time at which one of its actors may have read the clock. */
  startMillis: number;
  /** Set if an actor has waited for the other one without a call, and so inside of the service. */
  wasQueued = false;
  /** Set if a job was held on a connection that a running job was using, so that the two could not run in turn. */
  hasSharedConnection = false;
  readonly #service: ServiceUnderTest;
  readonly #pace: Pace;

  constructor(service: ServiceUnderTest, pace: Pace) {
    this.#service = service;
    this.#pace = pace;
    this.startMillis = this.#now();
    this.router = new CallRouter(service.traffic, () => this.#now());
  }

  /** Starts an actor, and waits until it stops. A job that does not appear ends at once. */
  async run(actor: Actor, stop?: ActiveActor['stop']): Promise<ActiveActor> {
    const ready = isJob(actor) ? await this.#awaitJob(actor) : undefined;
    const isStale =
      ready !== undefined && this.router.actors.some(({ activeMillis }) => ready.sinceMillis < activeMillis);
    const active = isJob(actor) ? this.#startJob(actor, ready, stop) : this.startRequest(actor, stop);
    await this.awaitStop(active);
    // A poll that has waited since before the last request asks for the work that was due back then.
    if (!isJob(actor) || !actor.isPoller || !isStale || !active.hasEnded || active.hasWritten) return active;
    this.router.actors.splice(this.router.actors.indexOf(active), 1);
    const next = this.#startJob(actor, await this.#awaitJob(actor, active.startMillis), stop);
    await this.awaitStop(next);
    return next;
  }

  startRequest(request: Request, stop?: ActiveActor['stop']): ActiveActor {
    const active = this.#add(request, stop);
    active.needsJobs = active.profile?.needsJobs ?? false;
    void this.#service.perform(request, active).then((reply) => {
      this.#collectEffects();
      active.reply = reply;
      active.hasEnded = true;
      active.activeMillis = this.#now();
      return this.#service.waiter.notify();
    });
    return active;
  }

  /** Waits until an actor is held, has ended, or cannot continue without another one. */
  async awaitStop(active: ActiveActor): Promise<void> {
    const { waiter } = this.#service;
    let sinceMillis = this.#now();
    while (!(await waiter.until(() => !active.isRunning, STEP_MILLIS))) {
      this.#endFinishedJobs();
      if (active.needsJobs) this.#startReadyJobs();
      const others = this.router.actors.filter((other) => other !== active && !other.hasEnded);
      const isStalled = this.#now() - sinceMillis >= active.stallMillis;
      if (others.length > 0 && (await this.#isBlocked(active, isStalled))) return;
      if (isStalled && this.#unstall(active)) sinceMillis = this.#now();
    }
    if (active.hasEnded) await this.#awaitTail(active);
    else await waiter.sleep(IN_FLIGHT_MILLIS);
  }

  /** Lets all actors that have started run to their end, one at a time if they can. */
  async finish(): Promise<void> {
    const { actors } = this.router;
    for (const active of actors) active.stop = undefined;
    for (;;) {
      const running = actors.filter(({ isRunning }) => isRunning);
      const held = actors
        .filter(({ release }) => release !== undefined)
        .sort((a, b) => a.activeMillis - b.activeMillis);
      const next = held[0] ?? running[0];
      if (next === undefined) return;
      if (held.length === 0 && running.length > 1) await this.#awaitAny(running);
      else {
        next.release?.();
        await this.awaitStop(next);
      }
    }
  }

  /** Runs the jobs that the requests have caused, one at a time. */
  async runCausedJobs(): Promise<void> {
    const { traffic, waiter } = this.#service;
    const { actors } = this.router;
    const next = (): ReadyJob | undefined => traffic.ready.find(({ caller }) => caller !== undefined);
    while (actors.length < MAX_ACTORS) {
      const millis = Math.max(0, ...actors.map((active) => this.#jobWaitMillis(active)));
      if (millis > 0) await waiter.until(() => next() !== undefined, millis);
      await this.finish();
      if (next() === undefined) return;
      await this.runJob(next()!);
    }
  }

  async runJob(ready: ReadyJob): Promise<void> {
    this.#startJob(this.#jobOf(ready), ready);
    await this.finish();
  }

  #add(actor: Actor, stop: ActiveActor['stop']): ActiveActor {
    this.#collectEffects();
    const active = new ActiveActor(actor, this.#service.profiles.of(actor), this.#now());
    active.stop = stop;
    this.router.actors.push(active);
    return active;
  }

  #jobOf({ job, caller = 0 }: ReadyJob): Job {
    return { job, caller, ...(this.#service.traffic.pollers.has(job) && { isPoller: true }) };
  }

  async #awaitJob({ job, caller, isPoller }: Job, afterMillis = -Infinity): Promise<ReadyJob | undefined> {
    const { traffic, waiter, repairMillis } = this.#service;
    const find = (): ReadyJob | undefined =>
      isPoller
        ? traffic.ready.findLast((one) => one.job === job && one.sinceMillis >= afterMillis)
        : traffic.ready.find((one) => one.job === job && one.caller === caller);
    const causes = this.router.actors.filter(({ actor }) => actor.caller === caller);
    const millis = isPoller
      ? repairMillis + IDLE_MILLIS
      : Math.max(0, ...causes.map((one) => this.#jobWaitMillis(one)));
    // Its period is too long to race it, or it was the last work of `setup`.
    if (!(await waiter.until(() => find() !== undefined, millis)) && isPoller && !this.#isRunning(job))
      traffic.rare.add(job);
    return find();
  }

  #isRunning(job: string): boolean {
    return this.router.actors.some(({ actor, hasEnded }) => isJob(actor) && actor.job === job && !hasEnded);
  }

  #startJob(job: Job, ready: ReadyJob | undefined, stop?: ActiveActor['stop']): ActiveActor {
    const active = this.#add(job, stop);
    active.hasEnded = ready === undefined;
    if (ready === undefined) return active;
    this.startMillis = Math.min(this.startMillis, ready.sinceMillis);
    this.router.admit(this.#service.traffic.take(ready), { owner: active, isGuessed: false });
    return active;
  }

  #startReadyJobs(): void {
    const { ready } = this.#service.traffic;
    for (let count = ready.length; count > 0; count--)
      this.released.push(this.#startJob(this.#jobOf(ready[0]!), ready[0]));
  }

  /** The time for which to wait for a job of a request. An unusual write may cause one that it does not cause alone. */
  #jobWaitMillis(active: ActiveActor): number {
    const { profile, dueJobs, calls, hasDequeued, actor } = active;
    if (isJob(actor)) return 0;
    if (profile === undefined) return active.jobs.length > 0 || hasDequeued ? TICK_MILLIS : 0;
    if (dueJobs.length > 0) return 2 * profile.jobDelayMillis + (this.#pace === 'careful' ? TICK_MILLIS : STALL_MILLIS);
    const isUnusual = calls.some(({ call }) => call.kind === 'write' && active.countUsualCalls(call.name) === 0);
    return isUnusual ? STALL_MILLIS : 0;
  }

  async #isBlocked(active: ActiveActor, isStalled: boolean): Promise<boolean> {
    const open = active.openCall;
    const silentMillis = this.#now() - active.activeMillis;
    const isLocked =
      open !== undefined && silentMillis >= STEP_MILLIS && (await this.#service.hasLockWait(open.call.to));
    if (!active.isRunning || !(isLocked || isStalled)) return false;
    if (open === undefined) this.wasQueued ||= silentMillis >= STALL_MILLIS / 2;
    else if (open.hasEnded) return false;
    else if (open.fate !== 'held-halfway') open.fate = 'blocked';
    return true;
  }

  /** Waits until one of several running actors is held or has ended, as after a deadlock. */
  async #awaitAny(running: readonly ActiveActor[]): Promise<void> {
    const sinceMillis = this.#now();
    while (!(await this.#service.waiter.until(() => running.some(({ isRunning }) => !isRunning), STEP_MILLIS))) {
      this.#endFinishedJobs();
      if (this.#now() - sinceMillis >= IDLE_MILLIS || running.some(({ needsJobs }) => needsJobs))
        this.#startReadyJobs();
    }
    if (running.every(({ hasEnded }) => hasEnded)) await this.#awaitTail(running[0]!);
  }

  /**
   * Helps an actor that takes too long although it runs alone. One of its calls may have been taken for the start of a job,
   * or it needs a connection, a lock or a result of the background work. Returns whether there was anything to do.
   */
  #unstall(active: ActiveActor): boolean {
    const { traffic } = this.#service;
    const isWaiting = active.openCall !== undefined;
    if (
      traffic.ready.length === 0 ||
      (isWaiting ? this.#now() - active.activeMillis < IDLE_MILLIS : isJob(active.actor))
    )
      return false;
    const mayBeOwn = ({ sinceMillis, caller = active.actor.caller, held: { call } }: ReadyJob): boolean =>
      caller === active.actor.caller &&
      sinceMillis >= active.activeMillis &&
      !active.avoided.has(call.from) &&
      active.countCalls(call.name) < MAX_RECLAIMED;
    const own = isWaiting ? undefined : traffic.ready.find(mayBeOwn);
    if (own === undefined) active.needsJobs = true;
    else {
      if (active.jobs.includes(own.job)) active.jobs.splice(active.jobs.lastIndexOf(own.job), 1);
      this.router.admit(traffic.take(own), { owner: active, isGuessed: true });
    }
    return true;
  }

  /** A job has no reply. It has ended if it is silent, which takes little time to decide if there is a sign of its end. */
  #endFinishedJobs(): void {
    this.#collectEffects();
    for (const active of this.router.actors) {
      if (!isJob(active.actor) || !active.isRunning) continue;
      const silentMillis = this.#now() - active.activeMillis;
      const limit = active.openCall ? this.#service.test.timeoutMillis : this.#silenceMillis(active, active.actor);
      if (silentMillis < limit) continue;
      active.hasEnded = true;
      this.hasSharedConnection ||= this.#service.traffic.ready.some(
        ({ caller, sinceMillis, held }) =>
          caller !== undefined &&
          sinceMillis <= active.activeMillis &&
          held.call.connection === active.calls.at(-1)!.call.connection,
      );
    }
  }

  #silenceMillis(active: ActiveActor, { job, isPoller }: Job): number {
    const { calls, profile, hasDequeued, activeMillis, stallMillis } = active;
    const { from, kind, transaction } = calls.at(-1)!.call;
    if (transaction !== undefined && kind !== 'commit' && kind !== 'rollback') return stallMillis;
    const hasNextRound = this.#service.traffic.ready.some(
      (one) => isPoller && one.job === job && one.held.call.from === from && one.sinceMillis >= activeMillis,
    );
    if (this.#pace === 'quick') return 2 * STEP_MILLIS;
    if (hasDequeued || hasNextRound) return STEP_MILLIS;
    // The profile of a poller that has never found work says nothing about the pauses within that work.
    if (profile === undefined || (isPoller && !profile.calls.some((call) => call.kind === 'write'))) return IDLE_MILLIS;
    const isComplete = profile.calls.filter(usesData).every(({ name }) => !active.expects(name));
    const hasFailed = calls.some(({ reply }) => reply?.isError);
    return isComplete && !hasFailed && !profile.hasDequeued && this.#pace === 'usual' ? STEP_MILLIS : stallMillis;
  }

  /** Waits for the effects of an actor that has ended, and for the first job of a request. */
  async #awaitTail(active: ActiveActor): Promise<void> {
    const { traffic, waiter } = this.#service;
    const { profile, actor } = active;
    if (this.#pace === 'quick') return;
    const usualMillis = profile === undefined ? (isJob(actor) ? 0 : 2 * STALL_MILLIS) : 1.5 * profile.tailMillis;
    const hasTail = usualMillis > 0 || profile?.hasEffects === true;
    const slackMillis = !hasTail ? IN_FLIGHT_MILLIS : this.#pace === 'careful' ? STALL_MILLIS : STEP_MILLIS;
    for (let rest = active.activeMillis + usualMillis + slackMillis - this.#now(); rest > 0; rest -= STEP_MILLIS) {
      await waiter.sleep(Math.min(rest, STEP_MILLIS));
      this.#collectEffects();
    }
    // A worker that is busy with another job may not begin this one.
    const isWorkerBusy = (): boolean =>
      traffic.ready.some(({ caller }) => caller !== undefined) ||
      this.router.actors.some((other) => isJob(other.actor) && !other.hasEnded);
    if (active.dueJobs.length > 0) await waiter.until(isWorkerBusy, this.#jobWaitMillis(active));
  }

  #collectEffects(): void {
    const effects = this.#service.takeEffects();
    const [latest] = this.router.byActivity;
    if (effects.length === 0 || latest === undefined) return;
    this.effects.push(...effects);
    latest.hasEffects = true;
    this.router.noteTail();
  }

  #now(): number {
    return this.#service.environment.nowMillis();
  }
}
