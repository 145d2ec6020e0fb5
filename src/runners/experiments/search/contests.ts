// Finds the actors to race in a serial run, as dynamic partial-order reduction does (Flanagan and Godefroid, POPL 2005).
import { type Actor, isJob, isPoll, isRequest, kindOf, plainActor } from '../../../checkers/atomicity/experiment.ts';
import { shareData } from '../conflicts.ts';
import type { ActorRun, TrialResult } from '../scheduler/trial-run.ts';

/** Two actors whose calls are to be interleaved. */
export interface Contest {
  /** These run first, to give the two their work. */
  readonly before: readonly Actor[];
  readonly first: Actor;
  /** These run while the first one is preempted, to give the second one its work. */
  readonly between: readonly Actor[];
  readonly second: Actor;
  /** Set if the second one cannot precede the first one. */
  readonly isOneWay?: boolean;
}

export interface FoundContest extends Contest {
  /** Whether the two work for the same request. */
  readonly isRelated: boolean;
  readonly hasIdlePoll: boolean;
  /** Names the two kinds of actor. */
  readonly kinds: string;
  /** Also names the calls that each has made. */
  readonly paths: string;
}

/** The actors of a run that have appeared, in the order of their start. */
export function sequenceOf({ runs }: TrialResult): readonly ActorRun[] {
  return runs.filter(({ actor }) => actor.turns && !actor.isLate).sort((a, b) => a.actor.turns![0] - b.actor.turns![0]);
}

/** Leaves out the polls that have done nothing, since no other actor needs them. */
export function workersAmong(runs: readonly ActorRun[]): readonly Actor[] {
  return runs.flatMap(({ actor }) => (isPoll(actor) && !actor.hasWritten ? [] : [plainActor(actor)]));
}

/** The contests of each two actors of a serial run that share data. */
export function contestsIn(result: TrialResult, isExhaustive: boolean): readonly FoundContest[] {
  const sequence = sequenceOf(result);
  return sequence.flatMap((one, i) =>
    sequence.flatMap((other, j): readonly FoundContest[] => {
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
      // An idle poll needs no cause, but may find work in the middle of the first actor.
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
      // An actor that has begun before the second request has older data than that request's job.
      return causes.length > 0 ? [sideBySide, overtaking] : [sideBySide];
    }),
  );
}

/** Equal for contests that differ only in their callers, or in which of the two comes first. */
export function nameContest({ before, first, between, second }: Contest): string {
  const nameOf = (actor: Actor): string =>
    [
      kindOf(actor),
      ...[...before, first, ...between]
        .filter((one) => isJob(actor) && isRequest(one) && one.caller === actor.caller)
        .map(kindOf),
    ].join();
  const pair = [first, second].map(nameOf);
  const context = [before, between].map((actors) => [...new Set(actors.map(kindOf))].sort());
  return JSON.stringify([between.length > 0 ? pair : pair.sort(), context, first.caller === second.caller]);
}

/** The `kinds` and `paths` of each two of these actors that conflict, and of each with a copy of itself. */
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

function keysOf(...pair: readonly ActorRun[]): Pick<FoundContest, 'kinds' | 'paths'> {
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
