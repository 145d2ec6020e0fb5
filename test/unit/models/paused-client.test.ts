import { expect, test } from 'vitest';
import { drawPlan, simulate } from '../../helpers/bundled.ts';

test.each([
  ['dynamodb', 'get'],
  ['evcache', 'get'],
  ['twitter', 'tweet'],
])('a client of %s that was paused past its deadline still tries a live server', (system, f) => {
  const plan = drawPlan({ system, variant: null, seed: 1, preset: 'none', outsideFaultModel: null, operations: 200 });
  const operation = plan.operations.find((planned) => planned.f === f)!;
  const { home } = plan.topology.clients.find(({ name }) => name === operation.client)!;
  const down = plan.topology.servers
    .slice(0, -1)
    .map(({ name }) => name)
    .concat(home);
  const { history } = simulate({
    ...plan,
    operations: [{ ...operation, thinkMicros: 500_000 }],
    faults: [
      { kind: 'crash', id: 1, atMicros: 400_000, durationMicros: 9_500_000, targets: down },
      { kind: 'thundering-herd', id: 2, atMicros: 550_000, durationMicros: 8_500_000, targets: [home] },
    ],
  });
  expect(history.invocations.map(({ outcome }) => outcome)).toEqual(['ok']);
});
