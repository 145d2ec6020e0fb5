import { expect, test } from 'vitest';
import { countErrors, measureFaultEffects } from '../../../../src/services/live/fault-effects.ts';
import { Random } from '../../../../src/workloads/random.ts';
import { madeUpHistory, type MadeUpLoad, type Reply } from '../../../helpers/live/made-up-run.ts';

const CRASH = { kind: 'crash', from: 1_000, to: 3_000 };
const REFUSED: Reply = { error: 'connect ECONNREFUSED' };
const TIMEOUT: Reply = { error: 'timeout', millis: 40 };

const within = (now: number, from: number = CRASH.from, to: number = CRASH.to): boolean => now >= from && now < to;

function effectOf(reply: MadeUpLoad['reply']): string | undefined {
  return measureFaultEffects(madeUpHistory({ millis: 5_000, faults: [CRASH], reply }))[0]?.effect;
}

test.each<[string, MadeUpLoad['reply'], string]>([
  ['nothing changes', () => undefined, 'none'],
  ['requests fail during the fault', (now) => (within(now) ? REFUSED : undefined), 'errors'],
  ['only one client has errors', (now, client) => (within(now) && client === 2 ? REFUSED : undefined), 'errors'],
  ['the restart takes the rest of the run', (now) => (now >= CRASH.from ? REFUSED : undefined), 'errors'],
  ['requests wait until the fault ends', (now) => (within(now) ? { millis: CRASH.to - now } : undefined), 'latency'],
  ['requests are retried at another node', (now) => (within(now) ? { millis: 150 } : undefined), 'latency'],
  ['latency rises by a few milliseconds', (now) => (within(now) ? { millis: 12 } : undefined), 'none'],
  ['clients are idle during the fault', (now) => (within(now) ? { idleMillis: 1_000 } : undefined), 'none'],
  ['one client always fails', (_, client) => (client === 0 ? REFUSED : undefined), 'none'],
  ['all requests are slow', () => ({ millis: 300 }), 'none'],
  ['one stall of the machine falls into the fault', (now) => (within(now, 1_500, 1_700) ? TIMEOUT : undefined), 'none'],
  ['a fast failover breaks all connections once', (now) => (within(now, 1_500, 1_700) ? REFUSED : undefined), 'errors'],
  ['connections also break between faults', (now) => (now % 2_000 < 100 ? REFUSED : undefined), 'none'],
  ['only declared rejections are more frequent', (now) => (within(now) ? { error: 'sold out' } : undefined), 'none'],
  [
    'conflicts are constant, and another error occurs only during the fault',
    (now, client) => (client === 0 ? { error: 'conflict' } : within(now) ? REFUSED : undefined),
    'errors',
  ],
])('%s', (_, reply, effect) => {
  expect(effectOf(reply)).toBe(effect);
});

test.each([2, 10, 40])('timeouts of a busy machine, in %i percent of the time, are not an effect', (percent) => {
  const effects = Array.from({ length: 10 }, (_, seed) => {
    const random = new Random(`stalls/${seed}`);
    const isStalled = Array.from({ length: 50 }, () => random.percent(percent));
    return effectOf((now) => (isStalled[Math.floor(now / 100)] === true ? TIMEOUT : undefined));
  });
  expect(new Set(effects)).toEqual(new Set(['none']));
});

test('each kind of fault has its own effect', () => {
  const faults = [CRASH, { kind: 'delay', from: 4_000, to: 6_000 }, { kind: 'crash', from: 7_000, to: 9_000 }];
  const history = madeUpHistory({ millis: 10_000, faults, reply: (now) => (within(now) ? REFUSED : undefined) });
  expect(measureFaultEffects(history)).toEqual([
    { kind: 'crash', count: 2, effect: 'errors' },
    { kind: 'delay', count: 1, effect: 'none' },
  ]);
});

test('errors that differ only in ids are counted together, but not different hosts or statuses', () => {
  const errors = [
    ...[1, 2, 3, 4, 5, 6].map((id) => `POST /${id} returned 404`),
    'connect ECONNREFUSED 10.0.0.1:80',
    'POST /8 returned 500',
    'connect ECONNREFUSED 10.0.0.2:80',
    'sold out',
    'connect ECONNREFUSED 10.0.0.2:80',
  ];
  const history = madeUpHistory({
    millis: 200,
    faults: [],
    reply: (_, client) => (client === 0 && errors.length > 0 ? { error: errors.shift()! } : undefined),
  });
  expect(countErrors(history)).toEqual([
    { error: 'POST # returned 404', count: 6 },
    { error: 'connect ECONNREFUSED 10.0.0.2:80', count: 2 },
    { error: 'connect ECONNREFUSED 10.0.0.1:80', count: 1 },
    { error: 'POST /8 returned 500', count: 1 },
  ]);
});
