import { currentProcess } from './context.ts';

/** Name of the global function that instrumented code calls; see `instrument`. */
export const STEP_FUNCTION = '__capcheckStep';

/** Steps that one event may take: some seconds of computation. bcryptjs needs 4 million for a hash of cost 12. */
const DEFAULT_MAX_STEPS = 1_000_000_000;
/** An event with more steps than this would noticeably block a real process. */
const LONG_STEPS = 100_000_000;
/** A tick, a promise job or a reading of the clock takes far longer than a turn of a loop. */
export const JOB_STEPS = 200;
/** A write, a file call or a timer takes longer still, and holds memory. */
export const CALL_STEPS = 2_000;

/** The steps until the next check, and the steps that the event has left after that. */
let remaining = 0;
let reserve = 0;
let reportProgress: (() => void) | undefined;

/** Sets a function that is called regularly while an event takes many steps. */
export function onLongComputation(listener: () => void): void {
  reportProgress = listener;
}

/** Starts the count of a new event. */
export function resetSteps(maxSteps: number = DEFAULT_MAX_STEPS): void {
  remaining = Math.min(maxSteps, LONG_STEPS);
  reserve = maxSteps - remaining;
}

/** Makes all further steps of this event throw, so that no `catch` can keep a process running after its end. */
export function exhaustSteps(): void {
  resetSteps(0);
}

/** Counts work of the running process, and aborts the run at the limit. Otherwise returns false. */
export function step(count: number): false {
  remaining -= count;
  if (remaining < 0) check();
  return false;
}

function check(): void {
  const process = currentProcess();
  if (process === undefined) return;
  const { entry, maxSteps = DEFAULT_MAX_STEPS } = process.options;
  if (reserve + remaining < 0)
    process.abort(
      `endless loop: one event took more than ${maxSteps} steps. ` +
        'Time stands still during an event, so code that waits must use a timer' +
        (entry === undefined ? '' : '. If the work is finite, raise the node\'s "maxSteps" option'),
    );
  resetSteps(reserve + remaining);
  process.machine.noteLimit('node-computation');
  reportProgress?.();
}

/** Counts a write by its size. An endless writer must be stopped before memory runs out. */
export function stepForWrite(bytes: number): void {
  step(CALL_STEPS + 4 * bytes);
}
