import { expect, test, vi } from 'vitest';
import { expectQueueTwins } from '../helpers/queue-twins.ts';
import { expectTwins } from '../helpers/race-twins.ts';
import { runVariant, serverOf } from '../helpers/run-variant.ts';
import { releaseOnly } from '../helpers/scale.ts';

const SERVICES = 'bench/atomicity/services/tests.ts';

// These runs spend most of their time waiting for pollers and timeouts.
vi.setConfig({ maxConcurrency: 3 });

test.concurrent.for([
  'redis-waiting',
  ...releaseOnly(['postgres-polling', 'postgres-waiting', 'mariadb-polling', 'redis-polling']),
])('the service %s holds', async (variant, context) => {
  const output = await runVariant(context, SERVICES, variant, { command: 'live', needs: [serverOf(variant)] });
  expect(output).toMatch(/atomicity +holds.*exit 0$/s);
});

test.concurrent('a missing lock is found on MariaDB, beside a busy worker', async (context) => {
  const env = { WITHOUT: 'wallet-lock', OPERATIONS: 'withdraw' };
  const output = await runVariant(context, SERVICES, 'mariadb-polling', { command: 'live', needs: ['mariadbd'], env });
  expect(output).toMatch(/withdraw \+ withdraw: lost update in wallets.*exit 1$/s);
});

/** The simulation runs all twins. These cover what works differently in real time: locks, jobs, interruptions and clocks. */
const TWINS = [
  'advisory',
  'job-crash',
  'retry-inside',
  'stale-cache',
  ...releaseOnly([
    'attempt-counter',
    'cold-cache',
    'job-dies',
    'procedure',
    'projection',
    'reader-total',
    'request-job',
    'saga',
    'serialization-500',
    'skip-locked',
    'unique-500',
  ]),
];

test.concurrent.for(TWINS)('%s is found, and its correct twin is not', (name, context) =>
  expectTwins(context, name, 'live'),
);

test.concurrent.for(['bee-queue', ...releaseOnly(['celery', 'rq'])])('the jobs of %s are raced', (queue, context) =>
  expectQueueTwins(context, { QUEUE: queue }, 'live'),
);
