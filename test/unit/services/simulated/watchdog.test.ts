import { expect, onTestFinished, test, vi } from 'vitest';
import { waitForReply } from '../../../../src/services/simulated/run-thread.ts';
import { PROGRESS, REPLIES, SUPERVISED } from '../../../../src/services/simulated/thread-protocol.ts';

/** Watches a fake thread that replies after an hour. Returns the seconds after which it is given up, if it is. */
function giveUpSeconds(cpuShare: number, secondsPerEvent: number, isSupervised = false): number | undefined {
  const counters = new Int32Array(3);
  counters[SUPERVISED] = Number(isSupervised);
  let waitedMillis = 0;
  let seconds = 0;
  const cpu = vi.spyOn(process, 'cpuUsage').mockImplementation(() => ({ user: 1e6 * cpuShare * seconds, system: 0 }));
  const wait = vi.spyOn(Atomics, 'wait').mockImplementation((_array, _index, _value, millis = Infinity) => {
    waitedMillis += millis;
    seconds = waitedMillis / 1000;
    counters[PROGRESS] = Math.floor(seconds / secondsPerEvent);
    counters[REPLIES] = Number(seconds >= 3600);
    return seconds >= 3600 ? 'ok' : 'timed-out';
  });
  const hasReplied = waitForReply(counters, 0);
  for (const spy of [cpu, wait]) spy.mockRestore();
  return hasReplied ? undefined : seconds;
}

test('a loop without events is given up after five minutes of CPU time, however busy the machine is', () => {
  expect([1, 0.1, 8].map((cpuShare) => giveUpSeconds(cpuShare, Infinity))).toEqual([300, 3000, 300]);
});

test('a thread that is blocked or has died is given up, unless it waits for the supervisor', () => {
  expect(giveUpSeconds(0, Infinity)).toBe(300);
  expect(giveUpSeconds(0, Infinity, true)).toBeUndefined();
});

test('a variable sets the limit', () => {
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv('CAPCHECK_MAX_STEP_SECONDS', '900');
  expect(giveUpSeconds(1, Infinity)).toBe(900);
  vi.stubEnv('CAPCHECK_MAX_STEP_SECONDS', '5m');
  expect(() => waitForReply(new Int32Array(3), 0)).toThrow('CAPCHECK_MAX_STEP_SECONDS must be a positive number');
});

test.each([
  [1, 250],
  [0.05, 1000],
  [0, 100],
])('a thread with %d of a core and an event every %d s may take any time', (cpuShare, secondsPerEvent) => {
  expect(giveUpSeconds(cpuShare, secondsPerEvent)).toBeUndefined();
});
