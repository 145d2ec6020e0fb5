import { canonicalText, sameValue } from '../../../history/canonical.ts';
import { add, type Integer, isInteger } from '../../core/operations/integer.ts';
import { TextPieces } from '../fast/append-chains.ts';
import { checkKeyValue } from '../fast/key-value.ts';
import { type Call, exceptFor, existence, type SeparateValues, type Spec } from '../spec.ts';
import { versioned } from './versioned-register.ts';

/**
 * One key of a key-value store: `get` returns its value (`null` without one), `put` replaces it, `append` adds to a string or
 * to a list, `delete` removes it.
 */
export const keyValueSpec: Spec = {
  name: 'key-value',
  operations: ['get', 'put', 'append', 'delete'],
  conditions: existence((value) => value === null, true),
  readOnly: ['get'],
  overwriting: ['put', 'delete'],
  takesNothing: ['get', 'delete'],
  returnsNothing: ['put', 'append', 'delete'],
  minCallsToFail: exceptFor('put', 'append', 'delete'),
  initial: null,
  fast: checkKeyValue,
  valuesIn: separateTexts,
  monotone: {
    leadsTo: (state: unknown, { result }: Call) => isBeginning(state, result),
    resets: ({ f, argument }: Call, { result }: Call) =>
      f === 'delete' || (f === 'put' && isBeginning(argument, result)),
  },
  step(state: unknown, { f, argument, result }: Call): readonly unknown[] {
    if (f === 'put') return [argument];
    if (f === 'append') return [append(state, argument)];
    if (f === 'delete') return [null];
    return sameValue(state, result) ? [state] : [];
  },
};

function append(state: unknown, added: unknown): unknown {
  if (typeof state === 'string') return state + (typeof added === 'string' ? added : canonicalText(added));
  if (Array.isArray(state)) return [...(state as readonly unknown[]), added];
  return typeof added === 'string' ? added : [added];
}

function isBeginning(state: unknown, read: unknown): boolean {
  if (typeof state === 'string') return typeof read === 'string' && read.startsWith(state);
  // Appending to a state that is neither a string nor a list starts a new value, so any read may follow.
  if (!Array.isArray(state)) return true;
  return Array.isArray(read) && state.length <= read.length && state.every((item, i) => sameValue(item, read[i]));
}

/** The value of a deleted key. When minimisation removes this value, every `delete` is removed with it. */
const NOTHING = null;

/**
 * Defines how minimisation removes individual strings from a history. This works only if each string that was read
 * splits into written strings in exactly one way.
 *
 * - Removing an appended string also cuts it out of every read.
 * - Removing a `put` string also removes the reads that start with it, so later appends go unread until the next `put`
 *   or `delete`.
 * - Removing `NOTHING` removes the deletes, and the reads of strings that may have been appended after a delete.
 */
function separateTexts(calls: readonly Call[], initial: unknown): SeparateValues | undefined {
  if (initial !== null && typeof initial !== 'string') return undefined;
  const puts = new Set<string>();
  const appends = new Set<string>();
  let hasDeletes = false;
  for (const { f, argument } of calls) {
    if (f === 'get') continue;
    hasDeletes ||= f === 'delete';
    if (f === 'delete') continue;
    if (typeof argument !== 'string') return undefined;
    (f === 'put' ? puts : appends).add(argument);
  }
  // With deletes and an empty initial string, a read whose pieces were all removed could mean either an empty or a
  // missing value.
  if (hasDeletes && initial === '') return undefined;
  const hasInitial = initial !== null && initial !== '';
  if (hasInitial && (puts.has(initial) || appends.has(initial))) return undefined;
  const pieces = TextPieces.of([...(hasInitial ? [initial] : []), ...new Set([...puts, ...appends])]);
  if (pieces === undefined) return undefined;
  // Every piece after the first must come from an append. Any other string is impossible, so it is not split and stays
  // unchanged.
  const piecesOf = (text: unknown): readonly string[] => {
    const found = typeof text === 'string' ? (pieces.split(text) ?? []) : [];
    return found.some((piece, i) => i > 0 && !appends.has(piece)) ? [] : found;
  };
  const mayFollowDelete = (result: unknown): boolean =>
    hasDeletes && (result === null || appends.has(piecesOf(result)[0] ?? ''));
  return {
    fromAnyState: false,
    of({ f, argument, result, known }) {
      if (f === 'delete') return [NOTHING];
      if (f !== 'get') return [argument];
      const written = piecesOf(result).filter((piece) => piece !== initial);
      return known && mayFollowDelete(result) ? [NOTHING, ...written] : written;
    },
    without(call, value) {
      if (call.f !== 'get' || value === NOTHING) return undefined;
      const found = piecesOf(call.result);
      // The same string may have been both put and appended. Remove the read either way, so that the result doesn't
      // depend on the order of removals.
      if (found.some((piece) => piece === value && puts.has(piece))) return undefined;
      const rest = found.filter((piece) => piece !== value).join('');
      return { ...call, result: rest === '' && initial !== '' ? NOTHING : rest };
    },
  };
}

type Entry = readonly [version: Integer, value: unknown];

/**
 * One key of a store with optimistic concurrency control, as in the labs of MIT 6.5840. `get` returns
 * `[version, value]`. `put-if-version [version, value]` succeeds only if the key has that version, and increments it. It
 * may return the new version, alone or with the value. A key that does not exist is `[0, null]`.
 */
export const versionedKeyValueSpec: Spec<Entry> = {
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
