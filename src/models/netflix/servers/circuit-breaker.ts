/** Thresholds of a circuit breaker. */
export interface BreakerSettings {
  /** Length of the rolling window. */
  readonly windowMicros: number;
  /** The minimum number of calls in the window for the breaker to open. */
  readonly minCalls: number;
  /** The minimum percentage of failures in the window for the breaker to open. */
  readonly failurePercent: number;
  /** Time from a trip until the breaker admits a probe. */
  readonly sleepMicros: number;
}

interface Ended {
  readonly at: number;
  readonly isFailure: boolean;
}

/**
 * A circuit breaker modelled on Hystrix: it opens when too many calls in a rolling window have failed, and later admits
 * one probe, whose result closes or reopens it. Late responses to calls made before it opened are ignored while it is
 * open. Times are in microseconds of the caller's clock.
 */
export class CircuitBreaker {
  readonly #settings: BreakerSettings;
  /** Results in the rolling window, the oldest first. */
  #window: Ended[] = [];
  /** The time of the last trip; undefined while the breaker is closed. */
  #openedAt: number | undefined;
  protected probe: number | undefined;

  constructor(settings: BreakerSettings) {
    this.#settings = settings;
  }

  get isOpen(): boolean {
    return this.#openedAt !== undefined;
  }

  /** Whether a call may proceed. The caller must pass every admitted call's result to `end`, including timeouts. */
  admits(call: number, now: number): boolean {
    if (this.#openedAt === undefined) return true;
    return now - this.#openedAt >= this.#settings.sleepMicros && this.startProbe(call);
  }

  protected startProbe(call: number): boolean {
    if (this.probe !== undefined) return false;
    this.probe = call;
    return true;
  }

  end(call: number, isFailure: boolean, now: number): void {
    if (this.#openedAt === undefined) return this.#count({ at: now, isFailure });
    if (call !== this.probe) return;
    this.probe = undefined;
    this.#openedAt = isFailure ? now : undefined;
  }

  protected expireResults(until: number): void {
    while ((this.#window[0]?.at ?? Infinity) <= until) this.#window.shift();
  }

  #count(ended: Ended): void {
    const { windowMicros, minCalls, failurePercent } = this.#settings;
    this.#window.push(ended);
    this.expireResults(ended.at - windowMicros);
    const failures = this.#window.filter(({ isFailure }) => isFailure).length;
    if (this.#window.length < minCalls || failures * 100 < this.#window.length * failurePercent) return;
    this.#openedAt = ended.at;
    this.#window = [];
  }
}
