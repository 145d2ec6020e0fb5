// Interrupts endless loops that never yield to the simulation kernel, and so never hit its step limit. The playground
// bundles this file, so it must not import Node modules.
import { maxStepMillis } from '../step-limit.ts';
import { StackSampler } from './stack-sampler.ts';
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
    return compute(NO_TIMEOUT);
  const factor = multiple * Math.max(1, Math.ceil(operations / OPERATIONS_PER_TIMEOUT));
  const millis = Math.min(factor * maxStepMillis(DEFAULT_SECONDS), MAX_TIMEOUT_MILLIS);
  try {
    return compute({ millis, run: (step) => runAsScript(step, millis) });
  } catch (error) {
    if (!isTimeout(error)) throw error;
  }
  return repeatWithSampler(millis, compute);
}

export const NO_TIMEOUT: StepTimeout = { millis: Infinity, run: (step) => step() };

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
function runAsScript<T>(step: () => T, timeout: number): T {
  const vm = process.getBuiltinModule('node:vm');
  context ??= vm.createContext();
  return vm.runInContext('step()', Object.assign(context, { step }), { timeout, displayErrors: false }) as T;
}

function isTimeout(error: unknown): boolean {
  const { code, cause } = (error ?? {}) as NodeJS.ErrnoException;
  return code === 'ERR_SCRIPT_EXECUTION_TIMEOUT' || (cause !== undefined && isTimeout(cause));
}
