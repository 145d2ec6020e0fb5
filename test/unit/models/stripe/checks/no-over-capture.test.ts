import { expect, test } from 'vitest';
import { checkNoOverCapture } from '../../../../../src/models/stripe/checks/no-over-capture.ts';
import { messageOf, summaryOf } from '../../../../helpers/anomalies.ts';
import { capture, refunded, stated } from '../../../../helpers/charges.ts';
import { Recording } from '../../../../helpers/recording.ts';

type Entry = readonly [type: string, key: string, amount: number];

/** The card network's entries about the order `a`, in their order. */
function recordingOf(...entries: readonly Entry[]): Recording {
  const recording = new Recording();
  entries.forEach(([type, key, amount], i) => stated(recording, i, type, key, amount));
  return recording;
}

function summaryFor(...entries: readonly Entry[]): string {
  return summaryOf(checkNoOverCapture(recordingOf(...entries).history()));
}

test('all or a part of an authorization is captured, or it is voided', () => {
  expect(summaryFor(['authorization', 'a', 100], ['capture', 'c', 100])).toBe('holds');
  const recording = recordingOf(['authorization', 'a', 100], ['capture', 'c', 40]);
  const verdict = checkNoOverCapture(refunded(capture(recording, 2, 'b', 700), 3, 'r', 40).history());
  expect(summaryOf(verdict)).toBe('holds');
  expect(verdict.exercised).toEqual({ authorizations: 1, captures: 1, voids: 0 });
  expect(summaryFor(['authorization', 'a', 100], ['void', 'v', 0])).toBe('vacuous');
});

test('more than was authorized, in one capture or in two', () => {
  expect(summaryFor(['authorization', 'a', 100], ['capture', 'c', 101])).toBe('violated over-capture');
  const twice = recordingOf(['authorization', 'a', 100], ['capture', 'c', 60], ['capture', 'd', 60]);
  const verdict = checkNoOverCapture(twice.history());
  expect(summaryOf(verdict)).toBe('violated over-capture');
  expect(messageOf(verdict)).toMatch(
    /entries for a are: authorization of 100 cents for a .* capture of 60 cents for c .* capture of 60 cents for d/,
  );
});

test('captured and voided, in either order', () => {
  const [hold, take, give]: Entry[] = [
    ['authorization', 'a', 100],
    ['capture', 'c', 100],
    ['void', 'v', 0],
  ];
  if (hold === undefined || take === undefined || give === undefined) throw new Error('three entries');
  expect(summaryFor(hold, take, give)).toBe('violated captured-and-voided');
  expect(summaryFor(hold, give, take)).toBe('violated captured-and-voided');
});

test('captured before it was authorized; authorized twice', () => {
  expect(summaryFor(['capture', 'c', 100], ['authorization', 'a', 100])).toBe('violated unauthorized-capture');
  expect(summaryFor(['authorization', 'a', 100], ['authorization', 'a', 100])).toBe('violated double-authorization');
});

test.each([
  ['fail', 'authorization reversal', 'vacuous'],
  ['fail', 'authorization', 'violated refused-but-held'],
  ['fail', 'reversal authorization', 'violated refused-but-held'],
  ['ok', 'authorization reversal', 'violated approved-but-reversed'],
] as const)('answered with %s after %s: %s', (outcome, types, summary) => {
  const recording = new Recording().invoke(0, 'authorize', { key: 'a' });
  types.split(' ').forEach((type, i) => stated(recording, i, type, 'a'));
  recording.complete(0, outcome, undefined, outcome === 'fail' ? { error: 'card declined' } : {});
  expect(summaryOf(checkNoOverCapture(recording.history()))).toBe(summary);
});

test('a decline that only an event reports', () => {
  const event = { entry: 0, event: 'ch_a/2', charge: 'ch_a', reference: 'a', sequence: 2, type: 'charge.failed' };
  const recording = recordingOf(['authorization', 'a', 100]).observe('merchant', 'event-applied', event);
  expect(summaryOf(checkNoOverCapture(recording.history()))).toBe('violated refused-but-held');
});
