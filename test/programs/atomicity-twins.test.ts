import { expect, test } from 'vitest';
import { expectTwins, TWINS } from '../helpers/race-twins.ts';
import { runVariant } from '../helpers/run-variant.ts';
import { IS_RELEASE } from '../helpers/scale.ts';

/** One for each way of scheduling. */
const SAMPLE = [
  'aborted-poll',
  'billing',
  'cold-cache',
  'concurrent-batch',
  'deadlock-500',
  'job-before-commit',
  'job-crash',
  'job-dies',
  'late-lost-update',
  'marked-early',
  'opened-poll',
  'poller-request',
  'procedure-writes-first',
  'shared-variable',
  'stale-cache',
  'stale-owner',
  'sweeper',
  'two-counters',
  'upsert-unlocked',
];

test.for(IS_RELEASE ? Object.keys(TWINS) : SAMPLE)('%s is found, and its correct twin is not', (name, context) =>
  expectTwins(context, name),
);

test('a service on SQLite is told so', async (context) => {
  const output = await runVariant(context, 'test/fixtures/services/races/sqlite.ts', 'buggy', { needs: ['python3'] });
  expect(output).toMatch(/api keeps its data in SQLite.*cannot show races in SQLite drivers.*exit 2$/s);
});
