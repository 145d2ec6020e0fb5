import { expect, test } from 'vitest';
import { parseDate } from '../../../src/history/dates.ts';

/** 2021-03-04T05:06:07Z */
const SECONDS = 1_614_834_367;

test.each<[unknown, string]>([
  ['2021-03-04T05:06:07Z', ''],
  ['2021-03-04t05:06:07.123456789012z', '123456789012'],
  ['2021-03-04 05:06:07.25+00', '25'],
  ['2021-03-04 10:36:07,25+05:30', '25'],
  ['2021-03-03 21:06:07.25 -0800 PST', '25'],
  ['2021-03-04 08:06:07.25 +0300 +03 m=+0.000012345', '25'],
  ['2021-03-04 05:06:07.25 UTC', '25'],
  ['2021-03-04T06:06:07.25+01:00[Europe/Berlin]', '25'],
  ['2021-03-04T05:06:07Z[UTC]', ''],
  [{ $date: '2021-03-04T05:06:07.025Z' }, '025'],
  [{ $date: { $numberLong: '1614834367025' } }, '025'],
  [{ $date: 1_614_834_367_025 }, '025'],
  [{ '#inst': '2021-03-04T05:06:07.025-00:00' }, '025'],
  [{ '#inst': '2021-03-04T05:06:07' }, ''],
  ['2021-03-04 5:06:07Z', ''],
])('%j is an instant', (recorded, fraction) => {
  expect(parseDate(recorded)).toEqual({ seconds: SECONDS, fraction, hasZone: true });
});

test('a date may lack its zone, or its seconds', () => {
  expect(parseDate('2021-03-04 05:06:07')).toEqual({ seconds: SECONDS, fraction: '', hasZone: false });
  expect(parseDate('2021-03-04T05:06Z')?.seconds).toBe(SECONDS - 7);
});

test.each<unknown>([
  '2021-02-30T05:06:07Z',
  '2021-13-01T05:06:07Z',
  '2021-03-04T24:06:07Z',
  '2021-03-04 05:06:07 CET',
  '04/03/2021 05:06',
  { $date: 'soon' },
  { $date: null },
  { at: '2021-03-04T05:06:07Z' },
])('%j is no date', (recorded) => expect(parseDate(recorded)).toBeUndefined());
