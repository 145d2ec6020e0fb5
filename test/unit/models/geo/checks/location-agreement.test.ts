import { expect, test } from 'vitest';
import { LOCATION_AGREEMENT } from '../../../../../src/models/geo/checks/location-agreement.ts';
import { summaryOf } from '../../../../helpers/anomalies.ts';
import { Recording } from '../../../../helpers/recording.ts';

/** A shard with one quarter for each version at which it lists the driver. */
function shard(index: string, versions: readonly number[], undelivered = 0): object {
  const quarters = versions.map((version) => ({ quarter: `q${version}`, drivers: [{ driver: 'd1', version }] }));
  return { index, quarters, undelivered, unmoved: 0 };
}

/** Versions 1 and 2 are acknowledged, and the outcome of version 3 is unknown. */
function reports(secondAt: unknown = [0, 0]): Recording {
  return new Recording()
    .perform(0, 'locate', { driver: 'd1', version: 1, at: [0, 0] })
    .perform(0, 'locate', { driver: 'd1', version: 2, at: secondAt })
    .invoke(0, 'locate', { driver: 'd1', version: 3, at: [0, 0] })
    .complete(0, 'info');
}

function summaryAfter(recording: Recording, ...shards: readonly object[]): string {
  shards.forEach((value, i) => recording.observe(`s${i + 1}`, 'shard', value));
  return summaryOf(LOCATION_AGREEMENT.check(recording.history()));
}

test.each([
  [[shard('west', [2]), shard('west', []), shard('east', [2])], 'holds'],
  [[shard('west', [3]), shard('east', [3])], 'holds'],
  [[shard('west', [2]), shard('east', [3])], 'violated diverged-indexes'],
  [[shard('west', [2]), shard('east', [])], 'violated lost-location'],
  [[shard('west', [1])], 'violated stale-location'],
  [[shard('west', [2]), shard('west', [1])], 'violated stale-location'],
  [[shard('west', [2], 1)], 'violated unfinished-work'],
  [[], 'vacuous'],
])('%j: %s', (shards, expected) => {
  expect(summaryAfter(reports(), ...shards)).toBe(expected);
});

test('a driver who signed off is in no index', () => {
  expect(summaryAfter(reports(null), shard('west', []))).toBe('holds');
  expect(summaryAfter(reports(null), shard('west', [1]))).toBe('violated stale-location');
});

test('a driver who never called `locate` is not judged', () => {
  const tracked = { ...shard('west', []), quarters: [{ quarter: 'q9', drivers: [{ driver: 'car', version: 9 }] }] };
  expect(summaryAfter(reports(), shard('west', [2]), tracked)).toBe('holds');
});

test('if only a core healed, locations may be outdated, but a quarter has one owner', () => {
  expect(summaryAfter(reports().heal(['s1', 's2']), shard('west', [1], 1))).toBe('holds');
  expect(summaryAfter(reports().heal(['s1', 's2']), shard('west', [1]), shard('west', [1]))).toBe(
    'violated two-owners',
  );
});
