// Nothing in the bytes of a call names its sender. But schedules let one actor run at a time, which mostly leaves no doubt.
import { isJob } from '../../checkers/atomicity/experiment.ts';
import type { Call } from '../../history/call.ts';
import type { ActiveActor } from './active-actor.ts';
import { usesData } from './profile.ts';
import type { Traffic } from './traffic.ts';

export interface Sender {
  readonly owner: ActiveActor;
  readonly isGuessed: boolean;
}

/** The actor that has sent a call; undefined if the call begins a job. */
export function senderOf(call: Call, actors: readonly ActiveActor[], traffic: Traffic): Sender | undefined {
  const { from, name, transaction, connection } = call;
  if (transaction !== undefined) {
    const earlier = actors.flatMap(({ calls }) => calls).find((one) => one.call.transaction === transaction);
    if (earlier !== undefined || !usesData(call)) return earlier;
  }
  const possible = actors.filter((active) => mayHaveSent(active, call, actors, traffic)).toReversed();
  const likely = narrow(possible, [
    ({ hasEnded }) => !hasEnded,
    ({ avoided }) => !avoided.has(from),
    ({ isRunning }) => isRunning,
    ({ openCall }) => openCall === undefined,
  ]);
  const [owner] = narrow(likely, [
    (active) => active.expects(name),
    ({ calls }) => calls.at(-1)?.call.connection === connection,
    ({ actor }) => !isJob(actor),
  ]);
  if (owner === undefined) return undefined;
  // After one wrong guess, two actors may have swapped their places.
  const hasGuessed = actors.some(({ calls }) => calls.some((one) => one.isGuessed && usesData(one.call)));
  return { owner, isGuessed: likely.length > 1 || (hasGuessed && possible.length > 1) };
}

function mayHaveSent(active: ActiveActor, call: Call, actors: readonly ActiveActor[], traffic: Traffic): boolean {
  const { actor, hasEnded, isRunning, hasDequeued, hasWritten } = active;
  const job = traffic.jobOf(call);
  const isDue = actors.some(({ dueJobs }) => dueJobs.includes(job));
  if (!traffic.jobs.has(job)) {
    if (!isJob(actor)) return !hasEnded;
    // A job has no reply, so its end was only inferred.
    return active.expects(call.name) || (!hasEnded && !hasDequeued);
  }
  if (!isRunning || active.avoided.has(call.from)) return false;
  if (active.expects(call.name)) return true;
  if (!isJob(actor)) return active.countUsualCalls(call.name) > 0 && !isDue;
  // A job may repeat its first call in a loop. For a poller, that is its next round.
  return actor.job === job && !actor.isPoller && !isDue && !hasDequeued && !hasWritten;
}

/** Applies each clue that leaves a candidate. */
function narrow(
  all: readonly ActiveActor[],
  clues: readonly ((active: ActiveActor) => boolean)[],
): readonly ActiveActor[] {
  return clues.reduce((rest, fits) => (rest.some(fits) ? rest.filter(fits) : rest), all);
}
