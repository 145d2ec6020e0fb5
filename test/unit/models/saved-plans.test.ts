// Plans in situations that random runs seldom reach. They are saved, because a seed draws another plan when a model changes.
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { Plan } from '../../../src/definition/plan.ts';
import { expectRun, keepsClaim } from '../../helpers/expect-run.ts';

function readPlan(name: string): Plan {
  return JSON.parse(readFileSync(new URL(`../../fixtures/plans/${name}.json`, import.meta.url), 'utf8')) as Plan;
}

test.each([
  ['spanner keeps its locks if an abort overtakes a prepare record', 'spanner-abort-during-prepare'],
  ['cadence replaces the owner of a shard that has lost the store', 'cadence-owner-without-store'],
  ['cadence forwards a request whose client has no link to the owner', 'cadence-owner-out-of-reach'],
])('%s', (_, name) => {
  const plan = readPlan(name);
  const { run } = expectRun(plan, keepsClaim);
  expect(run.history.invocations.map(({ outcome }) => outcome === 'info')).toEqual(plan.operations.map(() => false));
});

test.each(['kafka-clogged-last-replica', 'kafka-clogged-last-replica-after-pause'])(
  'a partition is offline while its only complete replica is clogged: %s',
  (name) => {
    const { result } = expectRun(readPlan(name), keepsClaim);
    expect(result.claimResult.caveats).toContainEqual(expect.stringContaining('its only complete log'));
  },
);

test('kafka recovers from the log with the latest epoch, although another is as long', () => {
  const { run } = expectRun(readPlan('kafka-diverged-recovery'), keepsClaim);
  expect(run.coverage['kafka: a later epoch outranks a log that is as long']).toBeGreaterThan(0);
});

test('dynamodb replaces a leader that can send but not receive within its failover time', () => {
  const { result } = expectRun(readPlan('dynamodb-deaf-leader'), keepsClaim);
  expect(result.claimResult.guarantees.find(({ name }) => name === 'majority-serves')?.verdict.verdict).toBe('holds');
});
