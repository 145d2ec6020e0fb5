import { isDeepStrictEqual } from 'node:util';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { compareRows, placesOf } from '../../src/services/atomicity/checker/differences.ts';
import { learnValues, outcomeOf } from '../../src/services/atomicity/checker/outcome.ts';
import type { RowChange, Trial } from '../../src/services/atomicity/checker/trial.ts';
import { Variation } from '../../src/services/atomicity/checker/variation.ts';
import { inserted, nextId, nowMillis, serial, withReplies } from '../helpers/made-up-trials.ts';
import { scaled } from '../helpers/scale.ts';

const LEAVES = [null, {}, [], '', 'null', 'a', '0', 0, 1, false, '2031-05-01T10:00:00Z', '2031-06-15T14:00:00Z'];
const NAMES = ['a', 'b', 'a.b', '"a.b"', '', '7', '__proto__'];

const { tree } = fc.letrec<{ tree: unknown }>((tie) => ({
  tree: fc.oneof(
    { maxDepth: 3 },
    fc.constantFrom<unknown>(...LEAVES),
    fc.array(tie('tree'), { maxLength: 2 }),
    fc.array(fc.tuple(fc.constantFrom(...NAMES), tie('tree')), { maxLength: 3 }).map(Object.fromEntries),
  ),
}));

/** All trees in which one leaf is changed, added or removed. */
function editsOf(value: unknown): readonly unknown[] {
  const replaced = LEAVES.filter((leaf) => !isDeepStrictEqual(leaf, value));
  if (typeof value !== 'object' || value === null) return replaced;
  const entries: (readonly [string, unknown])[] = Object.entries(value);
  const newNames = Array.isArray(value) ? ['last'] : NAMES.filter((name) => !Object.hasOwn(value, name));
  const edited = [
    ...entries.flatMap(([name, child], i) => editsOf(child).map((edit) => entries.with(i, [name, edit]))),
    ...newNames.flatMap((name) => LEAVES.map((leaf) => [...entries, [name, leaf] as const])),
    ...entries.map((_, i) => entries.toSpliced(i, 1)),
  ];
  return [
    ...replaced,
    ...edited.map((own) => (Array.isArray(value) ? own.map(([, item]) => item) : Object.fromEntries(own))),
  ];
}

const trialWith = (...changes: RowChange[]): Trial => serial('save0', changes);
const deleted = (value: unknown): RowChange => ({ table: 't', key: ['id'], before: { id: 1, value }, after: null });
const updating = (value: unknown, old: unknown): Trial => trialWith({ ...deleted(old), after: { id: 1, value } });
const reinserting = (value: unknown, old: unknown): Trial =>
  trialWith(deleted(old), inserted('t', { id: nextId(), value }));

/** The columns and tables in which two trials differ, once the masks have been learned from two runs. */
function differences(actual: Trial, runSerially: () => Trial): readonly string[] {
  const variation = new Variation();
  const expected = runSerially();
  learnValues(variation, expected, []);
  learnValues(variation, runSerially(), [expected]);
  const rowsOf = (trial: Trial) => {
    const { rows, replies } = outcomeOf({ variation, trial });
    return [...rows, ...replies.values()];
  };
  return placesOf(compareRows(rowsOf(actual), rowsOf(expected), () => false));
}

async function forEachEdit(check: (value: unknown, edit: unknown) => void): Promise<void> {
  const edited = tree.chain((value) => fc.tuple(fc.constant(value), fc.constantFrom(...editsOf(value))));
  await fc.assert(
    fc.property(edited, ([value, edit]) => check(value, edit)),
    { numRuns: scaled(500) },
  );
}

test.for<[string, (value: unknown, old: unknown) => Trial]>([
  ['an updated row', updating],
  ['a reinserted row', reinserting],
  ['a new row', (value) => trialWith(inserted('t', { id: nextId(), at: nowMillis(), value }))],
  ['JSON text', (value) => trialWith(inserted('t', { id: 1, text: JSON.stringify({ id: nextId(), value }) }))],
  ['an effect', (value) => trialWith({ table: 'effect:mail', key: [], before: null, after: { value } })],
  ['a reply', (body) => withReplies(trialWith(), { body })],
])('changing, adding or removing any leaf of %s is a difference', async ([, store]) => {
  await forEachEdit((value, edit) => {
    for (const old of [value, edit, 'other']) {
      expect(differences(store(value, old), () => store(value, old))).toEqual([]);
      expect(differences(store(edit, old), () => store(value, old))).not.toEqual([]);
    }
  });
});

test.for([
  ['UPDATE', updating],
  ['DELETE and INSERT', reinserting],
] as const)('a lost %s is a difference exactly if it changes a leaf', async ([, store]) => {
  await forEachEdit((value, edit) => {
    expect(differences(trialWith(), () => store(value, value))).toEqual([]);
    expect(differences(trialWith(), () => store(edit, value))).not.toEqual([]);
  });
  const old = '2031-05-01T10:00:00Z';
  expect(differences(trialWith(), () => store('2031-06-15T14:00:00Z', old))).toEqual(['t.value']);
  expect(differences(trialWith(), () => store(new Date(nowMillis()).toISOString(), old))).toEqual(['t.value']);
});

test('a difference names only the field that differs', () => {
  expect(differences(trialWith(), () => updating({ ada: {} }, {}))).toEqual(['t.value.ada']);
  expect(differences(trialWith(), () => updating({ 'a.b': 1, a: { b: 1 } }, { a: { b: 1 } }))).toEqual([
    't.value."a.b"',
  ]);
});
