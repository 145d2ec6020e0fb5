// Notices Ctrl-C even while the main thread is busy. A signal handler of Node waits for the event loop, but a script
// with `breakOnSigint` is interrupted at once. So a second thread does nothing but run such a script.

const ARRIVED = 0;
const SEEN = 1;
const READY = 2;
/** `npx` repeats the signal that the terminal has sent. After this time, a further one ends the process. */
const REPEAT_MILLIS = 200;
/** A main thread that has not looked by then is in a computation that it cannot leave. */
const PATIENCE_MILLIS = 5_000;

const WATCHER = `
const { parentPort, workerData: flags } = require('node:worker_threads');
function untilSignal(action) {
  globalThis.action = action;
  try { require('node:vm').runInThisContext('action()', { breakOnSigint: true }); } catch {}
}
const sleep = (millis) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, millis);
untilSignal(() => {
  untilSignal(() => {
    Atomics.store(flags, ${READY}, 1);
    Atomics.notify(flags, ${READY});
    sleep();
  });
  Atomics.store(flags, ${ARRIVED}, 1);
  parentPort.postMessage(null);
  untilSignal(() => sleep(${REPEAT_MILLIS}));
});
sleep(${PATIENCE_MILLIS});
if (Atomics.load(flags, ${SEEN}) === 0) process.kill(process.pid, 'SIGINT');
`;

export interface InterruptWatch {
  readonly hasArrived: () => boolean;
  /** Lets Ctrl-C end the process at once again. */
  end(): void;
}

/** @param onInterrupt called from the event loop */
export function watchInterrupt(onInterrupt: () => void): InterruptWatch {
  const flags = new Int32Array(new SharedArrayBuffer(3 * Int32Array.BYTES_PER_ELEMENT));
  const hasArrived = (): boolean => Atomics.load(flags, ARRIVED) === 1 && Atomics.store(flags, SEEN, 1) === 1;
  // The playground bundles this file, so it cannot import Node's modules.
  const { Worker } = process.getBuiltinModule('node:worker_threads');
  const worker = new Worker(WATCHER, { eval: true, workerData: flags, execArgv: [], env: {} });
  worker.on('message', () => hasArrived() && onInterrupt()).unref();
  // No thread can start in a deleted working directory. Ctrl-C then waits for the event loop, like any other signal.
  worker.on('error', () => {});
  Atomics.wait(flags, READY, 0, PATIENCE_MILLIS);
  return { hasArrived, end: () => void worker.terminate() };
}
