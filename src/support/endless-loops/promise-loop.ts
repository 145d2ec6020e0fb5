import { StuckError } from './stuck-error.ts';

/** Far more than capcheck itself creates between two turns of the event loop. */
const MAX_PROMISES = 1_000_000;

/**
 * Call this when a model has left promises behind. Their jobs run after the simulation and cannot be cancelled, so a
 * loop over them would starve the thread. If that happens, it ends with an uncaught error that shows the loop.
 */
export function stopPromiseLoop(): void {
  let promises = 0;
  const stop = process.getBuiltinModule('node:v8').promiseHooks.onInit(() => {
    if (++promises !== MAX_PROMISES) return;
    throw new StuckError('endless loop: the model awaits promises, which a simulation never settles', new Error());
  });
  setImmediate(() => stop());
}
