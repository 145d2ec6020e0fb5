import { expect, test } from 'vitest';
import { steadyIndex } from '../../../../../src/models/geo/checks/steady-index.ts';
import { summaryOf } from '../../../../helpers/anomalies.ts';
import { Recording } from '../../../../helpers/recording.ts';

const { check } = steadyIndex({ toleranceMeters: 1 });
const SEARCH = { at: [0, 0], radiusMeters: 500 };
const report = (version: number): object => ({ driver: 'd1', version, at: [0, 0] });
const FOUND = { drivers: [['d1', 1]] };
const EMPTY = { drivers: [] };

const reported = (): Recording => new Recording().perform(0, 'locate', report(1));
const found = (): Recording => reported().perform(1, 'nearby', SEARCH, FOUND);

test.each([
  ['a driver stays', found().perform(1, 'nearby', SEARCH, FOUND), 'holds'],
  ['a driver vanishes', found().perform(1, 'nearby', SEARCH, EMPTY), 'violated vanished-driver'],
  [
    'the next report began during the search',
    found().invoke(1, 'nearby', SEARCH).invoke(0, 'locate', report(2)).complete(1, 'ok', EMPTY),
    'holds',
  ],
  [
    'the next report failed',
    found().invoke(0, 'locate', report(2)).complete(0, 'fail').perform(1, 'nearby', SEARCH, EMPTY),
    'violated vanished-driver',
  ],
  [
    'concurrent searches',
    reported().invoke(2, 'nearby', SEARCH).perform(1, 'nearby', SEARCH, FOUND).complete(2, 'ok', EMPTY),
    'vacuous',
  ],
  [
    'a driver is listed twice',
    reported().perform(1, 'nearby', SEARCH, {
      drivers: [
        ['d1', 1],
        ['d1', 1],
      ],
    }),
    'violated doubled-driver',
  ],
])('%s', (_, recording, expected) => {
  expect(summaryOf(check(recording.history()))).toBe(expected);
});

test('a malformed answer is an error', () => {
  const odd = new Recording().perform(0, 'nearby', SEARCH, { drivers: ['d1'] }).history();
  expect(() => check(odd)).toThrow(/operation 2, field "value".*expected \{ drivers/);
});
