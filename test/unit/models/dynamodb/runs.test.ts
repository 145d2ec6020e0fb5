import { expect, test } from 'vitest';
import { MAX_ATTEMPTS } from '../../../../src/models/dynamodb/servers/config.ts';
import { GROUPS } from '../../../../src/models/dynamodb/servers/replicator.ts';
import { planOf, type Step } from '../../../helpers/models/scripted-run.ts';
import { simulatePlan } from '../../../helpers/bundled.ts';

const ROOMY = { writesPerSecond: 1_000, partitionWritesPerSecond: 500, splitAfter: 5, retryQuota: 500 };

// At most 8 writes a second, for some ten seconds: too many for one partition of 5, but not for two. Without a quota,
// no retry hides a throttled write.
test.each([
  ['two hot keys of a partition are split and relieved', ['cart', 'door'], true],
  ['one hot key is not', ['cart', 'cart'], false],
])('%s', (_, keys, isRelieved) => {
  const steps = Array.from({ length: 80 }, (__, id): Step => [
    `c${1 + (id % 2)}`,
    250_000,
    'write',
    [keys[id % 2], id],
  ]);
  const settings = { ...ROOMY, partitionWritesPerSecond: 5, retryQuota: 1, leaseMicros: 720_000 };
  const { run, result } = simulatePlan(planOf('dynamodb', settings, steps));
  const isThrottled = run.history.of('write').map(({ completion }) => completion?.['error'] === 'throttled');
  expect(run.history.observations('partition-split').length > 0).toBe(isRelieved);
  expect(isThrottled).toContain(true);
  expect(isThrottled.slice(-20).includes(true)).toBe(!isRelieved);
  expect(result.claimResult.guarantees.find(({ name }) => name === 'no-needless-throttling')?.verdict.verdict).toBe(
    'holds',
  );
});

test('both halves of a split partition are split again, and outlast a loss of power', () => {
  const keys = ['a', 'b', 'c', 'd'];
  const steps = [
    ...Array.from({ length: 120 }, (_, id): Step => ['c1', 90_000, 'write', [keys[id % keys.length], id]]),
    ...keys.map((key): Step => ['c2', 'final', 'read', [key, null]]),
  ];
  const targets = ['east-1', 'east-2', 'east-3'];
  const outage = { kind: 'power-loss', id: 1, atMicros: 9_500_000, durationMicros: 100_000, targets } as const;
  const { run, result } = simulatePlan(planOf('dynamodb', { ...ROOMY, leaseMicros: 720_000 }, steps, [outage]));
  const splits = run.history.observations('partition-split').filter(({ process }) => targets.includes(String(process)));
  expect(splits.map(({ value }) => (value as { at: string }).at).sort()).toEqual(['b', 'c', 'd']);
  expect(result.claimResult.verdict).toBe('holds');
});

test('a deleted item leaves the table and the index of both regions', () => {
  const group = { group: 0, groups: GROUPS, items: null };
  const steps: readonly Step[] = [
    ['c1', 2_000_000, 'write', ['door', GROUPS]],
    ['c1', 0, 'write', ['cart', 2 * GROUPS]],
    ['c1', 1_000_000, 'delete', ['door', null]],
    ...['c1', 'c4'].flatMap((client): Step[] => [
      [client, 'final', 'read', ['door', null]],
      [client, 'final', 'query', group],
    ]),
  ];
  const { run, result } = simulatePlan(planOf('dynamodb', ROOMY, steps));
  const found = { ...group, items: [['cart', 2 * GROUPS]] };
  expect(run.history.of('query').map(({ completion }) => completion?.value)).toEqual([found, found]);
  expect(result.claimResult.verdict).toBe('holds');
});

test('the SDK stops retrying when its quota is used up', () => {
  const crash = {
    kind: 'crash',
    id: 1,
    atMicros: 1,
    durationMicros: 9_000_000,
    targets: ['east-1', 'east-2', 'east-3'],
  } as const;
  const steps = [2, 3].map((value): Step => ['c1', 100_000, 'cas', ['cart', [1, value]]]);
  // A retry after a timeout costs 14 tokens, so the quota lasts for one request and one further retry.
  const { history } = simulatePlan(planOf('dynamodb', { ...ROOMY, retryQuota: 14 * MAX_ATTEMPTS }, steps, [crash])).run;
  expect(history.of('cas').map(({ completion }) => completion?.['attempts'])).toEqual([MAX_ATTEMPTS, 2]);
});
