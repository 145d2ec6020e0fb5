import { sameValue } from '../../../history/canonical.ts';
import { add, type Integer, isInteger } from '../../integer.ts';
import { checkVersionedRegister, unseenVersionOf } from '../fast/versioned-register.ts';
import { absentIn, type Call, pairOf, type SeparateValues, type Shape, type Spec } from '../spec.ts';

interface Versioned {
  readonly version: Integer;
  readonly value: unknown;
  /** The version is higher than `version`, but no result has shown it yet. */
  readonly isOpen: boolean;
}

type Pair = readonly [unknown, unknown];

const EMPTY: Versioned = { version: 0, value: null, isOpen: false };

/** A value with its version. */
export const versioned: Shape = {
  expected: 'a pair [version, value] whose version is a non-negative integer',
  fits: (value) => Array.isArray(value) && value.length === 2 && isInteger(value[0]) && value[0] >= 0,
};

const exchange = pairOf('a pair [null, [old, new]]');

const byVersion: SeparateValues = {
  fromAnyState: true,
  of({ f, argument, result, known }) {
    if (!known) return f === 'write' && Array.isArray(argument) ? [unseenVersionOf(argument[1])] : [];
    const [version, value] = result as Pair;
    return f === 'write' ? [version] : [version, unseenVersionOf(value)];
  },
  without: () => undefined,
};

/** A `cas` does not show which version it replaced, so histories with one are separated like those of a plain register. */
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

/**
 * A register whose store assigns increasing versions to updates, as in Jepsen's etcd tests. `write [null, value]` and
 * `read` return `[version, value]`; `cas [null, [old, new]]` returns `[version, [old, new]]`. The initial state is
 * `[0, null]`, which a read may also return as `[null, null]`.
 */
export const versionedRegister: Spec<Versioned> = {
  name: 'versioned-register',
  operations: ['read', 'write', 'cas'],
  conditions: {
    absent: absentIn(EMPTY),
    mismatch: {
      meaning: 'the key did not hold the expected value',
      operations: ['cas'],
      holds: ({ value }, argument) => value === null || !sameValue(value, ((argument as Pair)[1] as Pair)[0]),
    },
  },
  omittable: ['read'],
  valuesIn: (calls) => (calls.some(({ f }) => f === 'cas') ? byValue : byVersion),
  shapes: {
    read: { result: { ...versioned, fits: (value) => versioned.fits(value) || sameValue(value, [null, null]) } },
    write: { argument: pairOf('a pair [null, value]'), result: versioned },
    cas: {
      argument: { ...exchange, fits: (value) => exchange.fits(value) && exchange.fits((value as Pair)[1]) },
      result: versioned,
    },
  },
  initialStates: {
    expected: versioned.expected,
    from: (given) => {
      if (!versioned.fits(given)) return undefined;
      const [version, value] = given as readonly [Integer, unknown];
      return { version, value, isOpen: false };
    },
  },
  initial: EMPTY,
  fast: checkVersionedRegister,
  step(state: Versioned, call: Call): readonly Versioned[] {
    const { f, result, known } = call;
    if (f === 'read' && !known) return [state];
    if (f === 'cas' && !sameValue(state.value, exchangeOf(call)[0])) return [];
    const value = valueOf(call);
    const lowest = add(state.version, state.isOpen ? 1 : 0);
    if (!known) return [{ version: lowest, value, isOpen: true }];
    const version = (result as readonly [Integer | null, unknown])[0] ?? 0;
    if (f !== 'read') return version > lowest ? [{ version, value, isOpen: false }] : [];
    const isSame = state.isOpen ? version > state.version : version === state.version;
    return isSame && sameValue(value, state.value) ? [{ version, value, isOpen: false }] : [];
  },
};

/** The `[old, new]` of a `cas`. */
function exchangeOf({ argument }: Call): Pair {
  return (argument as Pair)[1] as Pair;
}

/** The value that a call wrote or read. */
function valueOf(call: Call): unknown {
  if (call.f === 'cas') return exchangeOf(call)[1];
  return ((call.known ? call.result : call.argument) as Pair | null)?.[1];
}
