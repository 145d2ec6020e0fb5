import { type Actor, type CallPoint, isJob } from '../../checkers/atomicity/experiment.ts';
import type { Footprint } from '../../definition/nodes/snapshot.ts';
import type { Call, CallReply } from '../../history/call.ts';

/** A call that reads, writes or commits, with all the tables that it may touch. */
export interface UsualCall extends Call, CallPoint, Footprint {
  readonly reply: CallReply | undefined;
}

/** The behaviour of an actor when nothing else runs. */
export interface Profile {
  readonly calls: readonly UsualCall[];
  readonly durationMillis: number;
  /** The time for which effects and the work of a queue continue after its end. */
  readonly tailMillis: number;
  readonly hasEffects: boolean;
  /** For a request: the names of the jobs that it causes, and the time from its reply to the first of them. */
  readonly jobs: readonly string[];
  readonly jobDelayMillis: number;
  /** For a request: whether it cannot end while background work is held, for example behind a shared connection. */
  readonly needsJobs: boolean;
  /** Whether a worker turns to its queue during the request, or after the job. */
  readonly hasDequeued: boolean;
  /** Whether it chooses among several hosts. */
  readonly picksHost: boolean;
}

/** The profiles of all actors that have run. */
export class Profiles {
  readonly #usual = new Map<string, Profile>();
  readonly #latest = new Map<string, Profile>();

  of(actor: Actor): Profile | undefined {
    return this.#usual.get(keyOf(actor)) ?? this.#usual.get(keyOf({ ...actor, caller: 1 - actor.caller }));
  }

  /**
   * For a request, keeps what its last two runs have in common: the rest has filled a cache, or was a rare background job.
   * For a job, keeps the longest run, since a poll often finds no work.
   */
  learn(actor: Actor, run: Profile): void {
    const key = keyOf(actor);
    if (!isJob(actor)) this.#usual.set(key, intersect(this.#latest.get(key) ?? run, run));
    else if (run.calls.length >= (this.#usual.get(key)?.calls.length ?? 1)) this.#usual.set(key, run);
    this.#latest.set(key, run);
  }

  /** To be called when calls of a request have turned out to be those of a job. */
  forget(actor: Actor): void {
    for (const caller of [0, 1]) {
      this.#usual.delete(keyOf({ ...actor, caller }));
      this.#latest.delete(keyOf({ ...actor, caller }));
    }
  }
}

function keyOf(actor: Actor): string {
  return isJob(actor) ? actor.job : `${actor.caller} ${actor.operation}`;
}

function intersect(earlier: Profile, later: Profile): Profile {
  return {
    ...later,
    calls: later.calls.filter((call) => earlier.calls.some((one) => isSamePoint(one, call))),
    durationMillis: Math.min(earlier.durationMillis, later.durationMillis),
    tailMillis: earlier.tailMillis && later.tailMillis && Math.max(earlier.tailMillis, later.tailMillis),
    jobs: later.jobs.filter((job) => earlier.jobs.includes(job)),
    jobDelayMillis: Math.max(earlier.jobDelayMillis, later.jobDelayMillis),
    needsJobs: earlier !== later && earlier.needsJobs && later.needsJobs,
  };
}

export function usesData({ kind }: Pick<Call, 'kind'>): boolean {
  return kind === 'read' || kind === 'write';
}

export function isSamePoint(one: CallPoint, other: CallPoint): boolean {
  return one.name === other.name && one.occurrence === other.occurrence;
}

export function pointOf({ name, occurrence }: CallPoint): CallPoint {
  return { name, occurrence };
}

/** Whether a call may write in several steps, or after a read, so that another actor can come in between. */
export function hasSteps({ kind, isCompound, runsCode }: UsualCall): boolean {
  return runsCode || (kind === 'write' && isCompound === true);
}
