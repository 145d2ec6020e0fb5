import { expect, test } from 'vitest';
import { MIN_GENERATED_ID, type RowChange } from '../../../../src/checkers/atomicity/experiment.ts';
import { checkTrials, inserted, race, serialRuns, times, updated } from '../../../helpers/made-up-trials.ts';

let counter = 0;
const id = () => MIN_GENERATED_ID + ++counter;
const uuid = () => `00000000-0000-4000-8000-000${id()}`;
const time = () => new Date(1_700_000_000_000 + 1000 * ++counter).toISOString();

type Changes = (callers: readonly number[]) => readonly RowChange[];

const verdictOf = (inOrder: Changes, raced = inOrder) =>
  checkTrials([...serialRuns('a0 a1', inOrder), ...times(3, () => race('a0 a1', raced([0, 1])))]).verdict;
const rowWith =
  (value: () => unknown): Changes =>
  () => [inserted('things', { id: id(), value: value() })];

test.for<[string, () => unknown]>([
  ['an id', id],
  ['a UUID', uuid],
  ['a time', time],
  ['a time as a number', () => Date.parse(time())],
  ['a token', () => `token-${++counter}`],
  ['a field of JSON text', () => JSON.stringify({ at: time(), n: 1 })],
  ['a key of a map', () => ({ [uuid()]: 1 })],
  ['the order of a set', () => (++counter % 4 < 2 ? ['a', 'b'] : ['b', 'a'])],
])('masks %s', ([, value]) => {
  expect(verdictOf(rowWith(value))).toBe('holds');
});

test.for<[string, () => unknown, () => unknown]>([
  ['a missing time', time, () => null],
  ['a date that is not generated', () => '2030-03-01', () => '2030-02-01'],
  ['a field beside a generated one', () => `{"at":"${time()}","n":2}`, () => `{"at":"${time()}","n":1}`],
  ['the number of generated items', () => [uuid(), uuid()], () => [uuid()]],
  ['the order of a list', () => ['a', 'b'], () => ['b', 'a']],
  ['the last digit of a long number', () => '[9007199254740993]', () => '[9007199254740992]'],
  ['a number in place of a token', () => `token-${++counter}`, () => 0],
])('does not mask %s', ([, usual, wrong]) => {
  expect(verdictOf(rowWith(usual), rowWith(wrong))).toBe('violated');
});

test('a short code may consist of digits', () => {
  expect(
    verdictOf(
      rowWith(() => `c${++counter % 1000}`),
      rowWith(() => '1234'),
    ),
  ).toBe('holds');
});

test('a column may have a time in one row, and data in another', () => {
  const settings = (value: string) => () => [
    updated('settings', { value: time() }, 1),
    updated('settings', { value }, 2),
  ];
  expect(verdictOf(settings('a,b'), settings('b'))).toBe('violated');
});

test.for([id, uuid])('references between new rows are kept, but not the order of ids (%#)', (next) => {
  const orders =
    (ownerOf: (caller: number) => number, isReversed = false): Changes =>
    (callers) => {
      const ids = isReversed ? [next(), next()].toReversed() : [next(), next()];
      return callers.flatMap((caller) => [
        inserted('orders', { id: ids[caller], caller }),
        inserted('items', { id: next(), parent: ids[ownerOf(caller)], caller }),
      ]);
    };
  const own = orders((caller) => caller);
  expect(
    verdictOf(
      own,
      orders((caller) => caller, true),
    ),
  ).toBe('holds');
  expect(
    verdictOf(
      own,
      orders((caller) => 1 - caller),
    ),
  ).toBe('violated');
  expect(
    verdictOf(
      own,
      orders(() => 0),
    ),
  ).toBe('violated');
});

test('equal small ids in two tables are no reference', () => {
  const rows =
    (isCrossed: boolean): Changes =>
    (callers) => {
      const ids = [++counter, ++counter];
      return callers.flatMap((caller) => [
        inserted('rooms', { id: ids[caller], caller }),
        inserted('desks', { id: ids[isCrossed ? 1 - caller : caller], caller }),
      ]);
    };
  expect(verdictOf(rows(false), rows(true))).toBe('holds');
});

test.for<[string, (second: number) => string]>([
  ['serialized data', (second) => `a:1:{i:180000000${second};b:1;}`],
  ['a header', (second) => `Fri, 01 Jan 2027 10:00:0${second} GMT`],
  ['digits', (second) => `2027010110000${second}`],
])('masks a time in %s, although the runs of a pair fell into one second', ([, format]) => {
  let second = 0;
  const inOrder: Changes = ({ length }) => [updated('t', { value: format(length === 1 ? second++ : 8) })];
  expect(verdictOf(inOrder, () => [updated('t', { value: format(9) })])).toBe('holds');
});

const replaced = (...names: string[]): readonly RowChange[] => [
  { table: 'tags', key: ['id'], before: { id: 1, name: 'red', at: '2020-01-01' }, after: null },
  ...names.map((name) => inserted('tags', { id: id(), name, at: time() })),
];

test.for<[string, string, Changes]>([
  ['keeps', 'holds', () => []],
  ['loses', 'violated', () => replaced()],
  ['doubles', 'violated', () => replaced('red', 'red')],
  ['alters', 'violated', () => replaced('blue')],
])('a race that %s a row which serial orders insert anew: %s', ([, verdict, raced]) => {
  const post = updated('posts', { n: 1 });
  expect(
    verdictOf(
      () => [post, ...replaced('red')],
      (callers) => [post, ...raced(callers)],
    ),
  ).toBe(verdict);
});
