// A model cannot predict generated ids, so it takes them from the real output. An operation with an unknown outcome has
// no output, so it uses placeholders. Each is replaced as soon as a later output reveals the real value.
import { canonicalText, isPlainObject, narrow, sameValue } from '../../../history/canonical.ts';
import { hashText } from '../../../simulation/hash.ts';
import { InvalidTestError } from '../../../support/module-error.ts';

/** The real value of each placeholder. */
export type Bindings = ReadonlyMap<string, unknown>;

const PREFIX = '<unknown ';
const WHOLE = Symbol('the placeholder of a whole output');

/** The output for a call with an unknown outcome. Each field is a fresh placeholder. */
export function unknownOutput(call: unknown, state: unknown): unknown {
  const used = canonicalText(state);
  let origin = hashText(canonicalText(call)) >>> 0;
  while (used.includes(` ${origin}>`)) origin++;
  return new Proxy({}, { get: (_, field) => `${PREFIX}${typeof field === 'string' ? field : 'output'} ${origin}>` });
}

function isPlaceholder(value: unknown): value is string {
  return typeof value === 'string' && value.startsWith(PREFIX);
}

/**
 * Yields each way to match an output to the model's expectation. Objects may have extra fields, and a `Set` matches a
 * list in any order.
 *
 * @throws InvalidTestError if the model expects something that no history can contain
 */
export function* matches(expected: unknown, actual: unknown, bindings: Bindings): Iterable<Bindings> {
  if (isPlaceholder(expected)) {
    if (actual === undefined) return;
    if (!bindings.has(expected)) yield new Map(bindings).set(expected, actual);
    else if (sameValue(bindings.get(expected), actual)) yield bindings;
  } else if (expected instanceof Set) {
    if (Array.isArray(actual) && actual.length === expected.size)
      yield* matchUnordered([...expected], actual, bindings);
  } else if (Array.isArray(expected)) {
    if (Array.isArray(actual) && actual.length === expected.length)
      yield* matchPairs(
        expected.map((item, i) => [item, actual[i]]),
        bindings,
      );
  } else if (isPlainObject(expected)) {
    if (isPlainObject(actual))
      yield* matchPairs(
        Object.entries(expected).map(([field, value]) => [value, actual[field]]),
        bindings,
      );
  } else if (typeof expected === 'object' && expected !== null && !(expected instanceof Date)) {
    const type = String(Reflect.get(expected, Symbol.toStringTag) ?? expected.constructor.name);
    throw new InvalidTestError(
      `linearizableModel(): cannot compare an expected output of type ${type}. Return plain objects, arrays or a Set, ` +
        'such as Object.fromEntries(map) or new Set(map.values()).',
    );
  } else if (asRecorded(expected) === asRecorded(actual)) yield bindings;
}

/** Histories store dates as strings, and small bigints as numbers. */
function asRecorded(value: unknown): unknown {
  if (value instanceof Date) return value.toJSON();
  return typeof value === 'bigint' ? narrow(value) : value;
}

function matchPairs(pairs: readonly (readonly [unknown, unknown])[], bindings: Bindings): readonly Bindings[] {
  return pairs.reduce<readonly Bindings[]>(
    (ways, [expected, actual]) => ways.flatMap((way) => [...matches(expected, actual, way)]),
    [bindings],
  );
}

/**
 * Matches two lists in any order. Every pairing is tried for the few items with placeholders, since each produces
 * different bindings. For the other items, it is enough that some pairing exists.
 */
function* matchUnordered(
  expected: readonly unknown[],
  actual: readonly unknown[],
  bindings: Bindings,
): Iterable<Bindings> {
  const open = expected.filter((item) => canonicalText(item).includes(PREFIX));
  const known = expected.filter((item) => !open.includes(item));
  const partners = known.map((item) =>
    actual.flatMap((other, i) => ([...matches(item, other, bindings)].length > 0 ? [i] : [])),
  );
  function* assign(next: number, taken: readonly number[], way: Bindings): Iterable<Bindings> {
    if (!canPair(partners, taken)) return;
    if (next === open.length) return yield way;
    for (const [i, other] of actual.entries())
      if (!taken.includes(i))
        for (const extended of matches(open[next], other, way)) yield* assign(next + 1, [...taken, i], extended);
  }
  yield* assign(0, [], bindings);
}

/** Whether every item can be matched with a distinct partner (Kuhn's algorithm). */
function canPair(partners: readonly (readonly number[])[], taken: readonly number[]): boolean {
  const owners = new Map<number, number>();
  const place = (item: number, visited: Set<number>): boolean =>
    partners[item]!.some((partner) => {
      if (visited.has(partner)) return false;
      visited.add(partner);
      const owner = owners.get(partner);
      if (owner !== undefined && !place(owner, visited)) return false;
      owners.set(partner, item);
      return true;
    });
  return partners.every((_, item) => place(item, new Set(taken)));
}

/** Rearranges the entries of a Map, a Set or an object. */
type Arrange = <T>(entries: T[]) => T[];

/**
 * Copies a state, replacing placeholders with real values, including in keys. Shared objects are copied only once.
 *
 * @throws Error for a class instance, since the copy would lose its class
 */
export function resolve(
  state: unknown,
  bindings: Bindings = new Map(),
  arrange: Arrange = (entries) => entries,
): unknown {
  const copies = new Map<object, unknown>();
  const inner = (value: unknown): unknown => {
    if (isPlaceholder(value)) return bindings.has(value) ? bindings.get(value) : value;
    if (typeof value !== 'object' || value === null || value instanceof Date) return value;
    if (!copies.has(value)) copies.set(value, copyOf(value));
    return copies.get(value);
  };
  const pairsOf = (entries: Iterable<readonly [unknown, unknown]>) =>
    arrange([...entries].map(([key, value]) => [inner(key), inner(value)] as const));
  const copyOf = (value: object): unknown => {
    if (Array.isArray(value)) return value.map(inner);
    if (value instanceof Set) return new Set(arrange([...value].map(inner)));
    if (value instanceof Map) return new Map(pairsOf(value));
    if (!isPlainObject(value))
      throw new Error(`the state has a ${value.constructor.name}; use plain data, maps, sets and dates`);
    return (Reflect.get(value, WHOLE) as unknown) ?? Object.fromEntries(pairsOf(Object.entries(value)));
  };
  return inner(state);
}
