import { isPlainObject } from './canonical.ts';

/** The fields of an error object that may identify it, such as Maelstrom's `{ code: 20, text: '…' }`. */
const NAMING_FIELDS: readonly string[] = ['code', 'name', 'type', 'error', 'message', 'text'];

/**
 * The names by which the `error` of a completion can be selected, normalized by {@link errorName}: a number; a text up to
 * its first colon; the first item of a list, as in Jepsen's `[:key-does-not-exist "…"]`; the naming fields of an object.
 */
export function errorNames(error: unknown): readonly string[] {
  if (typeof error === 'number' || typeof error === 'bigint') return [String(error)];
  // Jepsen's history.txt prints the texts of a list without quotes, so that the list can't always be parsed.
  if (typeof error === 'string') return [errorName(/^\[?:([^\s\]]+)/.exec(error)?.[1] ?? error)];
  if (Array.isArray(error)) return errorNames(error[0]);
  return isPlainObject(error) ? NAMING_FIELDS.flatMap((field) => errorNames(error[field])) : [];
}

/** Drops details after a colon, case and word separators: `KeyNotFound` and `key not found: k1` are the same name. */
export function errorName(text: string): string {
  return text
    .replace(/(?<=.):\s.*/s, '')
    .replace(/(?<=.)[\s_-]+/g, '')
    .toLowerCase();
}
