import realProcess from 'node:process';

/** Node's own function that runs all ticks and promise jobs. Deprecated in the documentation only (DEP0134). */
const runTicks = Reflect.get(realProcess, '_tickCallback') as () => void;

/** Runs all pending ticks and promise jobs, and those that they start, in Node's order. */
export function drain(): void {
  runTicks();
}

/** @throws Error inside a promise job, where `drain` has no effect */
export function assertCanDrain(): void {
  let hasRun = false;
  queueMicrotask(() => (hasRun = true));
  drain();
  if (!hasRun) throw new Error('services cannot run inside a promise job: start the run from setImmediate');
}
