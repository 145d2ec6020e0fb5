import { sameValue } from '../../../history/canonical.ts';
import { stringifyJson } from '../../../history/json/exact-json.ts';
import { isPair } from '../../../history/text/values.ts';
import { isInteger } from '../../core/operations/integer.ts';
import type { Shape } from '../../core/operations/signatures.ts';
import { type Call, existence, type Spec } from '../spec.ts';

/** The version is 0 if the object does not exist, and null after a write of unknown outcome, until a read shows it. */
type Entry = readonly [version: unknown, value: unknown];

const ABSENT: Entry = [0, null];

/**
 * Two strings are rejected as likely mistakes: `*` is HTTP's wildcard, whose meaning depends on the header, and `"0"`
 * would count as a real version, unlike the number 0.
 */
const isVersion = (value: unknown): boolean =>
  (typeof value === 'string' && value !== '*' && value !== '0') || (isInteger(value) && value !== 0);

const stored: Shape = {
  expected: 'a pair [version, value] whose version is a string or an integer other than 0',
  fits: (value) => isPair(value) && isVersion(value[0]),
};

/**
 * One object in a store with opaque versions, such as ETags or generations, which are compared only for equality.
 *
 * `write [expected, value]` and `read` return `[version, value]`, and `delete expected` removes the object. An update
 * succeeds only if `expected` is null or is the object's current version. A missing object is `[0, null]`, which a read
 * may also return as `[null, null]` or `null`.
 *
 * Versions may repeat, as content hashes do. However, clients cannot guess a version, so `expected` never matches a
 * version that no call has returned. Without that rule, any write with an unknown outcome could hide a lost update.
 */
export const objectStoreSpec: Spec<Entry> = {
  name: 'object-store',
  operations: ['read', 'write', 'delete'],
  conditions: {
    ...existence<Entry>(([version]) => version === 0),
    mismatch: {
      meaning: 'the object did not have the expected version',
      appliesTo: (f, argument) => f !== 'read' && expectedBy(f, argument) !== null,
      holds: ([version], argument, _initial, f) => expectedBy(f, argument) !== version,
    },
  },
  takesNothing: ['read'],
  returnsNothing: ['delete'],
  changesNothing: ({ f, result, known }) => f === 'read' && (!known || isAbsent(result)),
  shapes: {
    read: {
      result: { expected: `${stored.expected}, or null`, fits: (value) => stored.fits(value) || isAbsent(value) },
    },
    write: {
      argument: {
        expected:
          '[expected, value]; expected is a version, the number 0 for an object that must not exist, or null for any',
        fits: (value) => isPair(value) && (value[0] === null || value[0] === 0 || isVersion(value[0])),
      },
      result: stored,
      repeats: (argument, result) => sameValue((argument as Entry)[1], (result as Entry)[1]),
    },
    delete: {
      argument: {
        expected: 'the expected version, or null for any',
        fits: (value) => value === null || isVersion(value),
      },
    },
  },
  initial: ABSENT,
  initialStates: { expected: stored.expected, from: (given) => (stored.fits(given) ? (given as Entry) : undefined) },
  describeState: (state) =>
    state[0] === null ? `${stringifyJson(state[1])} with a version that no call has returned` : stringifyJson(state),
  step(state: Entry, { f, argument, result, known }: Call): readonly Entry[] {
    const [version, value] = state;
    if (f === 'read') {
      if (!known) return [state];
      if (isAbsent(result)) return version === 0 ? [state] : [];
      const read = result as Entry;
      return (version ?? read[0]) === read[0] && sameValue(value, read[1]) ? [read] : [];
    }
    if ((expectedBy(f, argument) ?? version) !== version) return [];
    if (f === 'delete') return [ABSENT];
    if (!known) return [[null, (argument as Entry)[1]]];
    const written = result as Entry;
    // If a different value kept the same version, a conditional update couldn't detect the change.
    return written[0] === version && !sameValue(written[1], value) ? [] : [written];
  },
};

function isAbsent(result: unknown): boolean {
  return result === null || (isPair(result) && (result[0] ?? 0) === 0 && result[1] === null);
}

function expectedBy(f: string, argument: unknown): unknown {
  return f === 'delete' ? argument : (argument as Entry)[0];
}
