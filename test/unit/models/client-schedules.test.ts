import { expect, test } from 'vitest';
import { finalInvocations } from '../../../src/checkers/core/cluster/phases.ts';
import { stepsOf } from '../../../src/checkers/log/steps.ts';
import { simulate } from '../../helpers/bundled.ts';
import { customPlan, during, SECOND } from '../../helpers/models/custom-plan.ts';

test('final operations that succeed are all performed, even if they take a minute together', () => {
  const read = { f: 'read', value: ['d', null], phase: 'final', thinkMicros: SECOND } as const;
  const { history } = simulate(customPlan('synod', { operations: Array.from({ length: 60 }, () => read) }));
  expect(history.invocations.filter(({ outcome }) => outcome === 'ok')).toHaveLength(60);
});

test('a client whose clock has jumped ahead waits for the final phase', () => {
  const get = { f: 'get', value: ['x', null] };
  const plan = customPlan('evcache', {
    operations: [
      { ...get, thinkMicros: 2 * SECOND },
      { ...get, phase: 'final' },
    ],
    faults: [{ kind: 'clock-jump', ...during(1, 3), targets: ['c1'], amount: 3_000 }],
  });
  expect(finalInvocations(simulate(plan).history)).toHaveLength(1);
});

test("Dynamo's operator waits for the earliest time of an order, and gives none during the recovery", () => {
  const leave = { f: 'leave', client: 'operator' };
  const operations = [
    { ...leave, value: 'n1', earliestMicros: 5 * SECOND },
    { ...leave, value: 'n2', thinkMicros: 16 * SECOND },
  ];
  const orders = simulate(customPlan('dynamo', { operations })).history.observations('leave');
  expect(orders.map(({ time, value }) => [value, time / 1_000])).toEqual([['n1', 5 * SECOND]]);
});

test('Kafka workers whose first round is in the final phase have already shared the partitions', () => {
  const round = { f: 'process', value: [['poll']], phase: 'final' } as const;
  const operations = ['c7', 'c7', 'c7', 'c8', 'c9'].map((client) => ({
    ...round,
    client,
    thinkMicros: client === 'c7' ? 0 : 5 * SECOND,
  }));
  const rounds = simulate(customPlan('kafka', { operations })).history.of('process');
  const polled = rounds.map((each) => stepsOf(each).polls[0]!.partition);
  expect(new Set(polled.slice(0, 3)).size).toBe(1);
  expect(polled.slice(2).sort()).toEqual(['orders-0', 'orders-1', 'orders-2']);
});
