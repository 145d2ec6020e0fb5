import { expect, test } from 'vitest';
import { runVariant } from '../helpers/run-variant.ts';
import { fullOnly } from '../helpers/scale.ts';

const SERVICES = 'bench/atomicity/services/tests.ts';

test.for([
  ['cache', /atomicity +unknown.*addCached is not repeatable.*"reset".*exit 2/s],
  ['dies', /api died by itself with code 1.*exit 1/s],
  ['cache-with-reset', /atomicity +holds.*exit 0/s],
  ['shared-connection', /^(?=.*addUnlocked in count)(?=.*renew in until)(?=.*extend in pass).*exit 1/s],
  ['short-key', /limit \+ limit: wrong value in recent.*exit 1/s],
  ['atomic-short-key', /atomicity +holds.*exit 0/s],
  ['key-in-header', /add interrupted: repeated write in count.*exit 1/s],
  ...fullOnly([
    ['key-in-body', /add interrupted: repeated write in count.*exit 1/s],
    ['new-keys', /atomicity +holds.*a retry without an idempotency key.*exit 0/s],
    ['one-mutex', /atomicity +holds.*handled one at a time.*exit 0/s],
    ['two-mutexes', /lost-update.*exit 1/s],
  ]),
] as const)('a counter: %s', async ([variant, expected], context) => {
  expect(await runVariant(context, 'test/fixtures/services/atomicity/counter.ts', variant)).toMatch(expected);
});

test('a job that is dropped after a lost reply is lost, and not repeated', async (context) => {
  const output = await runVariant(context, 'test/fixtures/services/atomicity/popped-jobs.ts', 'popped');
  expect(output).toMatch(/job of deliver interrupted: lost job in stock.*count is 10 \(expected 13\).*exit 1/s);
});

test('a service holds although its worker retries late', async (context) => {
  const output = await runVariant(context, SERVICES, 'redis-waiting', { env: { OPERATIONS: 'spend,reward' } });
  expect(output).toMatch(/racing background work.*atomicity +holds.*exit 0/s);
});

test('the keys of the embedded Redis are restored', async (context) => {
  const flags = ['--faults', 'none'];
  expect(await runVariant(context, 'test/fixtures/services/snapshots/redis.ts', 'embedded-redis', { flags })).toMatch(
    /exit 0$/,
  );
});
