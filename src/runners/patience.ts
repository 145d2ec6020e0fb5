/** Bounds the wait for quiescence. The bound shrinks while a service never rests, and recovers once it does. */
export class Patience {
  readonly #minMillis: number;
  readonly #maxMillis: number;
  millis: number;

  constructor(minMillis: number, maxMillis: number) {
    this.#minMillis = minMillis;
    this.#maxMillis = this.millis = maxMillis;
  }

  /** Call it after each wait. */
  learn(hasRested: boolean): void {
    this.millis = hasRested
      ? Math.min(this.#maxMillis, this.millis * 2)
      : Math.max(this.#minMillis, Math.floor(this.millis / 4));
  }
}
