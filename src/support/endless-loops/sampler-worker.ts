// The thread of a StackSampler. The inspector can evaluate an expression in the middle of another thread's loop.
import { Session } from 'node:inspector';
import { setInterval } from 'node:timers/promises';
import { workerData } from 'node:worker_threads';
import type { SamplerData } from './step-timeout.ts';

const { threadId, expression, steps, afterMillis } = workerData as SamplerData;
const request = { id: 1, method: 'Runtime.evaluate', params: { expression } };

const session = new Session();
session.connectToMainThread();
const interrupt = threadId === 0 ? () => session.post(request.method, request.params) : attachToWorker();

let previousStep = Atomics.load(steps, 0);
let sampledStep: number | undefined;
for await (const _ of setInterval(afterMillis)) {
  const step = Atomics.load(steps, 0);
  // Sample each step only once, well before its timeout. V8 drops a timeout that fires while the inspector is
  // evaluating.
  if (step === previousStep && step !== sampledStep) {
    interrupt();
    sampledStep = step;
  }
  previousStep = step;
}

/** The inspector reaches a worker only through the main thread. Returns a function that sends the request. */
function attachToWorker(): () => void {
  let sessionId = '';
  session.on('NodeWorker.attachedToWorker', ({ params }) => {
    if (params.workerInfo.title.startsWith(`[worker ${threadId}]`)) ({ sessionId } = params);
  });
  session.post('NodeWorker.enable', { waitForDebuggerOnStart: false });
  return () => session.post('NodeWorker.sendMessageToWorker', { sessionId, message: JSON.stringify(request) });
}
