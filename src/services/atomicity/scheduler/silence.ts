// An actor with no event to release has ended, sleeps, or waits for another actor. This file finds out which.
import type { ServiceUnderTest } from '../experiments/service-under-test.ts';
import { PAUSE_MILLIS, REPAIR_MILLIS, STALL_MILLIS, STEP_MILLIS } from '../experiments/timing.ts';
import type { ActiveActor, ActiveCall } from './active-actor.ts';
import type { ActorTable } from './actor-table.ts';

/** See `Scheduler`. */
interface Scene {
  readonly service: ServiceUnderTest;
  readonly actorTable: ActorTable;
  readonly nowMillis: number;
  readonly hasLostCall: boolean;
  isAlone(actor: ActiveActor): boolean;
}

/** A quiet actor, from the moment when the scheduler begins to wait for it. */
export interface Silence {
  readonly actor: ActiveActor;
  readonly startMillis: number;
  /** The actor's unanswered call to a store. */
  readonly query: ActiveCall | undefined;
  /** Whether no other actor can be the reason for the silence. */
  readonly isAlone: boolean;
  /** Whether the actor has shown a sign of life since `startMillis`. */
  hasSign(): boolean;
}

export function silenceOf(actor: ActiveActor, scene: Scene): Silence {
  const { actorTable, service, nowMillis: startMillis } = scene;
  const signs = signsOf(actor);
  return {
    actor,
    startMillis,
    query: actor.unanswered.find(({ held }) => service.isStore(held.call.to)),
    // Another request's parked job may hold a mutex, so silence proves nothing while one exists.
    isAlone:
      scene.isAlone(actor) &&
      !actorTable.actors.some((one) => one.isParked && one.origin === 'fork' && one.caller !== actor.caller),
    // After a long silence, only a call from the actor counts, since queues also wake their workers on timers.
    hasSign: () =>
      signsOf(actor) !== signs &&
      (actor.origin === 'request' || actor.events.length > 0 || scene.nowMillis - startMillis <= PAUSE_MILLIS),
  };
}

/** The actor's query, if it is waiting for another actor's lock. */
export async function lockWaitOf({ query, isAlone }: Silence, { service }: Scene): Promise<ActiveCall | undefined> {
  if (query === undefined || isAlone) return undefined;
  const isWaiting = query.fate === 'blocked' || (await service.capabilitiesOf(query.held.call.to).locks?.hasWaiter());
  return isWaiting ? query : undefined;
}

/** How long to wait for a sign of life, and whether the actor is already believed to have ended. */
export function timeoutFor(
  { actor, query, isAlone }: Silence,
  scene: Scene,
): { readonly millis: number; readonly isFinal: boolean } {
  const behaviour = scene.actorTable.behaviours.current(actor);
  // Periodic wake-ups or effects would look like signs of life forever.
  const isFinal =
    query === undefined &&
    (behaviour.isFinal(lastReplyOf(actor)) ||
      (scene.nowMillis - actor.eventMillis > 2 * PAUSE_MILLIS && !actor.awaitsReply && actor.consequences > 1));
  const millis = Math.max(behaviour.waitMillis, isFinal ? 0 : isAlone ? longestPauseOf(actor, scene) : STALL_MILLIS);
  return { millis, isFinal };
}

/** Lets time pass in the actor's turn until it shows a sign of life, or until its silence has lasted `millis`. */
export async function waitForActivity(silence: Silence, millis: number, scene: Scene): Promise<void> {
  const { actor, query, startMillis } = silence;
  const { actorTable, service } = scene;
  for (let waited = 0; !silence.hasSign() && waited < millis; waited = scene.nowMillis - startMillis) {
    actorTable.beginTurn(actor);
    // Effects trigger no callback, so wait in slices and check in between.
    const slice = Math.min(millis - waited, STEP_MILLIS + waited);
    await service.waiter.until(() => actorTable.traffic.hasArrivals || silence.hasSign(), slice);
    await actorTable.settle(query !== undefined);
  }
}

/** We wait this long once for each way an actor can end. Long waits add up live, and let other leases expire. */
function longestPauseOf({ origin, reply }: ActiveActor, { service, actorTable, hasLostCall }: Scene): number {
  const { isSimulated } = service.environment;
  const hasOneRequest = actorTable.actors.filter((actor) => actor.origin === 'request').length === 1;
  if (origin !== 'request' && isSimulated && hasOneRequest && !hasLostCall) return REPAIR_MILLIS;
  if (reply !== undefined && reply.outcome !== 'ok') return STALL_MILLIS;
  return reply === undefined || isSimulated ? PAUSE_MILLIS : 2 * STALL_MILLIS;
}

/** A fingerprint that changes whenever the actor does anything. */
export function signsOf({ events, unanswered, consequences, reply }: ActiveActor): string {
  return [events.length, unanswered.length, consequences, reply?.outcome].join();
}

export function lastReplyOf({ calls, wakeUp }: ActiveActor): string {
  return (calls.length === 0 ? wakeUp : calls.at(-1)!.reply)?.text ?? '';
}
