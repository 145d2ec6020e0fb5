import { expect, test } from 'vitest';
import { rateLimits } from '../../../../../src/models/stripe/checks/rate-limits.ts';
import { summaryOf } from '../../../../helpers/anomalies.ts';
import { Recording } from '../../../../helpers/recording.ts';

const { check } = rateLimits({ readsPercent: 80, clockErrorMicros: 20_000 });
const ABOVE = 'violated admitted-above-limit';
const BELOW = 'violated limited-below-limit';

/** The verdict on one more decision, some time after two requests of m1 have emptied its bucket. */
function verdictFor(millis: number, decision: object): string {
  const usual = { merchant: 'm1', isReading: false, running: 0, restarts: 0, isAdmitted: true };
  const recording = new Recording().planned({ requestsPerSecond: 1, burst: 2, concurrentRequests: 5 });
  for (const isAdmitted of [true, true, false]) recording.observe('s1', 'admission', { ...usual, isAdmitted });
  recording.wait(millis).observe('s1', 'admission', { ...usual, ...decision });
  return summaryOf(check(recording.history()));
}

test.each([
  ['an empty bucket', 500, {}, false],
  ['a refilled bucket', 1_100, {}, true],
  ['another merchant', 0, { merchant: 'm2' }, true],
  ['a restarted server', 0, { restarts: 1 }, true],
  ['a payment with four others', 1_100, { running: 4 }, true],
  ['a read with four others', 1_100, { running: 4, isReading: true }, false],
  ['a payment with five others', 1_100, { running: 5 }, false],
])('%s allows only one decision', (_, millis, request, isAdmitted) => {
  expect(verdictFor(millis, { ...request, isAdmitted })).toBe('holds');
  expect(verdictFor(millis, { ...request, isAdmitted: !isAdmitted })).toBe(isAdmitted ? BELOW : ABOVE);
});
