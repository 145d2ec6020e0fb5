import { expect, test } from 'vitest';
import { finalInvocations } from '../../../src/checkers/core/cluster/final-phase.ts';
import { serverRow } from '../../../src/simulation/topology.ts';
import { simulate } from '../../helpers/bundled.ts';
import { customPlan, during, SECOND, violationsOf } from '../../helpers/models/custom-plan.ts';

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

test('Kafka workers whose first round is in the final phase do not fence each other', () => {
  const sends = [0, 1, 2].map((i) => ({ f: 'send', value: [['send', `orders-${i}`, i]], thinkMicros: 2 * SECOND }));
  const rounds = ['c7', 'c8', 'c9'].flatMap((client) =>
    sends.map(() => ({ f: 'process', value: [['poll']], client, phase: 'final' as const })),
  );
  const plan = customPlan('kafka', {
    servers: () => serverRow('n', 3, { isSpread: true }),
    operations: [...sends, ...rounds],
  });
  expect([1, 2, 3].flatMap((seed) => violationsOf({ ...plan, seed }))).toEqual([]);
});
