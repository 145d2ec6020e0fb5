import { expect, test } from 'vitest';
import { truthfulReplies } from '../../../../../src/models/inventory/checks/truthful-replies.ts';
import { summaryOf } from '../../../../helpers/anomalies.ts';
import type { Recording } from '../../../../helpers/recording.ts';
import {
  CLOCKS,
  ending,
  expired,
  ITEM,
  level,
  LIFE_MILLIS,
  reserve,
  reserved,
  shop,
} from '../../../../helpers/stock.ts';

const UNTIL_MICROS = (LIFE_MILLIS + 8) * 1_000;
const [FALSE, WRONG] = ['violated false-rejection', 'violated wrong-reply'];

/** Two of five units are reserved. */
const held = (until = UNTIL_MICROS): Recording => shop().perform(0, 'reserve', reserve('r1'), reserved('r1', 2, until));
const cancelled = (): Recording => held().perform(0, 'cancel', ending('r1', 'first'), { units: 2 });

function check(recording: Recording): string {
  return summaryOf(truthfulReplies({ ...CLOCKS, clockStartMicros: 0 }).check(recording.history()));
}

test.each([
  ['sold out', 'reserve', reserve('r2', 4), held(), cancelled()],
  ['sold out', 'reserve', reserve('r2', 2), held().invoke(2, 'reserve', reserve('r3')).complete(2, 'info'), held()],
  ['sold out', 'reserve', reserve('r2', 4), held().wait(LIFE_MILLIS), expired(held().wait(LIFE_MILLIS), 'r1')],
  ['request id reused with different parameters', 'reserve', reserve('r1', 3), held(), shop()],
  ['cancelled before it arrived', 'reserve', reserve('r1'), shop().invoke(2, 'cancel', ending('r1')), shop()],
  ['no such reservation', 'confirm', ending('r1'), shop(), held()],
  ['reservation timed out', 'confirm', ending('r1'), held().wait(LIFE_MILLIS), held().wait(LIFE_MILLIS / 2)],
  ['reservation is cancelled', 'confirm', ending('r1'), cancelled(), held()],
  ['reservation is sold', 'cancel', ending('r1'), held().invoke(2, 'confirm', ending('r1')), held()],
])('"%s" for %s %j', (error, f, value, possible, impossible) => {
  const reject = (recording: Recording): Recording =>
    recording.invoke(1, f, value).complete(1, 'fail', undefined, { error });
  expect([possible, impossible].map(reject).map(check)).toEqual(['holds', FALSE]);
});

test('replies state the true expiry, units and stock', () => {
  expect(check(cancelled().perform(1, 'stock', ITEM, level([])))).toBe('vacuous');
  expect(check(held(UNTIL_MICROS - 20_000))).toBe(WRONG);
  expect(check(held(UNTIL_MICROS + 20_000))).toBe(WRONG);
  expect(check(held().perform(0, 'cancel', ending('r1'), { units: 3 }))).toBe(WRONG);
  expect(check(shop().perform(1, 'stock', ITEM, level([], [], 5, 6)))).toBe(WRONG);
});
