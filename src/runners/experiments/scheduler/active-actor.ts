import { type Actor, type CallPoint, isPoll, kindOf } from '../../../checkers/atomicity/experiment.ts';
import type { Reply, TrialCall } from '../../../checkers/atomicity/trial.ts';
import type { HeldCall, HeldMessage } from '../../../definition/calls/interceptor.ts';
import type { Exchange } from '../../../history/exchange.ts';
import type { Habit } from './habit.ts';
import type { WakeUp } from './traffic.ts';

/** A data call of a trial that is in progress. */
export interface ActiveCall {
  readonly held: HeldCall;
  readonly isGuessed: boolean;
  /** The state of its actor when it arrived. */
  readonly habit: Habit;
  owner: ActiveActor;
  /** Both are set when it is released. */
  turn: number;
  occurrence: number;
  hasEnded: boolean;
  /** Set while the schedule holds the call or its reply. */
  isHeld: boolean;
  reply?: TrialCall['reply'];
  fate?: TrialCall['fate'];
}

/** Something that the scheduler can let happen. */
export type Event =
  | { readonly kind: 'call'; readonly call: ActiveCall }
  | { readonly kind: 'reply'; readonly call: ActiveCall; readonly message: HeldMessage }
  | { readonly kind: 'wake-up'; readonly call?: undefined; readonly message: HeldMessage };

/** How an actor has started. A `fork` is work that another actor has begun without waiting for it. */
export type Origin = 'request' | 'notification' | 'queue' | 'fork' | 'timer';

/** The chain of calls that follow from one start. */
export class ActiveActor {
  readonly origin: Origin;
  readonly sinceMillis: number;
  /** A job gets its identity with its first call. Many wake-ups lead to none. */
  identity: Actor | undefined = undefined;
  caller = 0;
  /** Its next event comes first. */
  readonly events: Event[] = [];
  /** The calls that have been released. */
  readonly calls: ActiveCall[] = [];
  readonly exchanges: Exchange[] = [];
  /** The hosts on which it runs, and the hosts that `pick` has passed over. */
  readonly hosts: Set<string> = new Set();
  readonly avoided: Set<string> = new Set();
  reply: Reply | undefined = undefined;
  /** Names its start, for as long as it has made no call. */
  start = '';
  /** The number of jobs and effects that have followed its latest event, and the time of that event. */
  consequences = 0;
  eventMillis: number;
  hasEffects = false;
  wakeUp: WakeUp | undefined = undefined;
  /** See `Activity` for these four. */
  turns: [number, number] | undefined = undefined;
  readyTurn: number | undefined = undefined;
  heldTurn: number | undefined = undefined;
  isLate = false;
  isPreempted = false;
  /** Set once the scheduler has waited for all that follows its latest turn. */
  hasEnded = false;
  /** Set once a step of the schedule refers to it. */
  isListed = false;
  /** Why it last had to stop while another actor was under way. */
  waitedFor: 'lock' | 'connection' | 'memory' | undefined = undefined;

  constructor(origin: Origin, nowMillis: number) {
    this.origin = origin;
    this.sinceMillis = this.eventMillis = nowMillis;
  }

  get kind(): string | undefined {
    return this.identity && kindOf(this.identity);
  }

  get isPoll(): boolean {
    return this.identity !== undefined && isPoll(this.identity);
  }

  get nextEvent(): Event | undefined {
    return this.events.find(({ call }) => !call?.isHeld);
  }

  get unanswered(): readonly ActiveCall[] {
    return this.calls.filter(({ hasEnded }) => !hasEnded);
  }

  get awaitsReply(): boolean {
    return this.origin === 'request' && this.reply === undefined;
  }

  /** Whether none of its calls is held or under way. */
  get isSilent(): boolean {
    return this.events.length === 0 && this.unanswered.length === 0;
  }

  /** Whether it could begin, but has not. */
  get isParked(): boolean {
    return this.turns === undefined && this.events.length > 0 && !this.isPreempted;
  }

  /** Whether it was parked for so long that its client has given up. */
  get isAbandoned(): boolean {
    return this.isParked && this.events.every(({ call }) => call?.held.isAbandoned());
  }

  /** Whether its worker has got work, and has shown no reaction at all. */
  get isUnresponsive(): boolean {
    return (
      this.wakeUp?.answers?.kind === 'wait' && this.identity === undefined && this.isSilent && this.consequences === 0
    );
  }

  get isUnderWay(): boolean {
    return this.turns !== undefined && (this.awaitsReply || !this.isSilent);
  }

  /** A service that it has called works on its behalf. */
  mayRunOn(host: string): boolean {
    if (this.hosts.size === 0) return !this.avoided.has(host);
    return this.hosts.has(host) || this.unanswered.some(({ held }) => held.call.to === host);
  }

  /** The point of a call that it has not released yet. */
  pointOf({ held: { call } }: ActiveCall): CallPoint {
    return { name: call.name, occurrence: this.calls.filter(({ held }) => held.call.name === call.name).length };
  }

  markTurn(turn: number): void {
    this.turns = [this.turns?.[0] ?? turn, turn];
    this.hasEnded = false;
  }

  takeEvents(other: ActiveActor): void {
    for (const { call } of other.events) if (call !== undefined) call.owner = this;
    this.events.push(...other.events.splice(0));
    for (const host of other.hosts) this.hosts.add(host);
  }
}
