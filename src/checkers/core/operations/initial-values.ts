import { canonicalText, isPlainObject } from '../../../history/canonical.ts';

/**
 * The values of keys before the first operation: an object of values by key, or a function of the key. A key that is
 * not a string is named by its JSON, as in `{ "3": 0, "[\"p\",1]": 0 }`. `undefined` and `null` mean no value.
 */
export type InitialValues = Readonly<Record<string, unknown>> | ((key: unknown) => unknown);

/** Converts user-supplied JSON. An object maps keys to values, and any other value applies to all keys. */
export function toInitialValues(given: unknown): InitialValues {
  return isPlainObject(given) ? given : () => given;
}

/** The name of a key in an object of {@link InitialValues}. */
export function nameOfKey(key: unknown): string {
  return typeof key === 'string' ? key : canonicalText(key);
}

/** Returns a key's initial value, or null if it has none. */
export function initialValueOf(initial: InitialValues | undefined, key: unknown): unknown {
  if (typeof initial !== 'object') return initial?.(key) ?? null;
  return Object.hasOwn(initial, nameOfKey(key)) ? (initial[nameOfKey(key)] ?? null) : null;
}
