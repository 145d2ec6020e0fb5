import { currentProcess } from './context.ts';

/** Name of the global function that instrumented code calls; see `instrument`. */
export const STEP_FUNCTION = '__capcheckStep';

/** Steps that one event may take. bcryptjs needs a fifth of this for a hash of cost 12. */
const MAX_STEPS = 20_000_000;
/** A tick, a promise job or a write takes far longer than a turn of a loop. */
export const JOB_STEPS = 50;

let remaining = MAX_STEPS;

/** Starts the count of a new event. */
export function resetSteps(): void {
  remaining = MAX_STEPS;
}

/** Makes all further steps of this event throw, so that no `catch` can keep a process running after its end. */
export function exhaustSteps(): void {
  remaining = 0;
}

/** Counts work of the running process, and aborts the run at the limit. Otherwise returns false. */
export function step(count: number): false {
  remaining -= count;
  if (remaining < 0)
    currentProcess()?.abort(
      `endless loop: one event took more than ${MAX_STEPS} steps. ` +
        'Time stands still during an event, so code that waits must use a timer',
    );
  return false;
}

/** Counts a write by its size. An endless writer must be stopped before memory runs out. */
export function stepForWrite(bytes: number): void {
  step(JOB_STEPS + (bytes >> 3));
}
