import { PROGRESS, REPLIES } from './thread-protocol.ts';

const CHECK_MILLIS = 5_000;
/**
 * Without progress, the thread is stuck once the process has used this much CPU time. Real time would not do: on a busy
 * machine, compiling a service in its first event can take minutes.
 */
const MAX_CPU_MICROS = 60_000_000;
/** It is also stuck after this many checks in a row at which the process had been idle. */
const MAX_IDLE_CHECKS = 24;
const IDLE_CPU_MICROS = 5_000;

/**
 * Blocks until a thread has posted more than `replies` replies. This catches the endless loops that are not counted in
 * steps, such as those of a regular expression.
 *
 * @returns false if the thread is stuck
 */
export function waitForReply(counters: Int32Array, replies: number): boolean {
  let progress = Atomics.load(counters, PROGRESS);
  let checkedAt = cpuMicros();
  let progressAt = checkedAt;
  let idleChecks = 0;
  while (Atomics.wait(counters, REPLIES, replies, CHECK_MILLIS) === 'timed-out') {
    const now = cpuMicros();
    idleChecks = now - checkedAt < IDLE_CPU_MICROS ? idleChecks + 1 : 0;
    checkedAt = now;
    const latest = Atomics.load(counters, PROGRESS);
    if (latest !== progress) [progress, progressAt, idleChecks] = [latest, now, 0];
    if (now - progressAt > MAX_CPU_MICROS || idleChecks === MAX_IDLE_CHECKS) return false;
  }
  return true;
}

function cpuMicros(): number {
  const { user, system } = process.cpuUsage();
  return user + system;
}
