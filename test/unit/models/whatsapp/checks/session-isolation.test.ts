import { expect, test } from 'vitest';
import { checkSessionIsolation } from '../../../../../src/models/whatsapp/checks/session-isolation.ts';
import { summaryOf } from '../../../../helpers/anomalies.ts';
import { Recording } from '../../../../helpers/recording.ts';

test.each([
  ['hung-up closed signed-off', 'vacuous'],
  ['timed-out signed-off hung-up', 'vacuous'],
  // The device never learned of the session.
  ['closed signed-off', 'vacuous'],
  ['closed hung-up', 'violated dropped-session'],
  ['signed-off', 'violated dropped-session'],
  ['signed-off hung-up closed', 'violated dropped-session'],
])('a session that ends with %s: %s', (events, summary) => {
  const recording = new Recording();
  for (const event of ['started', ...events.split(' ')]) {
    if (event === 'hung-up' || event === 'signed-off') recording.observe('s2', event, { session: 'a' });
    else recording.observe('s1', 'session', { session: 'a', user: 'ann', incarnation: 0, event });
  }
  expect(summaryOf(checkSessionIsolation(recording.history()))).toBe(summary);
});

test('a server closes the session of a device that hung up, within eight seconds of a full heal', () => {
  const verdictAfter = (millis: number, core?: readonly string[]): string => {
    const healed = new Recording().observe('c1', 'hung-up', { session: 'a' }).wait(5_000).heal(core);
    const reported = healed.wait(millis).observe('chat-1', 'open-sessions', { sessions: ['a', 'b'] });
    return summaryOf(checkSessionIsolation(reported.history()));
  };
  expect(verdictAfter(7_000)).not.toMatch('violated');
  expect(verdictAfter(9_000, ['chat-1'])).not.toMatch('violated');
  expect(verdictAfter(9_000)).toBe('violated leaked-session');
});
