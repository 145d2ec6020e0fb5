import { sameValue } from '../../../history/canonical.ts';
import { add, type Integer } from '../../integer.ts';
import { absentIn, type Spec } from '../spec.ts';
import { versioned } from './versioned-register.ts';

type Entry = readonly [version: Integer, value: unknown];

/**
 * One key of a store with optimistic concurrency control, as in the labs of MIT 6.5840. `get` returns
 * `[version, value]`. `put-if-version [version, value]` succeeds only if the key has that version, and increments it. A
 * key that does not exist is `[0, null]`.
 */
export const versionedKeyValue: Spec<Entry> = {
  name: 'versioned-key-value',
  operations: ['get', 'put-if-version'],
  conditions: {
    absent: absentIn([0, null]),
    mismatch: {
      meaning: 'the key did not have the expected version',
      operations: ['put-if-version'],
      holds: ([version], argument) => version !== (argument as Entry)[0],
    },
  },
  rejections: { ErrNoKey: 'absent', ErrVersion: 'mismatch' },
  readOnly: ['get'],
  returnsNothing: ['put-if-version'],
  shapes: {
    get: { result: versioned },
    'put-if-version': {
      argument: versioned,
      result: {
        expected: 'anything but false; record a put that found a different version as fail',
        fits: (value) => value !== false,
      },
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
    return state[0] === expected ? [[add(expected, 1), value]] : [];
  },
};
