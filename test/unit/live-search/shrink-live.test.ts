import { readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { type LiveShrinkOptions, shrinkLive } from '../../../src/live-search/shrink-live.ts';
import { planLive } from '../../../src/live/plan-live.ts';
import { COUNTER_TEST, type FakeServer, fakeSession } from '../../helpers/live/fake-runner.ts';

/** Two faults of each kind. */
const PLAN = planLive(COUNTER_TEST, { seed: 1, durationMillis: 19_000, faults: ['crash', 'pause', 'full-disk'] });
const OPTIONS: LiveShrinkOptions = {
  guarantee: COUNTER_TEST.workload.guarantees[0]!.name,
  attempts: 2,
  timeLimit: new AbortController().signal,
  onFailing: () => undefined,
};

test('keeps the faults that the failure needs, removes the idle time, and keeps only failing runs', async () => {
  const session = fakeSession({
    forgets: ({ kind }, { faults }) => kind === 'crash' && faults.some((other) => other.kind === 'pause'),
  });
  let failures = 0;
  const shrunk = await shrinkLive(session, PLAN, { ...OPTIONS, onFailing: () => failures++ });
  expect(shrunk?.end).toBe('minimal');
  expect(shrunk?.plan.faults.map(({ kind }) => kind).sort()).toEqual(['crash', 'pause']);
  expect(shrunk?.plan.faults.map(({ atMicros }) => atMicros)).toEqual([1_000_000, 4_000_000]);
  expect(shrunk?.plan.live.durationMicros).toBe(7_000_000);
  expect(readdirSync(session.directory)).toHaveLength(failures);
});

test('finds the one fault of a failure that shows only in every second run', async () => {
  let runs = 0;
  const server: FakeServer = { onStart: () => runs++, forgets: ({ id }) => id === 4 && runs % 2 === 0 };
  const shrunk = await shrinkLive(fakeSession(server), PLAN, OPTIONS);
  expect(shrunk).toMatchObject({ runs, plan: { faults: [{ id: 4 }] } });
});

test('returns nothing for a case that no longer fails', async () => {
  expect(await shrinkLive(fakeSession(), PLAN, OPTIONS)).toBeUndefined();
});

test('at the time limit, returns the smallest plan that has failed', async () => {
  const limit = new AbortController();
  let runs = 0;
  const session = fakeSession({ forgets: () => true, onStart: () => ++runs === 3 && limit.abort() });
  const shrunk = await shrinkLive(session, PLAN, { ...OPTIONS, timeLimit: limit.signal });
  expect(shrunk).toMatchObject({ end: 'budget', runs: 3, plan: { faults: { length: 3 } } });
});

test('a test that cannot start is an error, not a passing plan', async () => {
  const session = fakeSession({ ending: { type: 'failed-to-start', message: 'api exited' } });
  await expect(shrinkLive(session, PLAN, OPTIONS)).rejects.toThrow('api exited');
});
