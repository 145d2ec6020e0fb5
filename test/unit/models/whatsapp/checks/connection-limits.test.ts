import { expect, test } from 'vitest';
import { connectionLimits } from '../../../../../src/models/whatsapp/checks/connection-limits.ts';
import { summaryOf } from '../../../../helpers/anomalies.ts';
import { Recording } from '../../../../helpers/recording.ts';

// +a opens session a, -a closes it, a number waits for that many milliseconds, and ! restarts the listener.
test.each([
  ['+a', 'vacuous'],
  ['+a +b', 'holds'],
  ['+a +b +c', 'violated connection-flood'],
  ['+a +b 900 +c', 'violated connection-flood'],
  ['+a +b 1000 +c', 'holds'],
  ['+a +b ! +c', 'holds'],
  ['+a -a 9000 +b +c +d', 'violated connection-flood'],
  ['+a +b 9000 +c +d', 'violated too-many-sessions'],
  ['+a +b 9000 -a +c +d', 'holds'],
])('three sessions, one connection per second, two at once: %s: %s', (steps, summary) => {
  const recording = new Recording().planned({ sessionsAtOnce: 3, connectionsPerSecond: 1 });
  for (const step of steps.split(' ')) {
    const event = step.startsWith('+') ? 'started' : 'closed';
    if (step === '!') recording.observe('s1', 'listening', {});
    else if (/^\d/.test(step)) recording.wait(Number(step));
    else recording.observe('s1', 'session', { session: step.slice(1), user: 'ann', incarnation: 0, event });
  }
  expect(summaryOf(connectionLimits({ burst: 2 }).check(recording.history()))).toBe(summary);
});
