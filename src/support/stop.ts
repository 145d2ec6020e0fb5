// Ends work that blocks the thread, soon after Ctrl-C or the time limit. Timers and signal handlers cannot, since they
// need the event loop. Every run polls this module, so no caller has to pass a signal on.
import { INTERRUPT_GRACE_MILLIS } from './deadline.ts';
import { isTimeout, runAsScript } from './endless-loops/step-timeout.ts';

const POLL_MILLIS = 100;

/** Saved here because the real clock is forbidden during a run. */
const realMillis = Date.now;

let deadline = Infinity;
let isInterrupted = (): boolean => false;
/** When some work first saw that it should stop. */
let noticedAt = Infinity;

/** Thrown by work that was abandoned. It says nothing about the code under test. */
export class StoppedError extends Error {
  override readonly name = 'StoppedError';
  readonly isInterrupt: boolean = isInterrupted();

  constructor() {
    super(`stopped in the middle of a run, ${isInterrupted() ? 'after Ctrl-C' : 'at the time limit'}.`);
  }
}

/** For `catch`: undefined if the work was abandoned. @throws any other error */
export function ifStopped(error: unknown): undefined {
  if (error instanceof StoppedError) return undefined;
  throw error;
}

/** For `catch`: undefined if the work has failed. @throws StoppedError, which is no failure */
export function unlessStopped(error: unknown): undefined {
  if (error instanceof StoppedError) throw error;
  return undefined;
}

export function stopOnInterrupt(poll: () => boolean): void {
  isInterrupted = poll;
}

/** Sets the time limit of this thread's work, until the result is disposed. */
export function stopAt(time: number): Disposable {
  deadline = time;
  return { [Symbol.dispose]: () => void (deadline = noticedAt = Infinity) };
}

/**
 * When work that begins now must end, as far as it is known yet. Each piece has a grace period, so that a short run can
 * still be traced for a report, but together they have only two.
 */
function endOfGrace(now: number): number {
  if (now >= deadline || isInterrupted()) noticedAt = Math.min(noticedAt, now);
  if (noticedAt === Infinity) return Infinity;
  return Math.min(now, noticedAt + INTERRUPT_GRACE_MILLIS) + INTERRUPT_GRACE_MILLIS;
}

/** Returns a function for one piece of work to call often, and that throws StoppedError when its time is up. */
export function watchStop(): () => void {
  let end = Infinity;
  return () => {
    const now = realMillis();
    if (end === Infinity) end = endOfGrace(now);
    if (now > end) throw new StoppedError();
  };
}

/** Waits for the work of another thread. @throws StoppedError */
export async function awaitUntilStopped<T>(work: Promise<T>): Promise<T> {
  const throwIfStopped = watchStop();
  const stopped = Promise.withResolvers<never>();
  using _ = setInterval(() => void Promise.try(throwIfStopped).catch(stopped.reject), POLL_MILLIS);
  return await Promise.race([work, stopped.promise]);
}

/** Runs a computation that cannot poll, and that leaves nothing to clean up. @throws StoppedError */
export function untilStopped<T>(compute: () => T): T {
  const now = realMillis();
  const end = Math.min(endOfGrace(now), Math.max(now, deadline) + INTERRUPT_GRACE_MILLIS);
  if (end === Infinity) return compute();
  try {
    return runAsScript(compute, Math.max(1, end - now));
  } catch (error) {
    throw isTimeout(error) ? new StoppedError() : error;
  }
}
