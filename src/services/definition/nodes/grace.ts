const DEFAULT_GRACE_MILLIS = 5_000;

/**
 * The option `graceMillis` of a node, or its default.
 *
 * @param who the call that has the option, for the message
 * @throws RangeError if it is not a positive integer
 */
export function graceOf(who: string, graceMillis: number = DEFAULT_GRACE_MILLIS): number {
  if (Number.isSafeInteger(graceMillis) && graceMillis > 0) return graceMillis;
  throw new RangeError(`${who}: graceMillis must be a positive integer, not ${graceMillis}`);
}
