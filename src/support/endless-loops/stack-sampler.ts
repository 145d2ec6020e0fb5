import type { Worker } from 'node:worker_threads';
import { entryFile, PROGRAMS } from '../package-files.ts';

/** The global function that the sampler's thread calls through the inspector. */
const HOOK = 'capcheckSampleStack';
/** The model's frames can be buried under many kernel or library frames. */
const MAX_FRAMES = 50;

export interface SamplerData {
  /** The thread to interrupt. */
  readonly threadId: number;
  readonly expression: string;
  /** One shared counter of the steps that have begun. */
  readonly steps: Int32Array;
  readonly afterMillis: number;
}

/**
 * Captures this thread's stack during a long step. A busy thread can't sample itself, so a worker thread interrupts it.
 */
export class StackSampler {
  /** An error whose stack is the sample of the current step. */
  sample: Error | undefined;
  readonly #steps = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  readonly #worker: Worker;

  /** @param afterMillis how long a step runs before it is sampled */
  constructor(afterMillis: number) {
    const threads = process.getBuiltinModule('node:worker_threads');
    const { threadId } = threads;
    const workerData: SamplerData = { threadId, expression: `${HOOK}()`, steps: this.#steps, afterMillis };
    Reflect.set(globalThis, HOOK, () => this.#takeSample());
    this.#worker = new threads.Worker(entryFile(PROGRAMS.samplerWorker), { workerData, execArgv: [] });
  }

  beginStep(): void {
    this.sample = undefined;
    Atomics.add(this.#steps, 0, 1);
  }

  stop(): void {
    Reflect.deleteProperty(globalThis, HOOK);
    void this.#worker.terminate();
  }

  #takeSample(): void {
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = MAX_FRAMES;
    this.sample = new Error('sample');
    Error.stackTraceLimit = stackTraceLimit;
  }
}
