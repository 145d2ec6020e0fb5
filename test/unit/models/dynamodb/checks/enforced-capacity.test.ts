import { expect, test } from 'vitest';
import { enforcedCapacity } from '../../../../../src/models/dynamodb/checks/capacity.ts';
import { summaryOf } from '../../../../helpers/anomalies.ts';
import { Recording } from '../../../../helpers/recording.ts';

const { check } = enforcedCapacity({ clockErrorPercent: 1 });
const ABOVE = 'violated accepted-above-capacity';

function recovered(core?: readonly string[]): Recording {
  return new Recording().planned({ writesPerSecond: 3, partitionWritesPerSecond: 2 }).heal(core).final();
}

/** The verdict on successful writes of these one-letter keys, each of which was throttled once. */
function verdictFor(keys: string, pauseMillis: number, recording = recovered()): string {
  for (const [i, key] of keys.split('').entries())
    recording.wait(pauseMillis).perform(0, 'write', [key, i], [key, i], { attempts: 2, throttled: 1 });
  return summaryOf(check(recording.history()));
}

test('a region accepts one second of its capacity at once, and then its rate', () => {
  expect(verdictFor('axa', 0)).toBe('holds');
  expect(verdictFor('axax', 0)).toBe(ABOVE);
  expect(verdictFor('axaxaxaxax', 340)).toBe('holds');
});

test('a partition has its own limit, which a new leader starts again', () => {
  expect(verdictFor('abc', 0)).toBe(ABOVE);
  expect(verdictFor('abc', 0, recovered().observe('s1', 'lease', { group: 'p1', ballot: 2 }))).toBe('holds');
});

test('writes during faults have no limit', () => {
  expect(verdictFor('axax', 0, recovered(['s1', 's2']))).toBe('vacuous');
  expect(verdictFor('aaaaa', 0, new Recording())).toBe('vacuous');
});
