import { describe, expect, test, vi } from 'vitest';
import type { Reply } from '../../../../../src/services/atomicity/checker/trial.ts';
import {
  PAUSE_MILLIS,
  REPAIR_MILLIS,
  STALL_MILLIS,
  STEP_MILLIS,
} from '../../../../../src/services/atomicity/experiments/timing.ts';
import type {
  ActiveActor,
  ActiveCall,
  ActorOrigin,
} from '../../../../../src/services/atomicity/scheduler/active-actor.ts';
import type { Scheduler } from '../../../../../src/services/atomicity/scheduler/scheduler.ts';
import {
  lockWaitOf,
  silenceOf,
  timeoutFor,
  waitForActivity,
} from '../../../../../src/services/atomicity/scheduler/silence.ts';
import { startRequest } from '../../../../../src/services/atomicity/scheduler/starts.ts';
import { sleep, type Toy, type ToyContext } from '../../../../helpers/toy-service/toy.ts';
import { request, withScheduler } from '../../../../helpers/toy-service/trials.ts';

const IDLE: Toy = { operations: { idle() {} } };

/** The circumstances of a quiet actor. By default, it is the only request of a simulated trial, and has no reply yet. */
interface Situation {
  readonly origin?: ActorOrigin;
  readonly outcome?: Reply['outcome'];
  /** An unanswered call. */
  readonly call?: { readonly to: 'db' | 'provider'; readonly fate?: 'blocked' };
  /** A second request, or its parked job. */
  readonly other?: 'ended' | 'preempted' | 'parked fork';
  /** What happened when the scheduler last waited in this state: nothing, or a sign of life after so many milliseconds. */
  readonly earlier?: 'silence' | number;
  /** The number of effects since its latest event, which was long ago. */
  readonly effects?: number;
  readonly isLive?: true;
  readonly hasLostCall?: true;
}

function arrange(scheduler: Scheduler, situation: Situation): ActiveActor {
  const { origin = 'request', outcome, call, other, earlier, effects, isLive, hasLostCall = false } = situation;
  const { actorTable, service } = scheduler;
  const first = actorTable.add('request');
  const actor = origin === 'request' ? first : actorTable.add(origin);
  if (outcome) actor.reply = { ...request('idle'), outcome, body: null, methods: [] };
  if (call) actor.calls.push({ held: { call: { to: call.to } }, fate: call.fate, hasEnded: false } as ActiveCall);
  if (other === 'parked fork') Object.assign(actorTable.add('fork'), { caller: 1, events: [{ kind: 'call' }] });
  else if (other) actorTable.add('request').isPreempted = other === 'preempted';
  if (effects) Object.assign(actor, { consequences: effects, eventMillis: scheduler.nowMillis - 3 * PAUSE_MILLIS });
  if (earlier === 'silence') actorTable.behaviours.current(actor).learnSilence('');
  else if (earlier) actorTable.behaviours.current(actor).learnPause(earlier);
  Object.assign(service.environment, { isSimulated: !isLive });
  scheduler.hasLostCall = hasLostCall;
  return actor;
}

describe('lockWaitOf', () => {
  const QUERY = { call: { to: 'db' }, other: 'preempted' } as const;

  test.for<[name: string, Situation, hasWaiter: boolean | 'cannot tell', isBlocked: boolean]>([
    ['a query is blocked if its store has a waiter', QUERY, true, true],
    ['otherwise it is just slow', QUERY, false, false],
    ['as it is in a store that cannot tell', QUERY, 'cannot tell', false],
    ['a query stays blocked until it is answered', { ...QUERY, call: { to: 'db', fate: 'blocked' } }, false, true],
    ["another request's parked job may hold the lock", { ...QUERY, other: 'parked fork' }, true, true],
    ['a request that has ended holds no lock', { ...QUERY, other: 'ended' }, true, false],
    ['a call to another service is no query', { ...QUERY, call: { to: 'provider' } }, true, false],
    ['an actor without a call is not the waiter', { other: 'preempted' }, true, false],
  ])('%s', ([, situation, hasWaiter, isBlocked]) =>
    withScheduler(IDLE, async (scheduler) => {
      const actor = arrange(scheduler, situation);
      vi.spyOn(scheduler.service, 'capabilitiesOf').mockReturnValue(
        hasWaiter === 'cannot tell' ? {} : { locks: { hasWaiter: async () => hasWaiter } },
      );
      expect(await lockWaitOf(silenceOf(actor, scheduler), scheduler)).toBe(isBlocked ? actor.calls[0] : undefined);
    }),
  );
});

describe('timeoutFor', () => {
  test.for<[name: string, Situation, millis: number, isFinal?: true]>([
    ['a request without a reply', {}, PAUSE_MILLIS],
    ['a live request without a reply', { isLive: true }, PAUSE_MILLIS],
    ['a request that has succeeded', { outcome: 'ok' }, PAUSE_MILLIS],
    ['a live request that has succeeded', { outcome: 'ok', isLive: true }, 2 * STALL_MILLIS],
    ['a request that has failed', { outcome: 'error' }, STALL_MILLIS],
    ['a request beside a preempted one', { other: 'preempted' }, STALL_MILLIS],
    ["a request beside another's parked job", { other: 'parked fork' }, STALL_MILLIS],
    ['the job of the only request', { origin: 'queue' }, REPAIR_MILLIS],
    ['a live job', { origin: 'queue', isLive: true }, PAUSE_MILLIS],
    ['a job of one of two requests', { origin: 'queue', other: 'ended' }, PAUSE_MILLIS],
    ['a job after a lost call', { origin: 'queue', hasLostCall: true }, PAUSE_MILLIS],
    ['an actor that has ended here before', { earlier: 'silence' }, 0, true],
    ['the same with an unanswered query', { earlier: 'silence', call: { to: 'db' } }, PAUSE_MILLIS],
    ['an actor that has paused here before', { earlier: 3_000, other: 'preempted' }, 2 * 3_000 + STEP_MILLIS],
    ['a job with one late effect', { origin: 'queue', effects: 1 }, REPAIR_MILLIS],
    ['a job whose effects go on and on', { origin: 'queue', effects: 2 }, 0, true],
    ['a request whose effects go on, but that owes its reply', { effects: 2 }, PAUSE_MILLIS],
  ])('%s', ([, situation, millis, isFinal = false]) =>
    withScheduler(IDLE, async (scheduler) => {
      expect(timeoutFor(silenceOf(arrange(scheduler, situation), scheduler), scheduler)).toEqual({ millis, isFinal });
    }),
  );
});

describe('waitForActivity', () => {
  const call = ({ db }: ToyContext) => db.select('counters');
  const effect = ({ effect: record }: ToyContext) => record('mail');

  // The times are virtual. An effect is noticed at the end of a slice, and each slice about doubles the wait.
  test.for<
    [
      name: string,
      (context: ToyContext) => unknown,
      afterMillis: number,
      ActorOrigin,
      hasSign: boolean,
      range: number[],
    ]
  >([
    ['ends with a call', call, 1_000, 'request', true, [1_000, 1_000]],
    ['ends soon after an effect', effect, 100, 'queue', true, [100, 200 + STEP_MILLIS]],
    ['ends at the timeout if the call comes later', call, 9_000, 'request', false, [8_000, 8_000]],
    ['ends with the late call of a job', call, 3_000, 'queue', true, [3_000, 3_000]],
    ['ends after the late effect of a request', effect, 3_000, 'request', true, [3_000, 6_000 + STEP_MILLIS]],
    ['ignores the late effect of a job', effect, 3_000, 'queue', false, [8_000, 8_000]],
  ])('%s', async ([, act, afterMillis, origin, hasSign, [least, most]]) => {
    const operations = { act: (context: ToyContext) => sleep(afterMillis).then(() => act(context)) };
    await withScheduler({ operations }, async (scheduler) => {
      const beginMillis = scheduler.nowMillis;
      const actor = await startRequest(scheduler, request('act'), async (sender) => {
        await scheduler.service.perform(request('act'), sender);
        // A reply would be a sign of life too.
        return new Promise(() => {});
      });
      const silence = silenceOf(Object.assign(actor, { origin }), scheduler);
      await waitForActivity(silence, 8_000, scheduler);
      expect(silence.hasSign()).toBe(hasSign);
      expect(scheduler.nowMillis - beginMillis).toBeGreaterThanOrEqual(least!);
      // Waiting for quiescence takes a moment too.
      expect(scheduler.nowMillis - beginMillis).toBeLessThan(most! + STEP_MILLIS);
    });
  });
});
