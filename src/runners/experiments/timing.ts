// The durations of the experiments. Quiescence is observed, so these matter only while the service waits on a timer.

/** The shortest wait for something that no callback announces. */
export const STEP_MILLIS = 15;
/** An actor that is silent for this long while another one is preempted is waiting for it, as on a mutex. */
export const STALL_MILLIS = 250;
/** Time for a clock with whole seconds to advance. */
export const TICK_MILLIS = 1_050;
/** The time for which the scheduler usually waits to tell a pause from the end of an actor. */
export const PAUSE_MILLIS: number = 2 * TICK_MILLIS;
/** The default time that background work gets for a repair. */
export const REPAIR_MILLIS = 10_000;
/** Outlasts the leases and the periods of 30 and 60 seconds that most queues and cron jobs have. */
export const LEASE_MILLIS = 65_000;
/** For saving and restoring data. */
export const STORE_TIMEOUT_MILLIS = 120_000;
