import { expect, test } from 'vitest';
import { numericSettings } from '../../../src/definition/systems/system.ts';

test('only the named settings are read', () => {
  expect(numericSettings(['replicas'], { replicas: 3, other: true })).toEqual({ replicas: 3 });
});

test.each([
  [{}, 'missing'],
  [{ replicas: true }, 'true'],
])('%o lacks a required number', (settings, found) => {
  expect(() => numericSettings(['replicas'], settings)).toThrow(`setting replicas must be a number, but is ${found}.`);
});
