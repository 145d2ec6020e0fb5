import { expect, test, vi } from 'vitest';
import { PROGRESS } from '../../../../src/runners/service/thread-protocol.ts';
import { waitForReply } from '../../../../src/runners/service/watchdog.ts';

/** Watches a fake thread that replies after an hour. Returns the seconds after which it is given up, if it is. */
function giveUpSeconds(cpuShare: number, secondsPerEvent: number): number | undefined {
  const counters = new Int32Array(2);
  let seconds = 0;
  const cpu = vi.spyOn(process, 'cpuUsage').mockImplementation(() => ({ user: 1e6 * cpuShare * seconds, system: 0 }));
  const wait = vi.spyOn(Atomics, 'wait').mockImplementation((_array, _index, _value, millis = Infinity) => {
    seconds += millis / 1000;
    counters[PROGRESS] = Math.floor(seconds / secondsPerEvent);
    return seconds >= 3600 ? 'ok' : 'timed-out';
  });
  const hasReplied = waitForReply(counters, 0);
  for (const spy of [cpu, wait]) spy.mockRestore();
  return hasReplied ? undefined : seconds;
}

test('a loop without events is given up after a minute of CPU time, however busy the machine is', () => {
  expect(giveUpSeconds(1, Infinity)).toSatisfy((seconds: number) => seconds >= 60 && seconds <= 70);
  expect(giveUpSeconds(0.1, Infinity)).toSatisfy((seconds: number) => seconds >= 600 && seconds <= 610);
});

test('a thread that is blocked or has died is given up after two minutes', () => {
  expect(giveUpSeconds(0, Infinity)).toBe(120);
});

test.each([
  [1, 50],
  [0.05, 1000],
  [0, 100],
])('a thread with %d of a core and an event every %d s may take any time', (cpuShare, secondsPerEvent) => {
  expect(giveUpSeconds(cpuShare, secondsPerEvent)).toBeUndefined();
});
