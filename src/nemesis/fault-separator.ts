// Separate from the names, so that the table of options does not load every fault.

/** Joins the names of a list into the name of its preset, which becomes part of file names. */
export const FAULT_SEPARATOR = '+';

/** Normalizes a fault list separated by commas, spaces or `+` into a name such as `partition+crash`. */
export function faultListName(list: string): string {
  return [...new Set(list.trim().split(/[\s,+]+/))].join(FAULT_SEPARATOR);
}
