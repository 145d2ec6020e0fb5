// Kept apart from fault-names.ts, so that the CLI's option table can import it without loading every fault.

/**
 * The separator in the preset name for a list of faults, as in `partition+crash`. It must be safe to use in file names.
 */
export const FAULT_SEPARATOR = '+';

/** Normalizes a fault list separated by commas, spaces or `+` into a name such as `partition+crash`. */
export function faultListName(list: string): string {
  return [...new Set(list.trim().split(/[\s,+]+/))].join(FAULT_SEPARATOR);
}
