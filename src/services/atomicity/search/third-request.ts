// Three-request races. There are too many to try them all, so we follow up on code paths that two requests exposed.
import { type Experiment, isRequest } from '../checker/experiment.ts';
import { shareData } from '../experiments/conflicts.ts';
import { type DataCall, mayWrite, pointOf } from '../experiments/data-call.ts';
import type { Experimenter } from '../experiments/experimenter.ts';
import type { TrialResult } from '../scheduler/trial-run.ts';
import { type Operation, requestOf } from './operations.ts';
import { type RacePair, sequenceOf, workersAmong } from './race-pairs.ts';

/** A race may send an actor down a path that no serial run takes, such as a fallback. Races a third request there. */
export function racesOnNewPath(
  experimenter: Experimenter,
  { trial, runs }: TrialResult,
  operations: readonly Operation[],
): readonly Experiment[] {
  const { experiment } = trial;
  const { actors, subjects, steps } = experiment;
  if (actors.filter(isRequest).length !== 2) return [];
  const { actor } = steps.find(({ until }) => until)!;
  const { calls, actor: finished } = runs[actor]!;
  // Skip jobs: a batch job is atomic per item, and a third request would see that it isn't atomic as a whole.
  if (!isRequest(finished)) return [];
  const caller = [2, 1, 0].find((free) => actors.filter(isRequest).every((one) => one.caller !== free))!;
  const start = calls.findIndex((call) => !experimenter.isOnSerialPath(finished, call));
  return (start < 0 ? [] : calls.slice(start + 1)).flatMap((call) =>
    operations
      .filter((third) => mayWrite(call) && shareData(calls.slice(start), third.calls))
      .map(({ name }) => ({
        ...experiment,
        actors: [...actors, requestOf(name, caller)],
        subjects: [actor, ...subjects.filter((one) => one !== actor), actors.length],
        steps: [...steps, { actor, until: pointOf(call) }, { actor: actors.length }],
      })),
  );
}

/**
 * Race pairs that need an earlier request to set them up. Either the operation makes new writes after that request, or it
 * checks data before writing and may hit a limit on its third run.
 */
export function racePairsAfter(result: TrialResult, operations: readonly Operation[]): readonly RacePair[] {
  const sequence = sequenceOf(result);
  const [earlier, later, third] = sequence.flatMap(({ actor, calls }) =>
    isRequest(actor) ? [{ ...actor, calls }] : [],
  );
  const operation = operations.find(({ name }) => name === later?.operation);
  if (later === undefined || third !== undefined || operation === undefined || !later.hasWritten) return [];
  const writes = (calls: readonly DataCall[]): readonly DataCall[] =>
    calls.filter((call) => mayWrite(call) && call.reply?.rows !== 0);
  const isNew = writes(later.calls).some(({ name }) => !writes(operation.calls).some((one) => one.name === name));
  const checks = later.calls.some((call) => call.kind === 'read' && !call.locks && shareData([call], later.calls));
  const others = isNew
    ? operations.filter((other) => other === operation || shareData(later.calls, other.calls))
    : checks && earlier!.operation === later.operation
      ? [operation]
      : [];
  const before = workersAmong(sequence.filter(({ actor }) => actor.turns![0] < later.turns![0]));
  // Callers 1 and 2 send different data, as the two callers of any race do. But if the later request needed an earlier one
  // with its own data, both racers need that too.
  const [first, second] = isNew && later.caller % 2 === earlier!.caller % 2 ? [2, 4] : [1, 2];
  return others.map(({ name }) => ({
    before: before.map((actor) => ({ ...actor, caller: 0 })),
    first: requestOf(later.operation, first),
    between: [],
    second: requestOf(name, second),
  }));
}
