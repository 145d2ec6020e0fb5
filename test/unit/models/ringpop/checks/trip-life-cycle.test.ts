import { expect, test } from 'vitest';
import { TRIP_LIFE_CYCLE } from '../../../../../src/models/ringpop/checks/trip-life-cycle.ts';
import { summaryOf } from '../../../../helpers/anomalies.ts';
import { Recording } from '../../../../helpers/recording.ts';

const located = (): Recording => new Recording().perform(0, 'locate', { driver: 'd1', cell: 'airport' });

function answered(recording: Recording, f: string, status: string, driver: string | null, cell = 'airport'): Recording {
  return recording.perform(1, f, { trip: 't1', cell }, { trip: 't1', driver, status });
}

const begun = (): Recording => answered(located(), 'dispatch', 'under-way', 'd1');

test.each([
  ['a trip begins and ends', 'holds', answered(begun(), 'end-trip', 'ended', 'd1')],
  ['a trip ends by itself', 'violated impossible-state', answered(begun(), 'trip', 'ended', 'd1')],
  ['a trip does not end', 'violated impossible-state', answered(begun(), 'end-trip', 'under-way', 'd1')],
  ['a trip begins by itself', 'violated impossible-state', answered(located(), 'trip', 'unmatched', null)],
  ['a dispatch decides nothing', 'violated impossible-state', answered(located(), 'dispatch', 'unknown', null)],
  [
    'a trip is under way without a driver',
    'violated impossible-state',
    answered(located(), 'dispatch', 'under-way', null),
  ],
  [
    'the driver is from another cell',
    'violated distant-driver',
    answered(located(), 'dispatch', 'under-way', 'd1', 'harbour'),
  ],
])('%s: %s', (_, expected, recording) => {
  expect(summaryOf(TRIP_LIFE_CYCLE.check(recording.history()))).toBe(expected);
});
