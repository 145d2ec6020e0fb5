import { expect, test } from 'vitest';
import { FLAGS_WITHOUT_FIELD, historyFields } from '../../../playground/worker/fields.ts';
import { CHECK_OPTIONS } from '../../../src/cli/options/check-options.ts';

test('every flag of `check` that a browser can honour has a field', () => {
  const { workloads, ...groups } = historyFields();
  const names = [...Object.values(groups), ...Object.values(workloads)].flat().map(({ name }) => name);
  expect(new Set([...names, ...FLAGS_WITHOUT_FIELD])).toEqual(new Set([...Object.keys(CHECK_OPTIONS), 'guarantee']));
});
