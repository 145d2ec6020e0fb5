// Turns the actors of a finished trial into plain data.
import { plainActor } from '../checker/experiment.ts';
import type { FinishedActor, TableAccess, TrialCall } from '../checker/trial.ts';
import { type DataCall, isDurable, mayWrite } from '../experiments/data-call.ts';
import type { ActiveActor, ActiveCall } from './active-actor.ts';
import type { Scheduler } from './scheduler.ts';

export function finishedActorOf(active: ActiveActor, scheduler: Scheduler): FinishedActor {
  const { identity, reply, turns, readyTurn, heldTurn, ranOnTimer } = active;
  const calls = dataCallsOfActor(active, scheduler);
  const taking = active.wakeUp?.answers ?? (active.isPoll ? active.calls[0]?.held.call : undefined);
  return {
    ...(reply ?? plainActor(identity!)),
    ...(turns && { turns }),
    ...(readyTurn && { readyTurn }),
    ...(heldTurn && { heldTurn }),
    ...(ranOnTimer && { ranOnTimer }),
    ...(active.wasDelayed && { wasDelayed: true }),
    ...(active.hasEffects && { hasEffects: true }),
    ...(taking && scheduler.service.queues.listsFailures(taking) && { isTracked: true }),
    ...(isAborted(calls) && { isAborted: true }),
    accesses: accessesOf(calls),
    hasWritten: hasWritten(active, scheduler),
  } as FinishedActor;
}

/** The actors' calls in execution order, including transaction boundaries. */
export function trialCallsOf(
  actors: readonly (ActiveActor | undefined)[],
  { actorTable }: Scheduler,
): readonly TrialCall[] {
  const boundaries = Map.groupBy(actorTable.traffic.boundaries, ({ transaction }) => transaction);
  const calls = [...actorTable.log].flatMap((call): TrialCall[] =>
    actors.includes(call.owner) ? [{ ...plainCall(call), actor: actors.indexOf(call.owner) }] : [],
  );
  const transactions = Map.groupBy(calls, ({ transaction }) => transaction);
  return calls.flatMap((call) => {
    const siblings = transactions.get(call.transaction)!;
    const position = siblings.indexOf(call);
    const between = (from: number, to = Infinity): readonly TrialCall[] =>
      (boundaries.get(call.transaction) ?? [])
        .filter(({ turn }) => from <= turn && turn < to)
        .map((one) => ({ ...one, actor: call.actor, occurrence: 0 }));
    return [
      ...(position === 0 ? between(0, call.turn) : []),
      call,
      ...between(call.turn, siblings[position + 1]?.turn),
    ];
  });
}

export function dataCallsOfActor({ calls }: ActiveActor, { service }: Scheduler): readonly DataCall[] {
  return calls.map((call) => {
    const { isCompound, ...plain } = plainCall(call);
    // A queue's own statement counts as one step.
    const hasSteps = isCompound && service.queues.classify(call.held.call) === undefined;
    return { ...plain, ...(hasSteps && { isCompound }), ...service.footprintOf(call.held.call) };
  });
}

/** Redis doesn't report changes, so assume a poll wrote nothing if it got nil, or the same replies as when idle. */
export function hasWritten(active: ActiveActor, scheduler: Scheduler): boolean {
  const calls = dataCallsOfActor(active, scheduler);
  const poller = active.isPoll ? scheduler.actorTable.pollers.get(active.kind!) : undefined;
  const isIdle = ({ name, reply }: DataCall): boolean =>
    reply?.text === 'nil' ||
    poller!.calls.some(
      (one) => one.name === name && one.reply?.text === reply?.text && one.reply?.checksum === reply?.checksum,
    );
  if (poller?.tablesChangedWhileIdle.length === 0 && calls.every(isIdle)) return active.hasEffects;
  return active.hasEffects || calls.some((call) => mayWrite(call) && call.fate !== 'lost' && call.reply?.rows !== 0);
}

/** Whether a call failed, and no successful call made a write permanent. */
function isAborted(calls: readonly DataCall[]): boolean {
  const successes = calls.filter(({ reply, fate }) => fate !== 'lost' && !reply?.isError);
  return successes.length < calls.length && !successes.some((call) => isDurable(call, calls));
}

function plainCall({ held, turn, occurrence, isGuessed, reply, fate }: ActiveCall): Omit<TrialCall, 'actor'> {
  // Drop the exact keys, since they may contain secrets.
  const { fullNames: _fullNames, ...call } = held.call;
  return {
    ...call,
    turn,
    occurrence,
    ...(isGuessed && { isGuessed }),
    ...(reply && { reply }),
    ...(fate && { fate }),
  };
}

function accessesOf(calls: readonly DataCall[]): readonly TableAccess[] {
  const all = calls.flatMap(({ kind, reads, writes, runsCode }) => {
    const isUnknown = runsCode || (kind === 'write' && writes.length === 0);
    return kind === 'commit' ? [] : [{ reads, writes: isUnknown ? [...writes, '*'] : writes }];
  });
  return [...Map.groupBy(all, (access) => JSON.stringify(access)).values()].map((own) => ({
    ...own[0]!,
    count: own.length,
  }));
}
