import { sameValue } from '../../../history/canonical.ts';
import { stringifyJson } from '../../../history/json/exact-json.ts';
import { isPair } from '../../../history/text/values.ts';
import { add, type Integer, isInteger } from '../../core/operations/integer.ts';
import type { Shape } from '../../core/operations/signatures.ts';
import { checkVersionedRegister, unseenVersionOf, type Versioned } from '../fast/versioned-register.ts';
import { type Call, existence, type SeparateValues, type Spec } from '../spec.ts';

type Pair = readonly [unknown, unknown];
type Request = Pick<Call, 'f' | 'argument'>;

const EMPTY: Versioned = { version: 0, value: null, floor: 0 };

const isVersion = (value: unknown): value is Integer => isInteger(value) && value >= 0;
const isCondition = (value: unknown): boolean => value === null || isVersion(value);

/** A value with its version. */
export const versioned: Shape = {
  expected: 'a pair [version, value] whose version is a non-negative integer (for ETags, use the object-store spec)',
  fits: (value) => isPair(value) && isVersion(value[0]),
};

const CONDITION = 'the expected version is an integer, 0 for a key that must not exist, or null for any';

const byVersion: SeparateValues = {
  fromAnyState: true,
  of({ f, argument, result, known }) {
    if (!known) return f === 'write' && Array.isArray(argument) ? [unseenVersionOf(argument[1])] : [];
    const [version, value] = result as Pair;
    return f === 'write' ? [version] : [version, unseenVersionOf(value)];
  },
  without: () => undefined,
};

/**
 * A `cas` doesn't reveal which version it replaced, so histories with a `cas` are minimised by value, like a plain
 * register's.
 */
const byValue: SeparateValues = {
  fromAnyState: true,
  of(call) {
    if (call.f === 'cas') return exchangeOf(call);
    return call.known || call.f === 'write' ? [valueOf(call)] : [];
  },
  without(call, value) {
    const written = valueOf(call);
    if (call.f !== 'cas' || sameValue(written, value)) return undefined;
    const result = call.known ? [(call.result as Pair)[0], written] : undefined;
    return { ...call, f: 'write', argument: [null, written], result };
  },
};

const repeatsValue = (argument: unknown, result: unknown): boolean =>
  sameValue((argument as Pair)[1], (result as Pair)[1]);

/**
 * A register whose store assigns increasing versions to updates, possibly with gaps, such as etcd's `mod_revision`.
 * `write [expected, value]` and `read` return `[version, value]`; `cas [expected, [old, new]]` returns
 * `[version, [old, new]]`; `delete expected` removes the key. An update succeeds only if the key has the expected
 * version, unless that is null. A key that does not exist is `[0, null]`, which a read may also return as `[null, null]`.
 */
export const versionedRegisterSpec: Spec<Versioned> = {
  name: 'versioned-register',
  operations: ['read', 'write', 'cas', 'delete'],
  conditions: {
    ...existence<Versioned>(({ version }) => version === 0),
    mismatch: {
      meaning: 'the key did not have the expected version or value',
      appliesTo: (f, argument) => f === 'cas' || expectedBy({ f, argument }) !== null,
      holds: (state, argument, _initial, f) => mayBeRefused(state, { f, argument }),
    },
  },
  omittable: ['read'],
  takesNothing: ['read'],
  returnsNothing: ['delete'],
  valuesIn(calls) {
    // Values can't be removed independently if there are conditional updates, which depend on another value's version,
    // or deletes, which all produce the same version.
    if (calls.some((call) => call.f === 'delete' || expectedBy(call) !== null)) return undefined;
    return calls.some(({ f }) => f === 'cas') ? byValue : byVersion;
  },
  shapes: {
    read: { result: { ...versioned, fits: (value) => versioned.fits(value) || sameValue(value, [null, null]) } },
    write: {
      argument: {
        expected: `[expected, value]; ${CONDITION}`,
        fits: (value) => isPair(value) && isCondition(value[0]),
      },
      result: versioned,
      repeats: repeatsValue,
    },
    cas: {
      argument: {
        expected: `[expected, [old, new]]; ${CONDITION}`,
        fits: (value) => isPair(value) && isCondition(value[0]) && isPair(value[1]),
      },
      result: versioned,
      repeats: (argument, result) =>
        repeatsValue(argument, result) || sameValue(exchangeOf({ argument })[1], (result as Pair)[1]),
    },
    delete: { argument: { expected: 'the expected version, or null for any', fits: isCondition } },
  },
  initialStates: {
    expected: versioned.expected,
    from: (given) => (versioned.fits(given) ? at(...(given as readonly [Integer, unknown])) : undefined),
  },
  initial: EMPTY,
  describeState: ({ version, value, floor }) =>
    version === null ? `${stringifyJson(value)} with a version above ${floor}` : stringifyJson([version, value]),
  quantities: {
    version: {
      of: ({ floor }) => floor,
      change: () => [0, Infinity],
      // A key that does not exist has version 0, which says nothing about the versions that it had.
      shown: ({ f, result }) => (f === 'delete' || (result as Pair)[0] === 0 ? undefined : (result as Pair)[0]),
    },
  },
  fast: checkVersionedRegister,
  step(before: Versioned, call: Call): readonly Versioned[] {
    const { f, result, known } = call;
    const returned = known && f !== 'delete' ? ((result as readonly [Integer | null, unknown])[0] ?? 0) : null;
    const state = withVersion(before, f === 'read' ? returned : expectedBy(call));
    if (state === undefined) return [];
    if (f === 'read') return !known || sameValue(valueOf(call), state.value) ? [state] : [];
    if (f === 'cas' && !sameValue(state.value, exchangeOf(call)[0])) return [];
    const floor = add(state.floor, state.version === null ? 1 : 0);
    if (f === 'delete') return [{ ...EMPTY, floor }];
    if (returned === null) return [{ version: null, value: valueOf(call), floor }];
    return returned > floor ? [at(returned, valueOf(call))] : [];
  },
};

function at(version: Integer, value: unknown): Versioned {
  return { version, value, floor: version };
}

/** Pins the state to this version, if that is possible. Null matches any version. */
function withVersion(state: Versioned, version: Integer | null): Versioned | undefined {
  if (version === null || version === state.version) return state;
  return state.version === null && version > state.floor ? at(version, state.value) : undefined;
}

function mayBeRefused({ version, value }: Versioned, request: Request): boolean {
  const expected = expectedBy(request);
  if (expected !== null && expected !== version) return true;
  // etcd fails every comparison with an absent key's value, even a comparison with null.
  return request.f === 'cas' && (value === null || !sameValue(value, exchangeOf(request)[0]));
}

/** The version that an update requires; null if there is none. */
function expectedBy({ f, argument }: Request): Integer | null {
  if (f === 'read') return null;
  return (f === 'delete' ? argument : (argument as Pair)[0]) as Integer | null;
}

/** The `[old, new]` of a `cas`. */
function exchangeOf({ argument }: Pick<Call, 'argument'>): Pair {
  return (argument as Pair)[1] as Pair;
}

/** The value that a call wrote or read. */
function valueOf(call: Call): unknown {
  if (call.f === 'cas') return exchangeOf(call)[1];
  return ((call.known ? call.result : call.argument) as Pair | null)?.[1];
}
