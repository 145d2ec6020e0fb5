import { describe, expect, test } from 'vitest';
import { GUARDS } from '../../bench/atomicity/guards.ts';
import { runVariant, serverOf } from '../helpers/run-variant.ts';
import { IS_RELEASE, releaseOnly } from '../helpers/scale.ts';
import { simulateVariant } from '../helpers/simulate-variant.ts';

const COUNTER = 'test/fixtures/services/atomicity/counter.ts';
const SERVICES = 'bench/atomicity/services/tests.ts';
const HOLDS = /atomicity +holds.*exit 0$/s;
const VIOLATED = /atomicity +violated.*exit 1$/s;

const runnerFor = (variant: string) => (variant.startsWith('mariadb') ? runVariant : simulateVariant);

test.for([
  ['never-works', /atomicity +unknown.*broken never succeeded.*409.*exit 2/s],
  ['only-reads', /atomicity +vacuous.*exit [^01]/s],
  ['early-reply', /job of addLater \+ job of addLater.*exit 1/s],
  ['single-thread', /atomicity +unknown.*one request at a time.*exit 2/s],
  ['job-on-shared-connection', /addAtOnce \+ job of addSoon.*exit 1/s],
  ['restarts', HOLDS],
  ['coarse-time', HOLDS],
  ['sweeper', HOLDS],
  ['idle-sweeper', /submit interrupted.*exit 1/s],
] as const)('a counter: %s', async ([variant, expected], context) => {
  expect(await simulateVariant(context, COUNTER, variant)).toMatch(expected);
});

test.for([1, ...releaseOnly([2, 3, 4, 5, 6])])(
  'random shards give no false alarm with seed %d',
  async (seed, context) => {
    expect(await simulateVariant(context, COUNTER, 'shards', { seed })).toMatch(/exit [02]$/);
  },
);

test('a counter: a store that is not compared is named', async (context) => {
  expect(await runVariant(context, COUNTER, 'other-store', { needs: ['nats-server'] })).toContain(
    'not tested: the data of bus',
  );
});

test('a racy procedure does not pass on PGlite, which cannot hold it halfway', async (context) => {
  expect(await runVariant(context, 'test/fixtures/services/running/tests.ts', 'procedure-in-pglite')).toMatch(
    /atomicity +unknown.*db is PGlite.*exit 2$/s,
  );
});

test.for([
  ['plain', /exit 0$/],
  ['transaction', /db is PGlite.*exit 2$/s],
  ['subquery', /db is PGlite.*exit 2$/s],
] as const)('any test passes on PGlite only if no statement could race: %s', async ([variant, expected], context) => {
  const flags = ['--faults', 'none'];
  expect(await runVariant(context, 'test/fixtures/services/embedded.ts', variant, { flags })).toMatch(expected);
});

test.for(['postgres-server', 'pglite', 'mariadb-server', 'redis-server'])(
  'snapshots of %s',
  async (variant, context) => {
    const file = `test/fixtures/services/snapshots/${variant === 'redis-server' ? 'redis' : 'sql'}.ts`;
    const needs = variant === 'pglite' ? [] : [serverOf(variant)];
    expect(await runVariant(context, file, variant, { needs, flags: ['--faults', 'none'] })).toMatch(/exit 0$/);
  },
);

describe.for([
  ['buggy', VIOLATED],
  ['fixed', HOLDS],
] as const)('the %s example', ([variant, expected]) => {
  test.for([
    ['payments', [serverOf('postgres')]],
    ['checkout', []],
    ['flask', ['gunicorn']],
    ['fastapi', ['uvicorn']],
  ] as const)('%s', async ([name, needs], context) => {
    expect(await runVariant(context, `examples/${name}/atomic.ts`, variant, { needs })).toMatch(expected);
  });

  test('payments, without a server or any other program', async (context) => {
    const output = await runVariant(context, 'examples/payments/atomic.ts', variant, { env: { PATH: '' } });
    expect(output).toMatch(expected);
    if (variant === 'fixed') expect(output).toContain('PGlite');
  });
});

test.for([
  ['postgres-polling', 2],
  ['mariadb-polling', 4],
  ['redis-waiting', 6],
  ...releaseOnly([
    ['postgres-waiting', 3],
    ['redis-polling', 5],
  ]),
] as const)('the service %s holds', async ([variant, seed], context) => {
  const options = { seed, needs: [serverOf(variant)], env: { CAPCHECK_REDIS: 'server' } };
  expect(await runnerFor(variant)(context, SERVICES, variant, options)).toMatch(HOLDS);
});

// With seed 5, the worker has its lock while the data is saved.
test.for([
  ['redis-locking', 5],
  ...releaseOnly([
    ['postgres-locking', 1],
    ['redis-locking', 1],
  ]),
] as const)('a worker with the calls of requests: %s holds with seed %d', async ([variant, seed], context) => {
  const env = { OPERATIONS: 'withdraw,book,addToCart', CAPCHECK_REDIS: 'server' };
  expect(await simulateVariant(context, SERVICES, variant, { seed, needs: [serverOf(variant)], env })).toMatch(HOLDS);
});

/** One for each store. */
const SAMPLE = ['serializable', 'version-check', 'watch'];

test.for(GUARDS.filter(({ name }) => IS_RELEASE || SAMPLE.includes(name)))(
  'without the guard $name',
  async ({ name, variant, operations }, context) => {
    const options = { needs: [serverOf(variant)], env: { WITHOUT: name, OPERATIONS: operations } };
    expect(await runnerFor(variant)(context, SERVICES, variant, options)).toMatch(VIOLATED);
  },
);
