import { type Actor, isJob, isRequest, type SerialOrder } from './experiment.ts';
import { type FinishedJob, repliesOf, type Reply, type Trial } from './trial.ts';

type Finished = Reply | FinishedJob;

/**
 * The serial orders with which a trial is compared: its two actors in both orders, or any number of its attempts. There are
 * also orders without a request that has failed, and without a poll that has done nothing. Shorter orders come first.
 */
export function ordersOf(trial: Trial): readonly SerialOrder[] {
  const { experiment, actors } = trial;
  const { repairMillis } = experiment;
  const start = experiment.kind === 'race' ? experiment.before.length : 0;
  const disturbed: readonly Finished[] = experiment.kind === 'race' ? actors.slice(start, start + 2) : repliesOf(trial);
  const writers = actors.filter(isJob).filter((job) => !disturbed.includes(job) && job.hasWritten);
  const jobs = writers.filter(({ isPoller }) => !isPoller);
  const polls = writers.filter(({ isPoller }) => isPoller);
  const starts = subsetsOf(disturbed)
    .flatMap((subset) => [subset, subset.toReversed()])
    .flatMap((middle) => [middle, ...withPolls(middle, polls)])
    .map((middle) => [...actors.slice(0, start), ...middle]);
  // The second request has overlapped the first job, so it may also follow that job, or fail.
  if (experiment.kind === 'race' && experiment.isStaggered)
    for (const request of subsetsOf([actors[1]!])) starts.push([actors[0]!, disturbed[0]!, ...request, disturbed[1]!]);
  const orders = starts.map((first): SerialOrder => {
    const all = areInOrder(jobs, first) ? first : [...first, ...jobs];
    return { kind: 'serial', actors: all.map(plainActor), ...(repairMillis && { repairMillis }) };
  });
  const distinct = new Map(orders.map((order) => [keyOf(order), order]));
  return [...distinct.values()].sort((a, b) => a.actors.length - b.actors.length);
}

/** Equal for equal orders. */
export function keyOf({ actors, repairMillis = 0 }: SerialOrder): string {
  const names = actors.map((one) => `${one.caller} ${isJob(one) ? one.job : `${one.instance} ${one.operation}`}`);
  return [repairMillis, ...names].join('\n');
}

export function inOrder(...actors: readonly Actor[]): SerialOrder {
  return { kind: 'serial', actors };
}

/** Pollers are released while an actor stalls, since it may wait for them. Their rounds may precede or follow each actor. */
function withPolls(actors: readonly Finished[], polls: readonly FinishedJob[]): readonly (readonly Finished[])[] {
  return Array.from({ length: actors.length + 1 }, (_, position) => actors.toSpliced(position, 0, ...polls));
}

function subsetsOf(actors: readonly Finished[]): readonly (readonly Finished[])[] {
  let subsets: readonly (readonly Finished[])[] = [[]];
  for (const actor of actors) {
    const isOptional = isJob(actor) ? actor.isPoller === true && !actor.hasWritten : actor.outcome !== 'ok';
    subsets = [...subsets.map((subset) => [...subset, actor]), ...(isOptional ? subsets : [])];
  }
  return subsets;
}

/** Jobs that an order does not list run in the order of their requests. */
function areInOrder(jobs: readonly FinishedJob[], actors: readonly Finished[]): boolean {
  const callers = actors.filter(isRequest).map(({ caller }) => caller);
  const positions = jobs.map(({ caller }) => callers.indexOf(caller)).filter((position) => position >= 0);
  return positions.every((position, i) => position >= (positions[i - 1] ?? 0));
}

function plainActor(actor: Finished): Actor {
  const { caller } = actor;
  if (isRequest(actor)) return { operation: actor.operation, caller, instance: actor.instance };
  return { job: actor.job, caller, ...(actor.isPoller && { isPoller: true }) };
}
