import { expect, test } from 'vitest';
import { entryLimits } from '../../../../../src/models/evcache/checks/entry-limits.ts';
import { summaryOf } from '../../../../helpers/anomalies.ts';
import { Recording } from '../../../../helpers/recording.ts';

const { check } = entryLimits({ marginMicros: 100_000 });
const written = (): Recording =>
  new Recording().planned({ lifeMicros: 1_000_000, capacity: 1 }).perform(0, 'put', ['a', 1]);
const read = (millis: number, found: readonly number[]): Recording =>
  written().wait(millis).perform(1, 'get', ['a', null], ['a', found]);
const cached = (entries: object): Recording =>
  written().perform(0, 'put', ['b', 2]).observe('s1', 'cached', { entries });

test.each([
  ['a hit within the margin', 'vacuous', read(1_050, [1])],
  ['a miss after the lifetime', 'holds', read(1_150, [])],
  ['a hit after the lifetime', 'violated expired-entry', read(1_150, [1])],
  ['a full server', 'holds', cached({ b: { value: 2 } })],
  ['an overfull server', 'violated over-capacity', cached({ a: { value: 1 }, b: { value: 2 } })],
])('%s: %s', (_, expected, recording) => {
  expect(summaryOf(check(recording.history()))).toBe(expected);
});
