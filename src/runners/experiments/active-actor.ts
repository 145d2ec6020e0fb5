import { type Actor, type CallPoint, isJob } from '../../checkers/atomicity/experiment.ts';
import type { Reply, TrialCall } from '../../checkers/atomicity/trial.ts';
import type { Call } from '../../history/call.ts';
import type { Exchange } from '../../history/exchange.ts';
import { type Profile, usesData } from './profile.ts';
import { STALL_MILLIS } from './timing.ts';

/** A call of a trial that is in progress. */
export interface LoggedCall extends Pick<CallPoint, 'occurrence'> {
  readonly call: Call;
  readonly owner: ActiveActor;
  readonly isGuessed: boolean;
  hasEnded: boolean;
  reply?: TrialCall['reply'];
  fate?: TrialCall['fate'];
}

/** A request or a job of a trial that is in progress. */
export class ActiveActor {
  readonly actor: Actor;
  /** Undefined in its first run. */
  readonly profile: Profile | undefined;
  readonly calls: LoggedCall[] = [];
  readonly exchanges: Exchange[] = [];
  /** The hosts that `pick` has passed over. */
  readonly avoided: Set<string> = new Set();
  /** The names of the jobs that it has caused. */
  readonly jobs: string[] = [];
  readonly startMillis: number;
  /** The time of its latest call, reply or release. */
  activeMillis: number;
  /** See `Profile` for these four. */
  tailMillis = 0;
  jobDelayMillis = 0;
  needsJobs = false;
  hasDequeued = false;
  hasEffects = false;
  hasEnded = false;
  reply: Reply | undefined = undefined;
  /** The call at which it is to be held or interrupted. */
  stop: { readonly at: CallPoint; readonly fate: NonNullable<TrialCall['fate']> } | undefined = undefined;
  /** Set while it is held. */
  release: (() => void) | undefined = undefined;

  constructor(actor: Actor, profile: Profile | undefined, nowMillis: number) {
    this.actor = actor;
    this.profile = profile;
    this.startMillis = this.activeMillis = nowMillis;
  }

  get isRunning(): boolean {
    return !this.hasEnded && this.release === undefined;
  }

  /** Its latest call that is held or has no reply yet. */
  get openCall(): LoggedCall | undefined {
    return this.calls.findLast(({ hasEnded }) => !hasEnded);
  }

  /** Whether it has only read and written as it does alone. */
  get isUsual(): boolean {
    return this.calls.every(({ call }) => !usesData(call) || this.countUsualCalls(call.name) > 0);
  }

  get hasWritten(): boolean {
    const { actor, calls, profile } = this;
    // A poller that stops after its first call has not got its lock or its work. Redis does not say if that call has written.
    const hasGivenUp = isJob(actor) && actor.isPoller && calls.length === 1 && (profile?.calls.length ?? 0) > 1;
    if (hasGivenUp && calls[0]!.reply?.rows === undefined) return this.hasEffects;
    return this.hasEffects || calls.some(({ call, reply }) => call.kind === 'write' && reply?.rows !== 0);
  }

  /** The time after which it is taken to be waiting for another actor. */
  get stallMillis(): number {
    return 3 * (this.profile?.durationMillis ?? 0) + STALL_MILLIS;
  }

  /** The jobs that it usually causes, and that have not appeared yet. */
  get dueJobs(): readonly string[] {
    const due = this.reply?.outcome === 'refused' ? [] : [...(this.profile?.jobs ?? [])];
    for (const job of this.jobs) if (due.includes(job)) due.splice(due.indexOf(job), 1);
    return due;
  }

  countCalls(name: string): number {
    return this.calls.filter(({ call }) => call.name === name).length;
  }

  countUsualCalls(name: string): number {
    return this.profile?.calls.filter((call) => call.name === name).length ?? 0;
  }

  /** Whether it has made such a call less often than usual. */
  expects(name: string): boolean {
    return this.countCalls(name) < this.countUsualCalls(name);
  }
}
