import { readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { differencesOf } from '../../../../helpers/both-ways.ts';
import { scaled } from '../../../../helpers/scale.ts';

const PROGRAM = readFileSync(new URL('../../../../fixtures/sockets/random-calls.cjs', import.meta.url), 'utf8');

const WRITING = ['write', 'write', 'writeHex', 'writeCorked', 'end', 'endWithData'];
const READING = ['pause', 'resume'];
const DESTROYING = ['destroy', 'destroyWithError'];

/** The sizes stay below those of buffers, whose filling depends on timing. */
const step = (targets: readonly string[], calls: readonly string[]) =>
  fc.record({ target: fc.constantFrom(...targets), call: fc.constantFrom(...calls), size: fc.constantFrom(0, 1, 300) });

const steps = (...kinds: readonly (readonly [weight: number, ReturnType<typeof step>])[]) =>
  fc.array(fc.oneof(...kinds.map(([weight, arbitrary]) => ({ weight, arbitrary }))), { minLength: 3, maxLength: 10 });

const PROGRAMS: Readonly<Record<string, fc.Arbitrary<object>>> = {
  net: fc.record({
    options: fc.record({
      server: fc.record({ allowHalfOpen: fc.boolean(), pauseOnConnect: fc.boolean() }),
      client: fc.record({ allowHalfOpen: fc.boolean() }),
    }),
    early: fc.option(step(['client'], [...WRITING, ...READING, 'destroy'])),
    steps: steps(
      [12, step(['client', 'accepted'], [...WRITING, ...READING])],
      [3, step(['client', 'accepted'], [...DESTROYING, 'destroySoon', 'resetAndDestroy'])],
      [1, step(['server'], ['close'])],
    ),
  }),
  http: fc.record({
    options: fc.record({
      keepAlive: fc.boolean(),
      method: fc.constantFrom('POST', 'PUT'),
      headers: fc.constantFrom({}, { expect: '100-continue' }, { 'content-length': 100_000 }),
    }),
    early: fc.option(step(['request'], [...WRITING, 'destroy'])),
    steps: steps(
      [12, step(['request', 'outgoing'], [...WRITING, 'flushHeaders'])],
      [3, step(['response', 'incoming'], READING)],
      [2, step(['request', 'response', 'incoming', 'outgoing'], DESTROYING)],
      [1, step(['server'], ['close', 'closeAllConnections', 'closeIdleConnections'])],
    ),
  }),
};

test.for(Object.entries(PROGRAMS))('random programs of %s calls behave as in Node', async ([kind, arbitrary]) => {
  const programs = (await fc.sample(arbitrary, { numRuns: scaled(600) })).map((program) => ({ kind, ...program }));
  expect((await differencesOf(PROGRAM, programs)).slice(0, 3)).toEqual([]);
});
