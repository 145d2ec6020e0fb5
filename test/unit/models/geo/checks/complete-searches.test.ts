import { expect, test } from 'vitest';
import { completeSearches } from '../../../../../src/models/geo/checks/complete-searches.ts';
import { summaryOf } from '../../../../helpers/anomalies.ts';
import { Recording } from '../../../../helpers/recording.ts';

const { check } = completeSearches({ aftermathMicros: 1_000_000, searchesAtOnce: 2 });

function search(recording: Recording, { isStale = false, isDegraded = false, value = {} } = {}): Recording {
  return recording.perform(0, 'nearby', value, { drivers: [], isStale }, { node: 's1', isDegraded });
}

const after = (fault: string, millis: number): Recording =>
  new Recording().start(fault, 1, {}).stop(fault, 1).wait(millis);
const calm = (): Recording => after('crash', 1_100);

test.each([
  ['complete', search(calm()), 'holds'],
  ['partial soon after a fault', search(after('crash', 900), { isDegraded: true }), 'vacuous'],
  ['partial long after a fault', search(calm(), { isDegraded: true }), 'violated partial-answer'],
  ['partial under load', search(after('hot-key', 0), { isDegraded: true }), 'violated partial-answer'],
  ['repeated for the second search', search(search(calm()), { isStale: true }), 'violated needless-repeat'],
  ['repeated for the third search', search(search(search(calm())), { isStale: true }), 'holds'],
  ['repeated under load', search(after('hot-key', 0), { isStale: true }), 'holds'],
  ['repeated for a crowd', search(calm(), { isStale: true, value: { crowd: 9 } }), 'holds'],
])('%s', (_, recording, expected) => {
  expect(summaryOf(check(recording.history()))).toBe(expected);
});
