// The built-in mapping of Porcupine's records.
import { isPlainObject } from '../canonical.ts';
import type { Fields } from '../text/values.ts';

/** Fields of Porcupine's struct `Operation`, as Go writes it. */
export const PORCUPINE_FIELDS: ReadonlyMap<string, string> = new Map([
  ['ClientId', 'process'],
  ['Input.op', 'f'],
  ['Input.Op', 'f'],
  ['Input.key', 'key'],
  ['Input.Key', 'key'],
  ['Input.value', 'value'],
  ['Input.Value', 'value'],
  ['Call', 'call'],
  ['Return', 'return'],
  ['Output', 'result'],
]);

const VERSIONED_OPERATIONS: ReadonlyMap<string, string> = new Map([
  ...['0', 'get', 'read'].map((name) => [name, 'get'] as const),
  ...['1', 'put', 'write'].map((name) => [name, 'put-if-version'] as const),
]);

const NO_ERROR: readonly unknown[] = [undefined, null, '', 'OK'];
const DEFINITE_ERRORS: readonly unknown[] = ['ErrVersion', 'ErrNoKey'];

/**
 * Interprets the `Version` and `Err` fields of MIT 6.5840's key-value models. A record whose input has a version
 * becomes a `versioned-key-value` operation. Its put is renamed to `put-if-version`, so that no spec can mistake it for
 * an unconditional put. Errors other than `ErrVersion` and `ErrNoKey`, such as `ErrMaybe`, mean that the outcome is
 * unknown.
 * @param record a Porcupine operation whose fields are already renamed
 */
export function interpretKeyValue(record: Fields): Fields {
  const { Input: input, result: output, f } = record;
  const expected = fieldOf(input, 'Version');
  const error = fieldOf(output, 'Err');
  const value = fieldOf(output, 'Value') ?? null;
  const name = VERSIONED_OPERATIONS.get(String(f).toLowerCase());
  const failure = NO_ERROR.includes(error) ? {} : { error, type: DEFINITE_ERRORS.includes(error) ? 'fail' : 'info' };
  if (expected === undefined || name === undefined) {
    const isValueAndError = error !== undefined && Object.keys(Object(output) as object).length === 2;
    return isValueAndError && value !== null ? { ...record, ...failure, result: value } : { ...record, ...failure };
  }
  const call = { ...record, f: name, Input: Object.keys(input as Fields).length === 1 ? null : input };
  if (name !== 'get') return { ...call, ...failure, value: [expected, record['value']], result: null };
  const get = { ...call, value: null };
  if (error === 'ErrNoKey') return { ...get, result: [0, null] };
  if (!NO_ERROR.includes(error) || !isPlainObject(output)) return { ...get, ...failure, type: 'info', result: null };
  const version = fieldOf(output, 'Version');
  // Go strings can't be null, so a missing key is reported as an empty string at version 0.
  return { ...get, result: [version, version === 0 && value === '' ? null : value] };
}

/** Looks up a struct field by its Go name, or by its lower-case JSON tag. */
function fieldOf(struct: unknown, name: string): unknown {
  return isPlainObject(struct) ? (struct[name] ?? struct[name.toLowerCase()]) : undefined;
}
