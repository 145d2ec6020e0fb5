// Histories record nanoseconds; the simulation and the limits of claims use microseconds.
export const NANOS_PER_MICRO = 1_000;
export const NANOS_PER_MILLI = 1_000_000;
export const MICROS_PER_MILLI = 1_000;
export const MICROS_PER_SECOND = 1_000_000;

/** A timer of more than 2^31 milliseconds would fire immediately. */
export const MAX_DURATION_MILLIS: number = 500 * 3_600_000;
