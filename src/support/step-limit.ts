import { ModuleError } from './errors.ts';

const DEFAULT_SECONDS = 300;
const MAX_SECONDS = 1_000_000;

/**
 * How long simulated code may compute without yielding, in real time. This is the last defence against endless loops
 * that the step counters miss. It depends on the machine's speed, so exceeding it must produce an error, never a
 * verdict.
 * @throws ModuleError if CAPCHECK_MAX_STEP_SECONDS is invalid
 */
export function maxStepMillis(defaultSeconds: number = DEFAULT_SECONDS): number {
  const text = process.env['CAPCHECK_MAX_STEP_SECONDS'];
  const seconds = text ? Number(text) : defaultSeconds;
  if (seconds > 0 && seconds <= MAX_SECONDS) return Math.ceil(seconds * 1000);
  throw new ModuleError(`CAPCHECK_MAX_STEP_SECONDS must be a positive number up to ${MAX_SECONDS}, not "${text}".`);
}
