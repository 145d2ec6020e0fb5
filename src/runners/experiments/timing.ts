// All durations of the experiments. Waits also grow with the measured duration of each operation.

/** Time for calls and replies that are already on their way. */
export const IN_FLIGHT_MILLIS = 3;
/** Time for a service or a store to take its next step. A call that takes longer may be waiting for a lock. */
export const STEP_MILLIS = 15;
/** An actor that takes this much longer than usual is waiting for something, such as a mutex. */
export const STALL_MILLIS = 250;
/** Time for a clock with whole seconds to advance, and for PostgreSQL to detect a deadlock. */
export const TICK_MILLIS = 1_050;
/** The time for which the idle service is watched, and the longest pause within a job. */
export const IDLE_MILLIS: number = 2 * TICK_MILLIS;
/** The default time in which background work must repair an interrupted request. */
export const REPAIR_MILLIS = 10_000;
/** For saving and restoring data. */
export const STORE_TIMEOUT_MILLIS = 120_000;
