import { expect, test } from 'vitest';
import { parseDurationMicros } from '../../../src/nemesis/follow-script.ts';

test.each([
  ['0s', 0],
  ['250us', 250],
  ['1.1ms', 1_100],
  ['0.000001s', 1],
  ['2s', 2_000_000],
  ['1.5min', 90_000_000],
])('%s is %i microseconds', (text, micros) => {
  expect(parseDurationMicros(text)).toBe(micros);
});

test.each(['', '2', 's', '-1s', '1 s', '1e3s', '2h', '1.s'])('"%s" is not a duration', (text) => {
  expect(() => parseDurationMicros(text)).toThrow(`invalid duration "${text}"`);
});

test('rejects rather than rounds a duration finer than a microsecond or longer than any run', () => {
  expect(() => parseDurationMicros('0.5us')).toThrow('expected an integer number of microseconds');
  expect(() => parseDurationMicros('99999999999s')).toThrow('below 1000000000000');
});
