import { ModuleError } from './module-error.ts';

const DEFAULT_SECONDS = 300;
const MAX_SECONDS = 1_000_000;

/**
 * The real time for which simulated code may compute without waiting. This is the last resort against an endless loop
 * that no count reveals. It depends on the machine, so reaching it must be an error, and never a verdict.
 *
 * @throws ModuleError if the variable is invalid
 */
export function maxStepMillis(defaultSeconds: number = DEFAULT_SECONDS): number {
  const text = process.env['CAPCHECK_MAX_STEP_SECONDS'];
  const seconds = text ? Number(text) : defaultSeconds;
  if (seconds > 0 && seconds <= MAX_SECONDS) return Math.ceil(seconds * 1000);
  throw new ModuleError(`CAPCHECK_MAX_STEP_SECONDS must be a positive number up to ${MAX_SECONDS}, not "${text}".`);
}
