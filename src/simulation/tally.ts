import { StuckError } from '../support/endless-loops/stuck-error.ts';

/** Counters that detect bugs in a model, such as a livelock or a forgotten `yield*`. */
export class Tally {
  /** Number of waits that were created but not yielded, to detect a forgotten `yield*`. */
  unstarted = 0;
  maxSteps: number = Infinity;
  /** The number of events and waits. Both are counted, since a loop may involve only one of them. */
  steps = 0;

  /**
   * Called when a model waits, sends or schedules something, so that the error's stack leads to the model's code.
   *
   * @throws StuckError beyond `maxSteps`
   */
  checkSteps(): void {
    if (this.steps <= this.maxSteps) return;
    throw new StuckError(
      `livelock: the run took more than ${this.maxSteps} steps. ` +
        'Look for an endless retry, or raise "maxSteps" in defineSystem().',
      new Error('sample'),
    );
  }
}
