import { maxStepMillis } from '../../support/step-limit.ts';

/** Only scripts can have a timeout. They share a context, since a new one is costly. */
let context: object | undefined;

/**
 * Ends an endless loop without waits, which no count of steps reveals. Does nothing in a browser or under a debugger.
 *
 * @param factor the multiple of `maxStepMillis` that the run may take
 */
export function withTimeLimit(run: () => void, factor: number): void {
  if (typeof process === 'undefined' || process.getBuiltinModule('node:inspector').url() !== undefined) return run();
  const timeout = Math.ceil(factor * maxStepMillis());
  if (timeout >= 2 ** 32) return run();
  const vm = process.getBuiltinModule('node:vm');
  context ??= vm.createContext();
  try {
    vm.runInContext('run()', Object.assign(context, { run }), { timeout, displayErrors: false });
  } catch (error) {
    if ((error as NodeJS.ErrnoException | undefined)?.code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error;
    throw new RangeError(
      `timeout: the run took more than ${timeout / 1000} s. Look for a loop that never waits, or raise CAPCHECK_MAX_STEP_SECONDS`,
      { cause: error },
    );
  }
}
