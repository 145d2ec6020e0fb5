// Finds the actors to race in a serial run, as dynamic partial-order reduction does (Flanagan and Godefroid, POPL 2005).
import { type Actor, isJob, isPoll, isRequest, kindOf, plainActor } from '../checker/experiment.ts';
import { shareData } from '../experiments/conflicts.ts';
import type { ActorRun, TrialResult } from '../scheduler/trial-run.ts';

/** Two actors whose calls are to be interleaved. */
export interface RacePair {
  /** Actors that run beforehand, to create work for `first` and `second`. */
  readonly before: readonly Actor[];
  readonly first: Actor;
  /** Actors that run while `first` is preempted, to create work for `second`. */
  readonly between: readonly Actor[];
  readonly second: Actor;
  /** Set if `second` cannot run before `first`. */
  readonly isOneWay?: boolean;
}

export interface FoundRacePair extends RacePair {
  /** Whether both actors belong to the same request. */
  readonly isRelated: boolean;
  readonly hasIdlePoll: boolean;
  /** A key made of the two actors' kinds. */
  readonly kinds: string;
  /** Like `kinds`, but also includes the calls that each actor made. */
  readonly paths: string;
}

/** The actors that appeared in a run, in the order they started. */
export function sequenceOf({ runs }: TrialResult): readonly ActorRun[] {
  return runs
    .filter(({ actor }) => actor.turns && !actor.ranOnTimer)
    .sort((a, b) => a.actor.turns![0] - b.actor.turns![0]);
}

/** Drops polls that did nothing, since no other actor depends on them. */
export function workersAmong(runs: readonly ActorRun[]): readonly Actor[] {
  return runs.flatMap(({ actor }) => (isPoll(actor) && !actor.hasWritten ? [] : [plainActor(actor)]));
}

/** Returns race pairs for every pair of actors in a serial run that share data. */
export function racePairsIn(result: TrialResult, isExhaustive: boolean): readonly FoundRacePair[] {
  const sequence = sequenceOf(result);
  return sequence.flatMap((one, i) =>
    sequence.flatMap((other, j): readonly FoundRacePair[] => {
      const isRelated = one.actor.caller === other.actor.caller;
      const comesAfterEnd = isRelated && (other.actor.readyTurn ?? -1) >= one.actor.turns![1];
      // A queue may have handed out the second job late only because its worker was busy.
      if (j <= i || (comesAfterEnd && isRequest(one.actor)) || !(conflict(one, other) || isExhaustive)) return [];
      const before = workersAmong(sequence.slice(0, i));
      const causes = workersAmong(sequence.slice(i + 1, j).filter(({ actor }) => actor.caller === other.actor.caller));
      const pair = {
        first: plainActor(one.actor),
        second: plainActor(other.actor),
        isRelated,
        hasIdlePoll: [one, other].some(({ actor }) => isPoll(actor) && !actor.hasWritten),
        ...keysOf(one, other),
      };
      const sideBySide = { ...pair, before: [...before, ...causes], between: [] };
      const overtaking = { ...pair, before, between: causes, isOneWay: true };
      // An idle poll needs no trigger, but may find work while the first actor is halfway through.
      if (isRelated && isPoll(other.actor) && !other.actor.hasWritten) return [{ ...sideBySide, before }];
      if (isRelated && isRequest(one.actor) && (causes.length > 0 || !isPoll(other.actor))) return [overtaking];
      // A job that is queued early can overtake its own request, and show its result to another request too soon.
      const early = sequence
        .slice(i + 1, j)
        .filter(
          ({ actor }) =>
            actor.caller === one.actor.caller &&
            actor.hasWritten &&
            (actor.readyTurn ?? Infinity) < one.actor.turns![1],
        );
      if (early.length > 0 && isRequest(one.actor) && isRequest(other.actor))
        return [sideBySide, { ...overtaking, between: workersAmong(early) }];
      // An actor that started before the second request has older data than that request's job.
      return causes.length > 0 ? [sideBySide, overtaking] : [sideBySide];
    }),
  );
}

/** A key that is the same for race pairs that differ only in which caller sends which data, or in which actor goes first. */
export function nameRacePair({ before, first, between, second }: RacePair): string {
  const nameOf = (actor: Actor): string =>
    [
      kindOf(actor),
      ...[...before, first, ...between]
        .filter((one) => isJob(actor) && isRequest(one) && one.caller === actor.caller)
        .map(kindOf),
    ].join();
  const pair = [first, second].map(nameOf);
  const context = [before, between].map((actors) => [...new Set(actors.map(kindOf))].sort());
  return JSON.stringify([between.length > 0 ? pair : pair.sort(), context, Math.abs(first.caller - second.caller)]);
}

/** The `kinds` and `paths` of every conflicting pair of actors, including each actor paired with itself. */
export function conflictKeysAmong(runs: readonly ActorRun[]): ReadonlySet<string> {
  return new Set(
    runs.flatMap((one, i) =>
      runs.slice(i).flatMap((other) => (conflict(one, other) ? Object.values(keysOf(one, other)) : [])),
    ),
  );
}

function conflict(one: ActorRun, other: ActorRun): boolean {
  return (one.actor.hasWritten || other.actor.hasWritten) && shareData(one.calls, other.calls);
}

function keysOf(...pair: readonly ActorRun[]): Pick<FoundRacePair, 'kinds' | 'paths'> {
  return {
    kinds: pair
      .map(({ actor }) => kindOf(actor))
      .sort()
      .join('\n'),
    paths: pair.map(pathOf).sort().join('\n'),
  };
}

function pathOf({ actor, calls }: ActorRun): string {
  return [kindOf(actor), ...new Set(calls.map(({ name }) => name))].join();
}
