import type { Exchange } from '../../definition/calls/call.ts';
import type { HeldCall, HeldMessage } from '../../definition/calls/interceptor.ts';
import { type Actor, type CallPoint, isPoll, kindOf } from '../checker/experiment.ts';
import type { Reply, TrialCall } from '../checker/trial.ts';
import type { WakeUp } from './traffic.ts';

/** A data call in the current trial. */
export interface ActiveCall {
  readonly held: HeldCall;
  readonly isGuessed: boolean;
  readonly arrivalMillis: number;
  /** The actor's behaviour at the time the call arrived. */
  readonly behaviour: { readonly forks: Set<string> };
  owner: ActiveActor;
  /** `turn` and `occurrence` are set when the call is released. */
  turn: number;
  occurrence: number;
  hasEnded: boolean;
  /** Set while the schedule holds the call or its reply. */
  isHeld: boolean;
  reply?: TrialCall['reply'];
  fate?: TrialCall['fate'];
}

/** A held call, reply or wake-up that the scheduler can release. */
export type Event =
  | { readonly kind: 'call'; readonly call: ActiveCall }
  | { readonly kind: 'reply'; readonly call: ActiveCall; readonly message: HeldMessage }
  | { readonly kind: 'wake-up'; readonly call?: undefined; readonly message: HeldMessage };

/** How an actor started. A `fork` is work that another actor started without waiting for it. */
export type ActorOrigin = 'request' | 'notification' | 'queue' | 'fork' | 'timer';

/** A running actor: the chain of calls that follows from one request, wake-up, fork or timer. */
export class ActiveActor {
  readonly origin: ActorOrigin;
  readonly sinceMillis: number;
  /** A job is identified by its first call. Many wake-ups never lead to a call, and so have no identity. */
  identity: Actor | undefined = undefined;
  caller = 0;
  /** Pending events, with the next one first. */
  readonly events: Event[] = [];
  /** The calls that have been released. */
  readonly calls: ActiveCall[] = [];
  readonly exchanges: Exchange[] = [];
  /** The hosts that the actor runs on, and the hosts that `pick` did not choose. */
  readonly hosts: Set<string> = new Set();
  readonly avoided: Set<string> = new Set();
  reply: Reply | undefined = undefined;
  /** Describes how the actor started. Used as its state until its first call. */
  start = '';
  /** The number of jobs and effects since the actor's latest event, and that event's time. */
  consequences = 0;
  eventMillis: number;
  hasEffects = false;
  /** See `Activity.wasDelayed`. */
  wasDelayed = false;
  wakeUp: WakeUp | undefined = undefined;
  /** See `Activity` for these four. */
  turns: [number, number] | undefined = undefined;
  readyTurn: number | undefined = undefined;
  heldTurn: number | undefined = undefined;
  ranOnTimer = false;
  isPreempted = false;
  /** Set once the scheduler has waited for everything that follows the actor's latest turn. */
  hasEnded = false;
  /** Set once a schedule step refers to this actor. */
  isListed = false;
  /** What the actor last had to wait for while another actor was running. */
  waitedFor: 'lock' | 'connection' | 'memory' | undefined = undefined;

  constructor(origin: ActorOrigin, nowMillis: number) {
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

  /** Whether the actor has no held or unanswered calls. */
  get isSilent(): boolean {
    return this.events.length === 0 && this.unanswered.length === 0;
  }

  /** Whether the actor is ready to begin but has not been run yet. */
  get isParked(): boolean {
    return this.turns === undefined && this.events.length > 0 && !this.isPreempted;
  }

  /** Whether the actor was parked for so long that its client gave up. */
  get isAbandoned(): boolean {
    return this.isParked && this.events.every(({ call }) => call?.held.isAbandoned());
  }

  /** Whether the worker received a job but has not reacted at all. */
  get isUnresponsive(): boolean {
    return (
      this.wakeUp?.answers?.kind === 'wait' && this.identity === undefined && this.isSilent && this.consequences === 0
    );
  }

  get isUnderWay(): boolean {
    return this.turns !== undefined && (this.awaitsReply || !this.isSilent);
  }

  /** Includes any service that the actor is currently calling, since that service works on its behalf. */
  mayRunOn(host: string): boolean {
    if (this.hosts.size === 0) return !this.avoided.has(host);
    return this.hosts.has(host) || this.unanswered.some(({ held }) => held.call.to === host);
  }

  /** The call point of a call that has not been released yet. */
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
