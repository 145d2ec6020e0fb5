import { expect, test } from 'vitest';
import { Refused } from '../../../../../src/services/definition/clients/client-errors.ts';
import {
  linearizableModel,
  type ModelDefinition,
} from '../../../../../src/services/definition/model/linearizable-model.ts';
import { defineWorkload } from '../../../../../src/workloads/define-workload.ts';
import { observed, refused, serviceHistory, succeeded, timedOut } from '../../../../helpers/service-history.ts';

const WORKLOAD = defineWorkload({ create: {}, remove: { rejections: ['not found'] }, list: { access: 'read' } });

type Notes = Map<number, { id: number; title: string }>;
type Steps = Parameters<typeof serviceHistory>[1][];

const OPERATIONS: ModelDefinition<Notes>['operations'] = {
  create: (notes, title, { id }) => void notes.set(id, { id, title }),
  remove(notes, id) {
    if (!notes.delete(id)) throw new Refused('not found');
  },
  list: (notes) => new Set(notes.values()),
};

function decide(steps: Steps, changes: typeof OPERATIONS = {}): string {
  const guarantee = linearizableModel<Notes>({ initial: new Map(), operations: { ...OPERATIONS, ...changes } });
  return guarantee.check(serviceHistory(WORKLOAD, ...steps)).verdict;
}

const create = (id: number, title: string) => succeeded('create', title, { id });
const list = (...notes: (readonly [number, string])[]) =>
  succeeded(
    'list',
    null,
    notes.map(([id, title]) => ({ id, title, further: 'field' })),
  );
const lost = (title: string) => timedOut('create', title);

test.each<[string, string, Steps]>([
  ['holds', 'the order of a list differs', [create(1, 'a'), create(2, 'b'), list([2, 'b'], [1, 'a'])]],
  ['vacuous', 'it expects nothing', [create(1, 'a'), create(2, 'b')]],
  ['violated', 'a note is missing', [create(1, 'a'), create(2, 'b'), list([1, 'a'])]],
  ['violated', 'one note takes the place of another', [create(1, 'a'), create(2, 'b'), list([1, 'a'], [1, 'a'])]],
  ['violated', 'a note has another id', [create(1, 'a'), list([2, 'a'])]],
  ['holds', 'an unknown create appears late', [lost('a'), list(), list([7, 'a'])]],
  ['violated', 'it appears with another title', [lost('a'), list([7, 'b'])]],
  ['violated', 'it appears twice', [lost('a'), list([7, 'a'], [8, 'a'])]],
  ['violated', 'its id changes', [lost('a'), list([7, 'a']), list([8, 'a'])]],
  ['holds', 'its id is used once it is known', [lost('a'), list([7, 'a']), succeeded('remove', 7), list()]],
  [
    'holds',
    'two equal unknown creates appear',
    [lost('a'), lost('a'), list([7, 'a'], [8, 'a']), succeeded('remove', 8), list([7, 'a'])],
  ],
  ['violated', 'the model refuses a success', [create(1, 'a'), succeeded('remove', 1), succeeded('remove', 1)]],
  ['violated', 'the model accepts a refusal', [create(1, 'a'), refused('remove', 1, 'not found')]],
  [
    'holds',
    'an unknown outcome explains the refusal',
    [create(1, 'a'), timedOut('remove', 1), refused('remove', 1, 'not found')],
  ],
  [
    'vacuous',
    'the only refusal has an undeclared reason',
    [create(1, 'a'), refused('remove', 1, 'overloaded'), list([1, 'a'])],
  ],
])('the model is %s if %s', (verdict, _, steps) => {
  expect(decide(steps)).toBe(verdict);
});

test('a list must have the order of the model', () => {
  const ordered = { list: (notes: Notes) => [...notes.values()] };
  expect(decide([create(2, 'b'), create(1, 'a'), list([1, 'a'], [2, 'b'])], ordered)).toBe('violated');
  expect(decide([create(2, 'b'), create(1, 'a'), list([2, 'b'], [1, 'a'])], ordered)).toBe('holds');
});

test('an error of the model is an error of the test only in a state that can occur', () => {
  const careless = { remove: (notes: Notes, id: number) => void notes.delete(notes.get(id)!.id) };
  const removed = [create(1, 'a'), succeeded('remove', 1)];
  expect(decide([...removed, list()], careless)).toBe('holds');
  expect(decide([...removed, list([1, 'a'])], careless)).toBe('violated');
  expect(() => decide([...removed, succeeded('remove', 1)], careless)).toThrow('remove threw TypeError');
});

test('a model must have the operations of the workload, and be synchronous', () => {
  expect(() => decide([create(1, 'a')], { lsit: () => [] })).toThrow('Did you mean "list"?');
  expect(() => decide([create(1, 'a')], { list: undefined as never })).toThrow('has no function list');
  expect(() => decide([create(1, 'a')], { create: async () => undefined })).toThrow('returned a promise');
});

test('the initial state can follow from the result of the setup', () => {
  const check = (initial: (id: number) => Notes, ...steps: Steps) =>
    linearizableModel<Notes, object, number>({ initial, operations: OPERATIONS }).check(
      serviceHistory(WORKLOAD, ...steps),
    ).verdict;
  const withFixture = (id: number): Notes => new Map([[id, { id, title: 'fixture' }]]);
  const steps = [create(1, 'a'), list([7, 'fixture'], [1, 'a'])];
  expect(check(withFixture, observed('nemesis', 'setup', 7), ...steps)).toBe('holds');
  expect(check(withFixture, observed('nemesis', 'setup', 8), ...steps)).toBe('violated');
  expect(check(withFixture, ...steps)).toBe('unknown');
  expect(() => check(() => 0 as never, observed('nemesis', 'setup', 7))).toThrow('"initial" must be an object');
});

test('an expected output that no history can contain is an error', () => {
  const steps = [create(1, 'a'), list([1, 'a'])];
  expect(() => decide(steps, { list: (notes) => notes })).toThrow('an expected output of type Map.');
  expect(() => decide(steps, { list: (notes) => notes.values() })).toThrow('of type Map Iterator.');
});
