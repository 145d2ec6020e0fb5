/**
 * The JSON text of a value. A `bigint` becomes a number if that is exact, and a string otherwise.
 *
 * @throws Error for a `Response`, `Map` or `Set`, which JSON would turn into `{}`, and for `NaN` or an undefined element,
 *   which it would turn into `null`. Checkers would then blame the service for a value that it never sent.
 */
export function jsonOf(value: unknown): string {
  return JSON.stringify(value, rejectLossy);
}

function rejectLossy(this: unknown, _key: string, value: unknown): unknown {
  if (typeof value === 'bigint') return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
  if (typeof value === 'number' && !Number.isFinite(value)) throw new Error(`found ${value}`);
  if (value === undefined && Array.isArray(this)) throw new Error('found undefined in a list');
  const tag = Object.prototype.toString.call(value).slice('[object '.length, -1);
  if (typeof value !== 'object' || ['Object', 'Array', 'Null'].includes(tag)) return value;
  throw new Error(`found a ${tag}`);
}

/** JSON data of an undeclared type. Like the result of `JSON.parse`, it allows any use. */
export type Untyped = ReturnType<typeof JSON.parse>;
