/** Limits the wait for quiescence. The limit shrinks while a service stays busy, and recovers once it goes idle. */
export class Patience {
  readonly #minMillis: number;
  readonly #maxMillis: number;
  millis: number;

  constructor(minMillis: number, maxMillis: number) {
    this.#minMillis = minMillis;
    this.#maxMillis = this.millis = maxMillis;
  }

  /** Call this after each wait. */
  learn(hasRested: boolean): void {
    this.millis = hasRested
      ? Math.min(this.#maxMillis, this.millis * 2)
      : Math.max(this.#minMillis, Math.floor(this.millis / 4));
  }
}
