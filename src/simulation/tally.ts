/** Counts that reveal a faulty program. */
export class Tally {
  /** Number of waits that were created but not yielded, to detect a forgotten `yield*`. */
  unstarted = 0;
  maxSteps: number = Infinity;
  #steps = 0;

  /** Counts an event or a wait. A loop may have either without the other. @throws RangeError beyond `maxSteps` */
  countStep(): void {
    if (++this.#steps <= this.maxSteps) return;
    throw new RangeError(
      `livelock: the run took more than ${this.maxSteps} steps. ` +
        'Look for an endless retry, or raise "maxSteps" in defineSystem()',
    );
  }
}
