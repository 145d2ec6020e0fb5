import { noteAllocation } from '../support/heap.ts';
import { HistoryError } from './history-error.ts';
import { StringIds } from './string-ids.ts';

/** Maximum nesting depth of values. It bounds every recursion over a value. */
export const NESTING_LIMIT = 500;

/**
 * Serializes a value so that two values have the same text if and only if they are equal. The format is JSON with
 * sorted keys, so `1` and `"1"` differ. Integers beyond 2^53 are exact if they are `bigint`, and a small `bigint`
 * equals the same number.
 *
 * @throws HistoryError if a value is nested deeper than `NESTING_LIMIT`, or is not data (a function, a symbol, or a
 *   class instance without `toJSON`)
 */
export function canonicalText(value: unknown, depth = 0): string {
  noteAllocation();
  if (typeof value === 'string') return JSON.stringify(value);
  if (typeof value === 'number') return value === 0 ? '0' : String(value);
  if (typeof value === 'bigint' || typeof value === 'boolean') return String(value);
  if (value === null || value === undefined) return 'null';
  if (typeof value !== 'object')
    throw new HistoryError(`a ${typeof value} is not a valid value in a history`, { field: 'value' });
  if (depth >= NESTING_LIMIT)
    throw new HistoryError(`a value nests deeper than ${NESTING_LIMIT} levels`, { field: 'value' });
  if (isJsonList(value, depth)) return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map((item) => canonicalText(item, depth + 1)).join(',')}]`;
  if (!isPlainObject(value)) return textOfInstance(value, depth);
  let fields = '';
  for (const key of Object.keys(value).sort()) {
    const item = value[key];
    if (item !== undefined)
      fields += `${fields === '' ? '' : ','}${JSON.stringify(key)}:${canonicalText(item, depth + 1)}`;
  }
  return `{${fields}}`;
}

/** Whether a value is a list that has the same text in JSON, which is much faster. Maps and `bigint`s don't. */
function isJsonList(value: unknown, depth: number): boolean {
  if (!Array.isArray(value) || depth >= NESTING_LIMIT) return false;
  for (const item of value as readonly unknown[]) {
    const isScalar = typeof item === 'string' || item === null || Number.isFinite(item);
    if (!isScalar && !isJsonList(item, depth + 1)) return false;
  }
  return true;
}

/**
 * The canonical text of a class instance, which histories built in code may contain. Listing its fields would not be
 * enough, since its state may be private.
 */
function textOfInstance(value: object, depth: number): string {
  const type = Object.prototype.toString.call(value).slice('[object '.length, -1);
  const inner = (item: unknown): string => canonicalText(item, depth + 1);
  if (type === 'Map' || type === 'Set')
    return `#${type}{${[...(value as Iterable<unknown>)].map(inner).sort().join(',')}}`;
  if (ArrayBuffer.isView(value))
    return `#${type}[${new Uint8Array(value.buffer, value.byteOffset, value.byteLength).join(',')}]`;
  if ('toJSON' in value && typeof value.toJSON === 'function') return `#${type}(${inner(value.toJSON())})`;
  throw new HistoryError(
    `cannot compare an instance of ${value.constructor.name}; record plain data, or give the class a toJSON method`,
    { field: 'value' },
  );
}

/** Compares values in a total order: numbers by size, then everything else by canonical text. */
export function compareCanonically(a: unknown, b: unknown): number {
  if (typeof a === 'number' && typeof b === 'number') return a - b;
  if (typeof a === 'number') return -1;
  if (typeof b === 'number') return 1;
  const textA = canonicalText(a);
  const textB = canonicalText(b);
  if (textA === textB) return 0;
  return textA < textB ? -1 : 1;
}

/** V8 hashes longer strings faster than we can. */
const MAX_SHORT_STRING = 64;

/**
 * Numbers values from 0 in the order of their first appearance. Equal values get equal numbers, so that checkers can
 * compare integers.
 */
export class ValueTable {
  readonly values: unknown[] = [];
  /** The id + 1 of each small non-negative integer. */
  #integers = new Int32Array(1024);
  readonly #shortStrings = new StringIds(this.values);
  readonly #scalars: Map<unknown, number> = new Map();
  readonly #composites: Map<string, number> = new Map();

  /** @throws HistoryError for a value that is not data or nests too deep (see `canonicalText`) */
  idOf(value: unknown): number {
    noteAllocation();
    if (typeof value === 'string' && value.length <= MAX_SHORT_STRING) return this.#shortStrings.idOf(value);
    if (typeof value === 'object' && value !== null) return this.#idIn(this.#composites, canonicalText(value), value);
    const scalar = typeof value === 'bigint' ? narrow(value) : (value ?? null);
    if (typeof scalar === 'number' && Number.isInteger(scalar) && scalar >= 0 && this.#covers(scalar)) {
      const known = this.#integers[scalar]!;
      if (known > 0) return known - 1;
      // `+ 0` converts -0 to 0.
      return (this.#integers[scalar] = this.values.push(scalar + 0)) - 1;
    }
    return this.#idIn(this.#scalars, scalar, scalar);
  }

  /** Whether an integer fits into `#integers`, which grows to a few times the number of values. */
  #covers(integer: number): boolean {
    if (integer < this.#integers.length) return true;
    const length = this.#integers.length * 2;
    if (integer >= length || length > 4 * this.values.length) return false;
    const longer = new Int32Array(length);
    longer.set(this.#integers);
    for (const [known, id] of this.#scalars) {
      if (typeof known !== 'number' || !Number.isInteger(known) || known < this.#integers.length || known >= length)
        continue;
      longer[known] = id + 1;
      this.#scalars.delete(known);
    }
    this.#integers = longer;
    return true;
  }

  #idIn<Key>(ids: Map<Key, number>, key: Key, value: unknown): number {
    const known = ids.get(key);
    if (known !== undefined) return known;
    const id = this.values.length;
    ids.set(key, id);
    this.values.push(value);
    return id;
  }
}

/** Converts a `bigint` to a number if it is a safe integer. */
export function narrow(value: bigint): bigint | number {
  const number = Number(value);
  return Number.isSafeInteger(number) ? number : value;
}

/** Whether a value is an object from a literal or a parser, as opposed to a Map, a Date or a class instance. */
export function isPlainObject(value: unknown): value is Readonly<Record<string, unknown>> {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  // Also accept objects from another realm, which has a different `Object.prototype`.
  return prototype === Object.prototype || prototype === null || Object.getPrototypeOf(prototype) === null;
}

/** Sets an own property of any name. An assignment to `__proto__` would not create one. */
export function setOwn(target: Record<string, unknown>, key: string, value: unknown): void {
  if (key !== '__proto__') target[key] = value;
  else Object.defineProperty(target, key, { value, writable: true, enumerable: true, configurable: true });
}

/** Whether two values of a history are equal: scalars by identity, lists and maps by content. */
export function sameValue(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (typeof a !== 'object' || typeof b !== 'object') return canonicalScalar(a) === canonicalScalar(b);
  return isShallowCopy(a, b) || canonicalText(a) === canonicalText(b);
}

/** Whether two lists or two maps have identical members. This common case of equality needs no text. */
export function isShallowCopy(a: unknown, b: unknown): boolean {
  if (isPlainObject(a) && isPlainObject(b)) {
    for (const name in a) if (a[name] !== b[name]) return false;
    for (const name in b) if (!Object.hasOwn(a, name)) return false;
    return true;
  }
  if (!Array.isArray(a) || !Array.isArray(b) || a.length !== b.length) return false;
  for (let i = 0; i < a.length; i++) if (a[i] !== b[i]) return false;
  return true;
}

function canonicalScalar(value: unknown): unknown {
  return value ?? null;
}

/**
 * Returns a `Map` key that is identical for equal JSON values. Most primitives are their own key, and other values use
 * their canonical text.
 */
export function identityOf(value: unknown): unknown {
  noteAllocation();
  if (typeof value !== 'string') return typeof value === 'object' && value !== null ? canonicalText(value) : value;
  // Quote strings that look like JSON, so that the string `"[1]"` and the list `[1]` get different keys.
  const first = value.charAt(0);
  return first === '"' || first === '#' || first === '[' || first === '{' ? canonicalText(value) : value;
}
