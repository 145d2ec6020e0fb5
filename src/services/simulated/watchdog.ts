import { maxStepMillis } from '../../support/step-limit.ts';
import { PROGRESS, REPLIES, SUPERVISED } from './thread-protocol.ts';

const CHECK_MILLIS = 5_000;
const IDLE_CPU_MILLIS = 5;

/**
 * Blocks until a thread has posted more than `replies` replies. This catches infinite loops that the step counter
 * misses, such as a runaway regular expression.
 *
 * @param onWait called every few seconds
 * @returns false if the thread is stuck
 */
export function waitForReply(counters: Int32Array, replies: number, onWait?: () => void): boolean {
  const limit = maxStepMillis();
  let progress = Atomics.load(counters, PROGRESS);
  let checkedAt = cpuMillis();
  let stuckMillis = 0;
  while (Atomics.load(counters, REPLIES) === replies) {
    // A wake-up may be a late notification for an earlier message, so check the counter again.
    if (Atomics.wait(counters, REPLIES, replies, CHECK_MILLIS) !== 'timed-out') continue;
    onWait?.();
    const used = cpuMillis() - checkedAt;
    checkedAt += used;
    // Count CPU time rather than real time, since a busy machine can delay a thread for minutes. Real time is used only
    // if the process is idle. CPU time is summed over all threads, so cap it at the interval, which is the most that
    // one thread can use.
    stuckMillis += used < IDLE_CPU_MILLIS ? CHECK_MILLIS : Math.min(used, CHECK_MILLIS);
    const latest = Atomics.load(counters, PROGRESS);
    if (latest !== progress || Atomics.load(counters, SUPERVISED) === 1) [progress, stuckMillis] = [latest, 0];
    if (stuckMillis >= limit) return false;
  }
  return true;
}

function cpuMillis(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}
