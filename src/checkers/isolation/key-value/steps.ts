import { identityOf, sameValue } from '../../../history/canonical.ts';
import { HistoryError, type HistoryPlace, show } from '../../../history/history-error.ts';
import { type Integer, isInteger } from '../../integer.ts';
import type { MicroOperation } from '../micro-operations.ts';
import { ABSENT, ANY_INTEGER, compare, Condition, Increment, isPredicate, matches, type Predicate } from './values.ts';

/** A step of a transaction, as the history records it: `["range", from, to, rows]`. */
export type KeyValueStep = readonly unknown[];

/** The keys that a step over several keys may cover. */
interface KeySpace {
  /** All keys in the history. */
  readonly keys: readonly unknown[];
  /** Whether ranges include their end, as some returned row proves. */
  readonly includesEnd: boolean;
}

/** The format of a kind of step, and its translation into reads and writes of single keys. */
interface StepKind {
  /** The format for messages. */
  readonly form: string;
  /** Number of elements in the request; the next element is the result. */
  readonly asked: number;
  readonly fits: (step: KeyValueStep) => boolean;
  /** @param isWritten whether the transaction has written the key before */
  readonly perKey: (step: KeyValueStep, isWritten: boolean, space: KeySpace) => readonly MicroOperation[];
}

const KINDS: Readonly<Record<string, StepKind>> = {
  r: {
    form: '["r", key, value]',
    asked: 2,
    fits: ({ length }) => length === 2 || length === 3,
    perKey: ([, key, value = null]) => [['r', key, value]],
  },
  w: {
    form: '["w", key, value] with a value; "delete" removes a key',
    asked: 3,
    fits: ({ length, 2: value = null }) => length === 3 && value !== null,
    perKey: ([, key, value]) => [['w', key, value]],
  },
  delete: {
    form: '["delete", key]',
    asked: 2,
    fits: ({ length, 2: rest = null }) => length >= 2 && rest === null,
    perKey: ([, key]) => [['w', key, null]],
  },
  inc: {
    form: '["inc", key, integer]',
    asked: 3,
    fits: ({ length, 2: amount }) => length === 3 && isInteger(amount),
    perKey: ([, key, amount], isWritten) => {
      const write: MicroOperation = ['w', key, new Increment(amount as Integer)];
      return isWritten ? [write] : [['needs', key, ANY_INTEGER], write];
    },
  },
  cas: {
    form: '["cas", key, old, new] with a new value',
    asked: 4,
    fits: ({ length, 3: value = null }) => length === 4 && value !== null,
    perKey: ([, key, old, value]) => [
      ['needs', key, old],
      ['w', key, value],
    ],
  },
  not: {
    form: '["not", key, value], where the key held anything else',
    asked: 3,
    fits: ({ length }) => length === 3,
    perKey: ([, key, value = null]) => [
      ['needs', key, new Condition(`not ${show(value)}`, (held) => !sameValue(held, value), 'item')],
    ],
  },
  range: {
    form: '["range", from, to, [[key, value], …]] with each key once, from one bound to the other; null is no bound',
    asked: 3,
    fits: ([, from, to, rows]) => areRows(rows, ([key]) => isWithin(key, from, to, true)),
    perKey: ([, from, to, rows], _isWritten, { keys, includesEnd }) => {
      const found = byKey(rows);
      const within = keys.filter((key) => isWithin(key, from, to, includesEnd));
      return within.map((key) => ['r', key, found.get(identityOf(key)) ?? ABSENT]);
    },
  },
  predicate: {
    form: '["predicate", {"<": 10, …}, [[key, value], …]] with the rows that match, each key once; comparisons are = != < <= > >= and % of [divisor, rest]',
    asked: 2,
    fits: ([, predicate, rows]) => isPredicate(predicate) && areRows(rows, ([, value]) => matches(value, predicate)),
    perKey: ([, predicate, rows], _isWritten, { keys }) => {
      const found = byKey(rows);
      const other = new Condition(`not ${show(predicate)}`, (value) => !matches(value, predicate as Predicate));
      return keys.map((key) => ['r', key, found.get(identityOf(key)) ?? other]);
    },
  },
};

type Row = readonly [key: unknown, value: unknown];

/** Whether rows are pairs with distinct keys that match the request. An invocation has no rows yet. */
function areRows(rows: unknown, fits: (row: Row) => boolean): boolean {
  if (rows === undefined || rows === null) return true;
  if (!Array.isArray(rows)) return false;
  const isRow = (row: unknown): row is Row => Array.isArray(row) && row.length === 2 && (row[1] ?? null) !== null;
  return rows.every((row) => isRow(row) && fits(row)) && byKey(rows).size === rows.length;
}

function byKey(rows: unknown): ReadonlyMap<unknown, unknown> {
  return new Map(((rows ?? []) as readonly Row[]).map(([key, value]) => [identityOf(key), value]));
}

function isWithin(key: unknown, from: unknown, to: unknown, includesEnd: boolean): boolean {
  const isAfter = (from ?? null) === null || compare(key, from) >= 0;
  const order = (to ?? null) === null ? -1 : compare(key, to);
  return isAfter && (order < 0 || (includesEnd && order === 0));
}

/** Whether only this workload has a micro-operation. */
export function isOwnStep(name: unknown): boolean {
  return name !== 'r' && name !== 'w' && typeof name === 'string' && Object.hasOwn(KINDS, name);
}

function kindOf([name]: KeyValueStep): StepKind {
  return KINDS[name as string]!;
}

/** @throws HistoryError if a step has an unknown name or another form */
export function refuseStep(step: KeyValueStep, place: HistoryPlace): void {
  const name = String(step[0]);
  if (!Object.hasOwn(KINDS, name))
    throw new HistoryError(`${show(step)} is no step of key-value, which has ${Object.keys(KINDS).join(', ')}`, place);
  if (!KINDS[name]!.fits(step)) throw new HistoryError(`${show(step)} is not ${KINDS[name]!.form}`, place);
}

/** Whether two steps have the same request, regardless of their results. */
export function asksSame(a: KeyValueStep, b: KeyValueStep): boolean {
  const { asked } = kindOf(a);
  return sameValue(a.slice(0, asked), b.slice(0, asked));
}

/** The keys that a step names; for steps with rows, the keys of the rows. */
export function keysOf(step: KeyValueStep): readonly unknown[] {
  const rows = rowsOf(step);
  return rows === undefined ? [step[1]] : rows.map(([key]) => key);
}

/** Whether a range returned its end key. */
export function showsEnd(step: KeyValueStep): boolean {
  return step[0] === 'range' && rowsOf(step)!.some(([key]) => compare(key, step[2]) === 0);
}

function rowsOf(step: KeyValueStep): readonly Row[] | undefined {
  if (step[0] !== 'range' && step[0] !== 'predicate') return undefined;
  return (step[kindOf(step).asked] ?? []) as readonly Row[];
}

/**
 * Converts steps into reads and writes of single keys. `needs` is a read that the effect of the transaction depends on:
 * with another result, it would not have committed, or would have written something else.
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
