import { sameValue } from '../../../history/canonical.ts';
import { add, type Integer, isInteger } from '../../core/operations/integer.ts';
import { existence, type Spec } from '../spec.ts';
import { versioned } from './versioned-register.ts';

type Entry = readonly [version: Integer, value: unknown];

/**
 * One key of a store with optimistic concurrency control, as in the labs of MIT 6.5840. `get` returns
 * `[version, value]`. `put-if-version [version, value]` succeeds only if the key has that version, and increments it. It
 * may return the new version, alone or with the value. A key that does not exist is `[0, null]`.
 */
export const versionedKeyValue: Spec<Entry> = {
  name: 'versioned-key-value',
  operations: ['get', 'put-if-version'],
  conditions: {
    ...existence<Entry>(([version]) => version === 0),
    mismatch: {
      meaning: 'the key did not have the expected version',
      appliesTo: (f) => f === 'put-if-version',
      holds: ([version], argument) => version !== (argument as Entry)[0],
    },
  },
  rejections: { ErrNoKey: 'absent', ErrVersion: 'mismatch' },
  readOnly: ['get'],
  takesNothing: ['get'],
  shapes: {
    get: { result: versioned },
    'put-if-version': {
      argument: versioned,
      result: {
        expected:
          'null, true, the new version or [version, value]; record a put that found a different version as fail',
        fits: (value) => value === null || value === true || isInteger(value) || versioned.fits(value),
      },
      repeats: (argument, result) => !Array.isArray(result) || sameValue(result[1], (argument as Entry)[1]),
    },
  },
  initial: [0, null],
  initialStates: {
    expected: versioned.expected,
    from: (given) => (versioned.fits(given) ? (given as Entry) : undefined),
  },
  step(state, { f, argument, result }) {
    if (f === 'get') return sameValue(state, result) ? [state] : [];
    const [expected, value] = argument as Entry;
    const next = add(expected, 1);
    // A completion that just echoes the invocation's value does not report the new version.
    const returned: unknown = Array.isArray(result) && !sameValue(result, argument) ? result[0] : result;
    return state[0] === expected && (!isInteger(returned) || returned === next) ? [[next, value]] : [];
  },
};
