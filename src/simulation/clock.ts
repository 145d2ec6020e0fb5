const MILLION = 1_000_000;

/**
 * The reading of every clock at the start of a run. It is nonzero so that clock readings can't be confused with
 * simulation time.
 */
export const CLOCK_START_MICROS = 1_000_000_000;

/** The date at which runs of real code start: 1 January 2030, UTC, in microseconds since 1970. */
export const EPOCH_MICROS = 1_893_456_000_000_000;

/**
 * A node's clock, which faults can shift (offset), speed up or slow down (drift), or freeze. Times are integer
 * microseconds; `trueMicros` is the simulation's time, which programs cannot read.
 */
export class Clock {
  /** Whether a leap second is applied at once or spread over the day before. */
  leapSecond: 'step' | 'smear' = 'smear';
  #anchorTrueMicros = 0;
  #anchorShownMicros: number;
  #shiftedMicros = 0;
  #driftPpm = 0;
  #understatedPpm = 0;
  #freezes = 0;
  #frozenShownMicros = 0;

  constructor(epochMicros: number) {
    this.#anchorShownMicros = epochMicros;
  }

  /** The clock's reading at a true time. */
  read(trueMicros: number): number {
    return this.#freezes > 0 ? this.#frozenShownMicros : this.#running(trueMicros);
  }

  /** The monotonic clock's reading at a true time. The monotonic clock drifts, but never jumps or freezes. */
  readMonotonic(trueMicros: number): number {
    return this.#running(trueMicros) - this.#shiftedMicros;
  }

  #running(trueMicros: number): number {
    const elapsed = trueMicros - this.#anchorTrueMicros;
    return this.#anchorShownMicros + elapsed + Math.trunc((elapsed * this.#driftPpm) / MILLION);
  }

  /** How much true time passes while this clock advances by `micros`. Rounded up, so that no timer fires early. */
  trueDuration(micros: number): number {
    return this.#driftPpm === 0 ? micros : Math.ceil((micros * MILLION) / (MILLION + this.#driftPpm));
  }

  /**
   * Adds `ppm` to the clock's drift. Running timers keep their old rate.
   *
   * @throws RangeError when the clock would stop or run backwards.
   */
  changeDrift(trueMicros: number, ppm: number): void {
    if (this.#driftPpm + ppm <= -MILLION) throw new RangeError(`a clock cannot run at ${this.#driftPpm + ppm} ppm`);
    this.#anchorShownMicros = this.#running(trueMicros);
    this.#anchorTrueMicros = trueMicros;
    this.#driftPpm += ppm;
  }

  /** Compensates for the true time being set back by `micros`, so that the clock's reading does not change. */
  rebase(micros: number): void {
    this.#anchorTrueMicros -= micros;
  }

  /** Moves the reading forwards or backwards. */
  shift(micros: number): void {
    this.#anchorShownMicros += micros;
    this.#shiftedMicros += micros;
  }

  /** Makes the clock under-report its uncertainty by this many millionths, in addition to other faults. */
  changeUnderreporting(ppm: number): void {
    this.#understatedPpm += ppm;
  }

  /**
   * The uncertainty that the clock reports, given a true uncertainty of `micros`. A fault can make the reported value
   * too small.
   */
  reportedUncertainty(micros: number): number {
    if (this.#understatedPpm === 0) return micros;
    return Math.ceil((micros * (MILLION - Math.min(MILLION, this.#understatedPpm))) / MILLION);
  }

  /** Freezes the reading; timers continue. Each `beginFreeze` needs its own `endFreeze`. */
  beginFreeze(trueMicros: number): void {
    if (this.#freezes++ === 0) this.#frozenShownMicros = this.#running(trueMicros);
  }

  /** Ends one freeze. After the last one, the reading jumps to the current time. */
  endFreeze(): void {
    this.#freezes = Math.max(0, this.#freezes - 1);
  }
}
