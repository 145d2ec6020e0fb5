import { expect, test } from 'vitest';
import { generate } from '../../../../bench/costs/generate.ts';
import { SPEC_STORES } from '../../../../bench/costs/spec-stores.ts';
import { checkLinearizability } from '../../../../src/checkers/linearizability/check-linearizability.ts';
import type { SpecName } from '../../../../src/checkers/linearizability/specs/catalogue.ts';
import { historyFrom, type OperationRecord } from '../../../../src/history/read.ts';

test.each([
  ['versioned-key-value', 20_000, 12],
  ['versioned-register, conditional', 4_000, 45],
  ['multi-register', 2_000, 600],
  ['counter, amounts', 10_000, 60],
  ['bag, size', 10_000, 60],
  ['priority-queue, size', 10_000, 60],
])('%s holds with one timeout in a hundred calls', (name, operations, stepsPerCall) => {
  const history = generate({ store: SPEC_STORES[name]!, timeouts: 5, losses: 5 }, operations, 'test');
  const spec = name.split(',')[0] as SpecName;
  expect(checkLinearizability(history, { spec, stepBudget: stepsPerCall * operations }).verdict).toBe('holds');
});

test('a call may take effect after it has expired in every restriction', () => {
  const get = (value: unknown): OperationRecord[] => [
    { process: 0, type: 'invoke', f: 'get' },
    { process: 0, type: 'ok', f: 'get', value },
  ];
  const history = historyFrom([
    ...Array.from({ length: 50 }, (_, i): OperationRecord => {
      return { process: 1 + i, type: 'invoke', f: 'put-if-version', value: [i, 'late'] };
    }),
    ...Array.from({ length: 5_000 }, () => get([0, null])).flat(),
    ...Array.from({ length: 50 }, (_, i) => get([i + 1, 'late'])).flat(),
  ]);
  expect(checkLinearizability(history, { spec: 'versioned-key-value' }).verdict).toBe('holds');
});
