import { expect, test } from 'vitest';
import { plannedSetting } from '../../../../../src/checkers/core/cluster/topology.ts';
import { History } from '../../../../../src/history/history.ts';
import { drawPlan, simulate } from '../../../../helpers/bundled.ts';

test("a check reads a limit of the run's plan from the history", () => {
  const plan = drawPlan({ system: 'kafka', seed: 1, preset: 'none', operations: 1 });
  const { history } = simulate({ ...plan, settings: { ...plan.settings, retainedRecords: 77 } });
  expect(plannedSetting(history, 'retainedRecords', Infinity)).toBe(77);
});

test('a missing setting is an error, unless the check has a value for that case', () => {
  const history = new History([]);
  expect(() => plannedSetting(history, 'lifeMicros')).toThrow('expected a number for the setting lifeMicros');
  expect(plannedSetting(history, 'lifeMicros', 5)).toBe(5);
});
