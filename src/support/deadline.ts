// A deadline is a time as from `Date.now()`, so that threads can share it. Runs block the event loop, so the signal of a
// timer would come too late: code that starts a run must read the clock.

/** The deadline that lies this many milliseconds ahead; by default, one that never passes. */
export function deadlineIn(millis: number = Infinity): number {
  return Date.now() + millis;
}

export function hasPassed(deadline: number = Infinity): boolean {
  return Date.now() >= deadline;
}
