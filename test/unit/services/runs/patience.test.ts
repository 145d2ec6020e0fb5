import { expect, test } from 'vitest';
import { Patience } from '../../../../src/services/runs/patience.ts';

test('the bound shrinks even if the service rests at every other step, and recovers when it always does', () => {
  const patience = new Patience(10, 1000);
  for (let step = 0; step < 20; step++) patience.learn(step % 2 === 0);
  expect(patience.millis).toBe(10);
  for (let step = 0; step < 20; step++) patience.learn(true);
  expect(patience.millis).toBe(1000);
});
