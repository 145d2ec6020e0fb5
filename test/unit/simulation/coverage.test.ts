import { expect, test } from 'vitest';
import { Coverage } from '../../../src/simulation/kernel.ts';

test('counts hits, registers marks without hits, and sorts by name', () => {
  const coverage = new Coverage();
  coverage.sometimes('never met', false);
  coverage.reachable('visited');
  coverage.sometimes('met', true);
  coverage.sometimes('met', false);
  coverage.sometimes('met', true);
  expect(JSON.stringify(coverage.counts())).toBe('{"met":2,"never met":0,"visited":1}');
});

test('keeps the maximum of a value, even if it is negative', () => {
  const coverage = new Coverage();
  for (const value of [2, 7, 3]) coverage.recordMax('queue', value);
  coverage.recordMax('debt', -4);
  expect(JSON.stringify(coverage.maxima())).toBe('{"debt":-4,"queue":7}');
  expect(coverage.counts()).toEqual({});
});
