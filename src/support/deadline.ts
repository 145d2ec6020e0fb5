// Deadlines are `Date.now()` values, so that threads can share them. Runs block the event loop, so a timer would fire
// too late. Code that starts a run must check the clock instead.

/** Returns a deadline this many milliseconds from now. By default, it never passes. */
export function deadlineIn(millis: number = Infinity): number {
  return Date.now() + millis;
}

export function hasPassed(deadline: number = Infinity): boolean {
  return Date.now() >= deadline;
}

/** The time that a run has left after Ctrl-C, SIGTERM or the time limit. One that takes longer may never end. */
export const INTERRUPT_GRACE_MILLIS = 3_000;
