// Calls don't identify their sender. Since events happen one at a time, a call normally belongs to the actor whose
// event preceded it. This file handles every exception to that rule, so all the guesswork is here.
import type { ServiceCall } from '../../definition/calls/call.ts';
import type { HeldCall } from '../../definition/calls/interceptor.ts';
import type { DataCall } from '../experiments/data-call.ts';
import type { ActiveActor, ActiveCall } from './active-actor.ts';
import type { Behaviours } from './behaviour.ts';

/** A job that runs without any request. */
export interface Poller {
  /** See `Job.job`. */
  readonly job: string;
  /** For each host, the number of rounds that can be under way at once. */
  readonly loops: Map<string, number>;
  /** The calls that one round makes on the saved data. */
  calls: readonly DataCall[];
  /** The tables that a round changes even when the service is idle. */
  tablesChangedWhileIdle: readonly string[];
  /** Set once an experiment lists this poller. */
  isRaced?: true;
  /** Set if other actors also send the poller's first call. */
  isShared?: true;
  /** Whether the first call asks only for work that is due at the time it is sent. Undefined until known. */
  readsClock?: boolean;
  /** Set once a trial times out waiting for the poller's next round. */
  isRare?: true;
}

/** See `ActorTable`. */
interface Scene {
  readonly actors: readonly ActiveActor[];
  readonly behaviours: Behaviours;
  readonly pollers: ReadonlyMap<string, Poller>;
  jobOf(call: ServiceCall): string;
  isQueueCall(call: ServiceCall): boolean;
  latestBefore(call: ServiceCall): ActiveCall | undefined;
}

/** The actor that sent a call, or how the call starts a new actor. */
export type Sender =
  { readonly actor: ActiveActor; readonly isGuessed: boolean } | { readonly forkOf: ActiveActor } | 'timer';

/**
 * @param cause the actor in whose turn the call was sent
 * @param isPrompt whether the call was a direct reaction to an event, rather than sent by a timer
 */
export function senderOf(held: HeldCall, cause: ActiveActor | undefined, isPrompt: boolean, scene: Scene): Sender {
  const { call, turn } = held;
  const previous = scene.latestBefore(call);
  if (call.transaction !== undefined && previous?.held.call.transaction === call.transaction)
    return { actor: previous.owner, isGuessed: false };
  // A request makes no more calls after it replies, and actors never change hosts.
  const own = cause?.reply === undefined && cause?.mayRunOn(call.from) ? cause : undefined;
  const poller = scene.pollers.get(scene.jobOf(call));
  if (poller !== undefined) {
    if (cause === undefined || beginsRound(poller, call, own, isPrompt, scene)) return 'timer';
    poller.isShared = true;
  }
  // The rest of a pipeline was sent together with its first call.
  if (previous?.held.turn === turn) return { actor: previous.owner, isGuessed: false };

  const rival = rivalFor(call, cause, scene);
  if (cause === undefined) {
    // An actor with a slow call may time out, or renew its lease.
    const actor =
      rival ?? scene.actors.find((one) => one.mayRunOn(call.from) && one.events.some((event) => event.call?.isHeld));
    return actor === undefined ? 'timer' : { actor, isGuessed: true };
  }
  if (isKnownFork(held, cause, scene)) return { forkOf: cause };
  const fitsOwn = own !== undefined && expects(own, call, scene);
  const fitsRival = rival !== undefined && (expects(rival, call, scene) || rival.isUnresponsive);
  if (rival !== undefined && (own === undefined || (fitsRival && !(fitsOwn && own.isSilent))))
    return { actor: rival, isGuessed: own !== undefined };
  if (own === undefined) return { forkOf: requestOwing(call, scene) ?? cause };
  const earlier = own.identity === undefined || fitsOwn ? undefined : requestOwing(call, scene);
  if (earlier !== undefined || claimsAgain(own, held)) return { forkOf: earlier ?? own };
  // If neither actor has made a call yet, this call starts a new job either way.
  return { actor: own, isGuessed: fitsRival && (own.identity ?? rival.identity) !== undefined };
}

/** Whether an actor of this kind has made this call from this state before. */
function expects(actor: ActiveActor, { name }: ServiceCall, { behaviours }: Scene): boolean {
  return behaviours.afterCall(actor).next.has(name);
}

/**
 * A request may send the same SQL as a poller. Attribute the call to the request if it sent this call here before, or if
 * the poller cannot start another round.
 */
function beginsRound(
  poller: Poller,
  call: ServiceCall,
  own: ActiveActor | undefined,
  isPrompt: boolean,
  scene: Scene,
): boolean {
  // A worker that prefetches goes on polling while the jobs of its earlier rounds run.
  if (own?.isPoll && scene.isQueueCall(call)) return true;
  if (own?.kind !== undefined && own.kind !== poller.job && own.isSilent) {
    const mustGoOn = own.awaitsReply || !scene.behaviours.current(own).mayEnd;
    if (expects(own, call, scene) || (isPrompt && mustGoOn)) return false;
  }
  const rounds = scene.actors.filter(
    (one) => one !== own && one.kind === poller.job && one.hosts.has(call.from) && !one.isSilent,
  );
  const hasFreeLoop = rounds.length < (poller.loops.get(call.from) ?? Infinity);
  // An interval timer fires even while its earlier rounds are held.
  return hasFreeLoop || !(isPrompt || poller.isShared);
}

/** Finds an actor that may have been waiting for a mutex, pooled connection or worker that the event freed. */
function rivalFor(call: ServiceCall, cause: ActiveActor | undefined, scene: Scene): ActiveActor | undefined {
  const waiting = scene.actors.filter((one) => one !== cause && mayWaitInMemory(one) && one.mayRunOn(call.from));
  return (
    waiting.find((one) => expects(one, call, scene)) ?? waiting.find((one) => one.awaitsReply || one.isUnresponsive)
  );
}

function isKnownFork({ call, turn }: HeldCall, cause: ActiveActor, { actors, behaviours }: Scene): boolean {
  const { forks, afterReply } = behaviours.afterCall(cause);
  const hasForked = actors.some(({ origin, readyTurn }) => origin === 'fork' && readyTurn === turn);
  return !hasForked && (cause.reply === undefined ? forks : afterReply).has(call.name);
}

/** Finds a request whose usual job starts with this call but hasn't run yet, perhaps due to an in-memory queue. */
function requestOwing(call: ServiceCall, scene: Scene): ActiveActor | undefined {
  const { actors, behaviours } = scene;
  const served = actors.filter(({ kind }) => kind === scene.jobOf(call)).map(({ caller }) => caller);
  return actors
    .filter((one) => one.reply?.outcome === 'ok' && one.mayRunOn(call.from) && !served.includes(one.caller))
    .find((one) => behaviours.afterCall(one).afterReply.has(call.name));
}

/**
 * A busy worker takes its next job during the previous job's turn, so we can't see which request queued it. Assign it
 * to the first request that has had fewer of these jobs than when it runs alone.
 */
export function callerOfQueued(job: string, callerOfTurn: number, { actors, behaviours }: Scene): number {
  const requests = actors.filter(({ origin }) => origin === 'request').sort((a, b) => a.turns![1] - b.turns![1]);
  const countOf = (request: ActiveActor): number =>
    actors.filter(({ kind, caller }) => kind === job && caller === request.caller).length;
  const keyOf = ({ kind }: ActiveActor): string => `${kind} ${job}`;
  if (requests.length === 1) behaviours.jobCounts.set(keyOf(requests[0]!), countOf(requests[0]!) + 1);
  const owed = requests.filter(
    (one) => one.reply?.outcome !== 'refused' && countOf(one) < (behaviours.jobCounts.get(keyOf(one)) ?? 0),
  );
  return owed.some(({ caller }) => caller === callerOfTurn) ? callerOfTurn : (owed[0]?.caller ?? callerOfTurn);
}

/** Jobs have no reply, so assume one may be waiting if it went silent next to another actor, or has made no call. */
function mayWaitInMemory({ isSilent, origin, awaitsReply, identity, waitedFor }: ActiveActor): boolean {
  return isSilent && (origin === 'request' ? awaitsReply : identity === undefined || waitedFor === 'memory');
}

/** A worker that drains its queue starts the next job by repeating the previous job's claim. */
function claimsAgain({ origin, calls }: ActiveActor, { call }: HeldCall): boolean {
  const isClaim = origin !== 'request' && (call.kind === 'write' || call.skipsLocked === true);
  return isClaim && calls[0]?.held.call.text === call.text && calls.some(({ held }) => held.call.name !== call.name);
}
