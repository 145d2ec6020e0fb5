// Progress messages for slow steps. Any command can block for a minute while a service boots, and the user should see
// why.

/** Undefined in a browser. */
const steps =
  typeof process === 'undefined'
    ? undefined
    : process.getBuiltinModule('node:diagnostics_channel').channel('capcheck:slow-step');

const FIRST_REPORT_MILLIS = 3_000;
/** The minimum time between messages: shorter if the step has changed, longer if it is the same. */
const CHANGE_MILLIS = 5_000;
const REPEAT_MILLIS = 15_000;

/**
 * Returns a throttled function that reports the current step, such as `starting db`. Call it as often as you like. It
 * prints only every few seconds, so the terminal shows progress without flooding a CI log.
 * @param print defaults to notifying the `onSlowStep` listeners
 */
export function slowStepReporter(print: (line: string) => void = reportSlowStep): (step: string) => void {
  const startMillis = performance.now();
  let last = { step: '', millis: FIRST_REPORT_MILLIS - CHANGE_MILLIS };
  return (step) => {
    const millis = performance.now() - startMillis;
    if (millis - last.millis < (step === last.step ? REPEAT_MILLIS : CHANGE_MILLIS)) return;
    last = { step, millis };
    print(`${step} (${Math.round(millis / 1000)} s)`);
  };
}

/** Tells the `onSlowStep` listeners at once. */
export function reportSlowStep(line: string): void {
  steps?.publish(line);
}

/** The listener gets a line for each report in this thread. */
export function onSlowStep(listener: (line: string) => void): void {
  steps?.subscribe((line) => listener(line as string));
}
