// Under any command, a runner can block for a minute while a service boots. These reports tell the user why.
import { channel } from 'node:diagnostics_channel';

const steps = channel('capcheck:slow-step');

const FIRST_REPORT_MILLIS = 3_000;
/** The pause before a line that says something new, and before one that repeats the previous line. */
const CHANGE_MILLIS = 5_000;
const REPEAT_MILLIS = 15_000;

/**
 * Returns a function to call at any rate with the current step of a wait, such as `starting db`. It prints a line every
 * few seconds, so that a terminal is never silent for long, and a CI log stays short.
 *
 * @param print by default, the listeners of `onSlowStep` get the lines
 */
export function slowStepReporter(print = (line: string): void => steps.publish(line)): (step: string) => void {
  const startMillis = performance.now();
  let last = { step: '', millis: FIRST_REPORT_MILLIS - CHANGE_MILLIS };
  return (step) => {
    const millis = performance.now() - startMillis;
    if (millis - last.millis < (step === last.step ? REPEAT_MILLIS : CHANGE_MILLIS)) return;
    last = { step, millis };
    print(`${step} (${Math.round(millis / 1000)} s)`);
  };
}

/** The listener gets a line for each report in this thread. */
export function onSlowStep(listener: (line: string) => void): void {
  steps.subscribe((line) => listener(line as string));
}
