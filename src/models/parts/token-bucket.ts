const SECOND_MICROS = 1_000_000;

/** Token bucket: a rate limit of `perSecond` with bursts up to `capacity`. Times in microseconds of one clock. */
export class TokenBucket {
  readonly #perSecond: number;
  readonly #capacity: number;
  #tokens: number;
  #filledAt: number;

  constructor(perSecond: number, capacity: number, now: number) {
    this.#perSecond = perSecond;
    this.#capacity = capacity;
    this.#tokens = capacity * SECOND_MICROS;
    this.#filledAt = now;
  }

  /** Takes a token and returns 0. If the bucket is empty, returns how long to wait for the next token. */
  take(now: number): number {
    const elapsed = Math.max(0, now - this.#filledAt);
    this.#filledAt = now;
    this.#tokens = Math.min(this.#capacity * SECOND_MICROS, this.#tokens + elapsed * this.#perSecond);
    if (this.#tokens < SECOND_MICROS) return Math.ceil((SECOND_MICROS - this.#tokens) / this.#perSecond);
    this.#tokens -= SECOND_MICROS;
    return 0;
  }
}
