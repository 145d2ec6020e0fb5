import { identityOf, isPlainObject, sameValue } from '../../../history/canonical.ts';
import { HistoryError, type HistoryPlace, show } from '../../../history/history-error.ts';
import { cite, sentence, type Sentence } from '../../../history/text/sentence.ts';
import { type Integer, isInteger } from '../../core/operations/integer.ts';
import type { ResultPart } from '../../core/operations/signatures.ts';
import type { MicroOperation } from '../micro-operations.ts';
import {
  ABSENT,
  ANY_INTEGER,
  areComparable,
  compare,
  Increment,
  InvalidRow,
  isPredicate,
  matches,
  type Predicate,
  ReadCondition,
} from './values.ts';

/** A step of a transaction, as the history records it: `["range", from, to, rows]`. */
export type KeyValueStep = readonly unknown[];

/** The request in a `["range", from, to, rows, options]` step. A null bound means unbounded. */
export interface KeyRange {
  readonly from: unknown;
  readonly to: unknown;
  readonly limit: number;
  readonly reverse: boolean;
}

/** The keys that a step over several keys may cover. */
interface KeySpace {
  /** All keys in the history, and those with an initial value. */
  readonly keys: readonly unknown[];
  /** Whether ranges include their end key, as inferred from the returned rows. */
  readonly includesEnd: boolean;
}

/** The format of a kind of step, and its translation into reads and writes of single keys. */
interface StepKind {
  /** The format for messages. */
  readonly form: string;
  /** Number of elements in the request; the next element is the result. */
  readonly requestLength: number;
  readonly fits: (step: KeyValueStep) => boolean;
  /** @param isWritten whether the transaction has written the key before */
  readonly perKey: (step: KeyValueStep, isWritten: boolean, space: KeySpace) => readonly MicroOperation[];
}

const RANGE_FORM: string =
  '["range", from, to, [[key, value], …], limit] with from ≤ to; bounds and keys are all numbers, strings or lists of these, and ' +
  'a null bound means unbounded. The limit is optional: a positive integer, or {"limit": n, "reverse": true} for a descending scan';

const MISMATCH = sentence`which that row does not match`;

const KINDS: Readonly<Record<string, StepKind>> = {
  r: {
    form: '["r", key, value]',
    requestLength: 2,
    fits: ({ length }) => length === 2 || length === 3,
    perKey: ([, key, value = null]) => [['r', key, value]],
  },
  w: {
    form: '["w", key, value] with a value; "delete" removes a key',
    requestLength: 3,
    fits: ({ length, 2: value = null }) => length === 3 && value !== null,
    perKey: ([, key, value]) => [['w', key, value]],
  },
  delete: {
    form: '["delete", key]',
    requestLength: 2,
    fits: ({ length, 2: rest = null }) => length <= 3 && rest === null,
    perKey: ([, key]) => [['w', key, null]],
  },
  inc: {
    form: '["inc", key, integer]',
    requestLength: 3,
    fits: ({ length, 2: amount }) => length === 3 && isInteger(amount),
    perKey: ([, key, amount], isWritten) => {
      const write: MicroOperation = ['w', key, new Increment(amount as Integer)];
      return isWritten ? [write] : [['needs', key, ANY_INTEGER], write];
    },
  },
  cas: {
    form: '["cas", key, old, new] with a new value',
    requestLength: 4,
    fits: ({ length, 3: value = null }) => length === 4 && value !== null,
    perKey: ([, key, old, value]) => [
      ['needs', key, old],
      ['w', key, value],
    ],
  },
  not: {
    form: '["not", key, value], meaning that the key held a different value',
    requestLength: 3,
    fits: ({ length }) => length === 3,
    perKey: ([, key, value = null]) => [
      [
        'needs',
        key,
        new ReadCondition(
          (name) => sentence`found that ${name} was not ${cite.literal(value)}`,
          (held) => !sameValue(held, value),
          'item',
        ),
      ],
    ],
  },
  invalid: {
    form: '["invalid", key, text], meaning that the reply was wrong in itself',
    requestLength: 3,
    fits: ({ length, 2: text }) => length === 3 && typeof text === 'string',
    perKey: ([, key, text]) => [['r', key, new InvalidRow('invalid-reply', () => sentence`${text as string}`)]],
  },
  range: {
    form: RANGE_FORM,
    requestLength: 3,
    fits(step) {
      const range = parseRange(step);
      const rows = step[3];
      return range !== undefined && areRows(rows) && (rows ?? []).every(([key]) => fitsBounds(key, range));
    },
    perKey: (step, _isWritten, { keys, includesEnd }) => {
      const range = parseRange(step)!;
      const limit = range.limit === Infinity ? sentence`` : sentence` with the limit ${range.limit}`;
      const query = (): Sentence =>
        sentence`a range query from ${cite.literal(range.from)} to ${cite.literal(range.to)}${limit}`;
      const isReached = reachedBy(range, keysOf(step));
      const found = resultsOf(step[3], query, ([key]) =>
        !isWithin(key, range, true) ? MISMATCH : isReached(key) ? undefined : sentence`which is one row too many`,
      );
      const covered = keys.filter(
        (key) => found.has(identityOf(key)) || (isWithin(key, range, includesEnd) && isReached(key)),
      );
      return covered.map((key) => ['r', key, found.get(identityOf(key)) ?? ABSENT]);
    },
  },
  predicate: {
    form: '["predicate", {"<": 10, …}, [[key, value], …]]; the comparisons are = != < <= > >= and % of [divisor, remainder]',
    requestLength: 2,
    fits: ({ length, 1: predicate, 2: rows }) => length <= 3 && isPredicate(predicate) && areRows(rows),
    perKey: ([, predicate, rows], _isWritten, { keys }) => {
      const query = (): Sentence => sentence`a query for ${cite.literal(predicate)}`;
      const isMatch = (value: unknown): boolean => matches(value, predicate as Predicate);
      const found = resultsOf(rows, query, ([, value]) => (isMatch(value) ? undefined : MISMATCH));
      const other = new ReadCondition(
        (key) => sentence`did not find ${key} in ${query()}`,
        (value) => !isMatch(value),
      );
      return keys.map((key) => ['r', key, found.get(identityOf(key)) ?? other]);
    },
  },
};

type Row = readonly [key: unknown, value: unknown];

/** Whether rows are pairs of key and value. An invocation has no rows yet, and null is an empty list. */
function areRows(rows: unknown): rows is readonly Row[] | null | undefined {
  if (rows === undefined || rows === null) return true;
  return (
    Array.isArray(rows) && rows.every((row) => Array.isArray(row) && row.length === 2 && (row[1] ?? null) !== null)
  );
}

/** The result of a query for each key, by the key's identity: a value, or an `InvalidRow`. */
function resultsOf(
  rows: unknown,
  query: () => Sentence,
  whyUnexpected: (row: Row) => Sentence | undefined,
): ReadonlyMap<unknown, unknown> {
  const results = new Map<unknown, unknown>();
  for (const [identity, alike] of Map.groupBy((rows ?? []) as readonly Row[], ([key]) => identityOf(key))) {
    const values = (): Sentence => cite.list(alike.map(([, value]) => cite.literal(value)));
    const row = alike[0]!;
    const flaw = alike.length > 1 ? undefined : whyUnexpected(row);
    if (alike.length > 1)
      results.set(
        identity,
        new InvalidRow(
          'duplicate-rows',
          (key) =>
            sentence`got ${cite.count(alike.length, 'row')} for ${key} from ${query()}, with the values ${values()}`,
        ),
      );
    else if (flaw === undefined) results.set(identity, row[1]);
    else
      results.set(
        identity,
        new InvalidRow(
          'unexpected-row',
          (key) => sentence`got ${key} with the value ${values()} from ${query()}, ${flaw}`,
        ),
      );
  }
  return results;
}

/** Whether a micro-operation is specific to this workload. */
export function isOwnStep(name: unknown): boolean {
  return name !== 'r' && name !== 'w' && typeof name === 'string' && Object.hasOwn(KINDS, name);
}

function kindOf([name]: KeyValueStep): StepKind {
  return KINDS[name as string]!;
}

/** @throws HistoryError if a step has an unknown name or an invalid format */
export function validateStep(step: KeyValueStep, place: HistoryPlace): void {
  const name = String(step[0]);
  if (!Object.hasOwn(KINDS, name))
    throw new HistoryError(`unknown step ${show(step)}; key-value supports ${Object.keys(KINDS).join(', ')}`, place);
  const { fits, form } = KINDS[name]!;
  if (!fits(step)) throw new HistoryError(`invalid step ${show(step)}; expected ${form}`, place);
}

/** The result of a range or a predicate. */
export function rowsReadBy(step: KeyValueStep): readonly ResultPart[] {
  const [kind] = step;
  if (kind !== 'range' && kind !== 'predicate') return [];
  const { requestLength, fits } = kindOf(step);
  if (!fits(step.toSpliced(requestLength, 1, null))) return [];
  const shape = { expected: 'rows [key, value] with keys of the queried type', fits: () => fits(step) };
  return [{ kind, value: step[requestLength], shape }];
}

/** Whether two steps have the same request, regardless of their results. */
export function isSameRequest(a: KeyValueStep, b: KeyValueStep): boolean {
  const { requestLength } = kindOf(a);
  return sameValue(a.slice(0, requestLength), b.slice(0, requestLength)) && sameValue(rangeOf(a), rangeOf(b));
}

/** The keys that a step names; for steps with rows, the keys of the rows. */
export function keysOf(step: KeyValueStep): readonly unknown[] {
  const rows = rowsOf(step);
  return rows === undefined ? [step[1]] : rows.map(([key]) => key);
}

/** Undefined for any other kind of step. */
export function rangeOf(step: KeyValueStep): KeyRange | undefined {
  return step[0] === 'range' ? parseRange(step) : undefined;
}

/** Whether a range returned its end key. */
export function showsEnd(step: KeyValueStep): boolean {
  return step[0] === 'range' && rowsOf(step)!.some(([key]) => compare(key, step[2]) === 0);
}

function rowsOf(step: KeyValueStep): readonly Row[] | undefined {
  if (step[0] !== 'range' && step[0] !== 'predicate') return undefined;
  return (step[kindOf(step).requestLength] ?? []) as readonly Row[];
}

/**
 * Converts steps into single-key reads and writes. `needs` is an implicit read: had it seen a different value, the
 * transaction would have aborted or written something else.
 */
export function perKey(steps: readonly KeyValueStep[], space: KeySpace): readonly MicroOperation[] {
  const written = new Set<unknown>();
  return steps.flatMap((step) => {
    const key = identityOf(step[1]);
    const operations = kindOf(step).perKey(step, written.has(key), space);
    if (operations.some(([f]) => f === 'w')) written.add(key);
    return operations;
  });
}

/** Parses a `range` step. Returns undefined if the step is invalid. */
function parseRange(step: readonly unknown[]): KeyRange | undefined {
  const [, from = null, to = null, , options = null] = step;
  const { limit = null, reverse = false, ...others } = isPlainObject(options) ? options : { limit: options };
  if (step.length < 3 || step.length > 5 || Object.keys(others).length > 0 || typeof reverse !== 'boolean')
    return undefined;
  if (limit !== null && !(Number.isSafeInteger(limit) && Number(limit) > 0)) return undefined;
  const isOrdered = (from ?? to) === null || compare(from ?? to, to ?? from) <= 0;
  return isOrdered ? { from, to, limit: limit === null ? Infinity : Number(limit), reverse } : undefined;
}

/** Whether a key has the type of the bounds. */
export function fitsBounds(key: unknown, { from, to }: KeyRange): boolean {
  return [from, to].every((bound) => bound === null || areComparable(key, bound));
}

export function isWithin(key: unknown, { from, to }: KeyRange, includesEnd: boolean): boolean {
  const order = to === null ? -1 : compare(key, to);
  return (from === null || compare(key, from) >= 0) && (order < 0 || (includesEnd && order === 0));
}

/**
 * Returns a predicate for whether the scan got as far as a key. A scan that hit its limit stopped at its last row.
 *
 * @param returned the keys of the returned rows
 */
function reachedBy(range: KeyRange, returned: readonly unknown[]): (key: unknown) => boolean {
  if (returned.length < range.limit) return () => true;
  const order = (a: unknown, b: unknown): number => (range.reverse ? compare(b, a) : compare(a, b));
  const last = returned.toSorted(order)[range.limit - 1];
  return (key) => order(key, last) <= 0;
}
