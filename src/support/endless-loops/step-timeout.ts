// Interrupts endless loops that never yield to the simulation kernel, and so never hit its step limit. The playground
// bundles this file, so it must not import Node modules.
import type { Worker } from 'node:worker_threads';
import { entryFile, PROGRAMS } from '../package-files.ts';
import { maxStepMillis } from '../step-limit.ts';
import { StuckError } from './stuck-error.ts';

/** A model handles an event in microseconds, so this is generous even on a busy machine. */
const DEFAULT_SECONDS = 5;
/**
 * The timeout is extended once for every this many operations, because steps such as generating the workload take
 * longer in large runs.
 */
const OPERATIONS_PER_TIMEOUT = 10_000;
const MAX_TIMEOUT_MILLIS = 2 ** 32 - 1;

/** The time limit of a whole run or of its checks, as a multiple of the step timeout. */
export const TIMEOUTS_PER_RUN = 60;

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

/** Runs one step of a computation under a timeout. */
export interface StepTimeout {
  readonly millis: number;
  run<T>(step: () => T): T;
}

/**
 * Runs a deterministic computation with a timeout on each step. If a step times out, the computation runs again with a
 * stack sampler to locate the loop. If the process had merely been suspended, the second attempt simply succeeds.
 * Timeouts are disabled in a browser and under a debugger.
 *
 * @param operations the number of operations in the run
 * @param multiple a factor to apply to the usual timeout
 * @throws StuckError from `timeout.run`, with the model's stack in the message
 */
export function withStepTimeout<T>(operations: number, compute: (timeout: StepTimeout) => T, multiple = 1): T {
  if (typeof process === 'undefined' || process.getBuiltinModule('node:inspector').url() !== undefined)
    return compute(NO_STEP_TIMEOUT);
  const factor = multiple * Math.max(1, Math.ceil(operations / OPERATIONS_PER_TIMEOUT));
  const millis = factor * maxStepMillis(DEFAULT_SECONDS);
  try {
    return compute({ millis, run: (step) => runAsScript(step, millis) });
  } catch (error) {
    if (!isTimeout(error)) throw error;
  }
  return repeatWithSampler(millis, compute);
}

export const NO_STEP_TIMEOUT: StepTimeout = { millis: Infinity, run: (step) => step() };

function repeatWithSampler<T>(millis: number, compute: (timeout: StepTimeout) => T): T {
  const sampler = new StackSampler(millis / 4);
  function run<R>(step: () => R): R {
    sampler.beginStep();
    try {
      return runAsScript(step, millis);
    } catch (error) {
      if (!isTimeout(error)) throw error;
      const advice = 'Look for an endless loop. If the code is only slow, raise CAPCHECK_MAX_STEP_SECONDS.';
      const summary = `timeout: the model is stuck; it computed for ${millis / 1000} s without waiting. ${advice}`;
      throw new StuckError(summary, sampler.sample);
    }
  }
  try {
    return compute({ millis, run });
  } finally {
    sampler.stop();
  }
}

/** The scripts share a context, since a new one is costly. */
let context: object | undefined;

/** Runs `step` inside a `vm` script, which is Node's only way to put a timeout on synchronous code. */
export function runAsScript<T>(step: () => T, millis: number): T {
  const timeout = Math.min(Math.ceil(millis), MAX_TIMEOUT_MILLIS);
  const vm = process.getBuiltinModule('node:vm');
  context ??= vm.createContext();
  return vm.runInContext('step()', Object.assign(context, { step }), { timeout, displayErrors: false }) as T;
}

export function isTimeout(error: unknown): boolean {
  const { code, cause } = (error ?? {}) as NodeJS.ErrnoException;
  return code === 'ERR_SCRIPT_EXECUTION_TIMEOUT' || (cause !== undefined && isTimeout(cause));
}

/**
 * Captures this thread's stack during a long step. A busy thread can't sample itself, so a worker thread interrupts it.
 */
class StackSampler {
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
