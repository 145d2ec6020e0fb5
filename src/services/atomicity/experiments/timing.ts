// Timing constants for experiments. Quiescence is detected, so they matter only while the service waits on a timer.

/** The shortest polling interval, for events that trigger no callback. */
export const STEP_MILLIS = 15;
/** An actor that stays silent this long while another is preempted is assumed to be blocked, as by a mutex. */
export const STALL_MILLIS = 250;
/** Long enough for a clock with one-second resolution to advance. */
export const TICK_MILLIS = 1_050;
/** How long the scheduler usually waits before deciding that an actor has ended rather than paused. */
export const PAUSE_MILLIS: number = 2 * TICK_MILLIS;
/** The default time that background work gets for a repair. */
export const REPAIR_MILLIS = 10_000;
/** Longer than the 30- and 60-second leases and intervals that most queues and cron jobs use. */
export const LEASE_MILLIS = 65_000;
/** The timeout for saving and restoring data. */
export const STORE_TIMEOUT_MILLIS = 120_000;
