import { isJob } from '../../checkers/atomicity/experiment.ts';
import type { HeldCall } from '../../definition/calls/interceptor.ts';
import type { Call } from '../../history/call.ts';
import type { ActiveActor, LoggedCall } from './active-actor.ts';
import { type Sender, senderOf } from './attribution.ts';
import { isSamePoint, usesData } from './profile.ts';
import type { Listener, ReadyJob, Traffic } from './traffic.ts';

/** Gives each call of a trial to its actor, and holds or loses it if that actor is to stop there. */
export class CallRouter implements Listener {
  /** In the order of their start. */
  readonly actors: ActiveActor[] = [];
  /** In the order of execution. */
  readonly log: Set<LoggedCall> = new Set();
  readonly #traffic: Traffic;
  readonly #now: () => number;

  constructor(traffic: Traffic, now: () => number) {
    this.#traffic = traffic;
    this.#now = now;
  }

  /** The actors, the most recently active one first. */
  get byActivity(): readonly ActiveActor[] {
    return this.actors.toReversed().sort((a, b) => b.activeMillis - a.activeMillis);
  }

  claim(held: HeldCall): boolean {
    const sender = senderOf(held.call, this.actors, this.#traffic);
    if (sender !== undefined) this.admit(held, sender);
    return sender !== undefined;
  }

  onReady(ready: ReadyJob): void {
    const requests = this.byActivity.filter(({ actor }) => !isJob(actor));
    const cause = requests.find(({ dueJobs }) => dueJobs.includes(ready.job)) ?? requests[0];
    if (cause === undefined) return;
    ready.caller = cause.actor.caller;
    cause.jobs.push(ready.job);
    cause.jobDelayMillis = Math.max(cause.jobDelayMillis, this.#now() - this.byActivity[0]!.activeMillis);
  }

  onQueueCall({ from, kind, queue }: Call): void {
    if (kind !== 'wait') this.noteTail();
    if (queue === 'bookkeeping') return;
    for (const active of this.actors)
      if (!isJob(active.actor) || (!active.openCall && active.calls[0]?.call.from === from)) active.hasDequeued = true;
  }

  /** Notes that the latest actor has had consequences until now. */
  noteTail(): void {
    const [latest] = this.byActivity;
    if (latest !== undefined && (latest.hasEnded || isJob(latest.actor)))
      latest.tailMillis = this.#now() - latest.activeMillis;
  }

  admit(held: HeldCall, { owner, isGuessed }: Sender): void {
    const { call } = held;
    const begin = this.#traffic.takeBegin(call);
    if (begin !== undefined) this.log.add({ call: begin, owner, occurrence: 0, isGuessed, hasEnded: true });
    const logged: LoggedCall = { call, owner, occurrence: owner.countCalls(call.name), isGuessed, hasEnded: false };
    owner.calls.push(logged);
    owner.activeMillis = this.#now();
    if (isJob(owner.actor) && usesData(call)) owner.hasEnded = owner.hasDequeued = false;
    const { stop } = owner;
    if (stop === undefined || !isSamePoint(stop.at, { ...call, ...logged })) return this.#send(held, logged, 'forward');
    logged.fate = stop.fate;
    if (stop.fate === 'held') return this.suspend(owner, () => this.#send(held, logged, 'forward'));
    if (stop.fate !== 'reply-held') return this.#send(held, logged, stop.fate === 'lost' ? 'lose' : 'loseReply');
    this.suspend(owner, held.holdReply());
    this.#send(held, logged, 'forward');
  }

  #send(held: HeldCall, logged: LoggedCall, method: 'forward' | 'loseReply' | 'lose'): void {
    const { owner } = logged;
    this.log.add(logged);
    this.#traffic.send(held, method, (reply, unsent) => {
      logged.reply = reply;
      logged.hasEnded = true;
      if (!owner.hasEnded) owner.activeMillis = this.#now();
      if (logged.fate !== 'blocked') return;
      this.log.delete(logged);
      this.log.add(logged);
      // If both actors now ran at once, their order would be luck, and their calls could not be told apart.
      const isOtherRunning = this.actors.some((other) => other !== owner && other.isRunning);
      if (unsent !== undefined && owner.isRunning && isOtherRunning) this.suspend(owner, unsent.stall());
    });
  }

  /** Marks an actor as held until its `release`, which then calls `resume`. */
  suspend(owner: ActiveActor, resume?: () => void): void {
    const earlier = owner.release;
    owner.release = () => {
      owner.release = undefined;
      owner.activeMillis = this.#now();
      earlier?.();
      resume?.();
    };
  }
}
