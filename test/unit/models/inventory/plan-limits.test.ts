import { expect, test } from 'vitest';
import { drawPlan, simulate } from '../../../helpers/bundled.ts';

test.each(['stock', 'lifeMicros'])('a plan cannot change the %s that checks take from a request', (field) => {
  const plan = drawPlan({ system: 'inventory', seed: 1, preset: 'none', operations: 10 });
  const reserve = plan.operations.find(({ f }) => f === 'reserve')!;
  const operations = [{ ...reserve, value: { ...(reserve.value as object), [field]: 1 } }];
  expect(() => simulate({ ...plan, operations })).toThrow(/has a stock of \d+ and a lifetime of \d+ µs/);
});
