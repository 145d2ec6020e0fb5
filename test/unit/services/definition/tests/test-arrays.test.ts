import { expect, test } from 'vitest';
import { node } from '../../../../../src/services/definition/nodes/node.ts';
import { defineTest } from '../../../../../src/services/definition/tests/define-test.ts';
import { withArrayMembers } from '../../../../../src/services/definition/tests/test-arrays.ts';

const named = (name?: string) =>
  defineTest({ ...(name && { name }), nodes: { api: node('./api.js') }, workload: 'set', client: () => ({}) });
const [a, plain] = [named('a'), named()];

test('a test gets one name, however many exports have it, and other arrays are left alone', () => {
  const exports = { default: [a, plain], quick: [a], plain, levels: ['low'], systems: [] };
  expect(withArrayMembers('shop.ts', exports)).toEqual({ ...exports, '[a]': a });
});

test.each<[string, Record<string, unknown>]>([
  ['is an empty array', { matrix: [] }],
  ['index 1 that is not the result of defineTest()', { matrix: [a, false] }],
  ['index 0 that is not the result of defineTest()', { default: [a.definition] }],
  ['use flatMap()', { matrix: [[a]] }],
  ['the same test twice', { default: [a, a] }],
  ['without a "name"', { default: [plain] }],
  ['second variant named "two-nodes"', { default: [named('twoNodes')], more: [named('two nodes')] }],
  ['second variant named "a"', { default: [a], a: plain }],
  ['second variant named "a"', { a: [a] }],
])('an invalid array is refused: %s', (message, exports) => {
  expect(() => withArrayMembers('shop.ts', exports)).toThrow(message);
});
