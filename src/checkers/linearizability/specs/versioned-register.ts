import { sameValue } from '../../../history/canonical.ts';
import { add, type Integer, isInteger } from '../../integer.ts';
import { checkVersionedRegister, unseenVersionOf } from '../fast/versioned-register.ts';
import { type Call, pairOf, type Shape, type Spec } from '../spec.ts';

interface Versioned {
  readonly version: Integer;
  readonly value: unknown;
  /** The version is higher than `version`, but no result has shown it yet. */
  readonly isOpen: boolean;
}

const versioned: Shape = {
  expected: 'a pair [version, value] with an integer from 0 as version',
  fits: (value) => Array.isArray(value) && value.length === 2 && isInteger(value[0]) && value[0] >= 0,
};

/**
 * A register whose store assigns increasing versions to writes: `write [null, value]` returns `[version, value]`, and
 * so does `read`, as in Jepsen's etcd tests. The initial state is `[0, null]`.
 */
export const versionedRegister: Spec<Versioned> = {
  name: 'versioned-register',
  operations: ['read', 'write'],
  omittable: ['read'],
  values: {
    fromAnyState: true,
    of({ f, argument, result, known }: Call): readonly unknown[] {
      if (!known) return f === 'write' && Array.isArray(argument) ? [unseenVersionOf(argument[1])] : [];
      const [version, value] = result as readonly [unknown, unknown];
      return f === 'write' ? [version] : [version, unseenVersionOf(value)];
    },
    without: () => undefined,
  },
  shapes: {
    read: { result: versioned },
    write: { argument: pairOf('a pair [null, value]'), result: versioned },
  },
  initialStates: {
    expected: versioned.expected,
    from: (given) => {
      if (!versioned.fits(given)) return undefined;
      const [version, value] = given as readonly [Integer, unknown];
      return { version, value, isOpen: false };
    },
  },
  initial: { version: 0, value: null, isOpen: false },
  fast: checkVersionedRegister,
  step(state: Versioned, { f, argument, result, known }: Call): readonly Versioned[] {
    if (f === 'read' && !known) return [state];
    const [, value] = (known ? result : argument) as readonly [unknown, unknown];
    if (!known) return [{ version: add(state.version, state.isOpen ? 1 : 0), value, isOpen: true }];
    const [version] = result as readonly [Integer, unknown];
    const isNewer = version > add(state.version, f === 'write' && state.isOpen ? 1 : 0);
    if (f === 'write') return isNewer ? [{ version, value, isOpen: false }] : [];
    const isSame = state.isOpen ? isNewer : version === state.version;
    return isSame && sameValue(value, state.value) ? [{ version, value, isOpen: false }] : [];
  },
};
