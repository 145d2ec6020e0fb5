import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import type { RowChange } from '../../../../../src/services/atomicity/checker/trial.ts';
import {
  checkTrials,
  inserted,
  nextId as id,
  nowMillis,
  race,
  serialRuns,
  times,
  updated,
} from '../../../../helpers/made-up-trials.ts';

let counter = 0;
const bytes = () => createHash('sha256').update(String(++counter)).digest();
const token = () => bytes().toString('base64');
const uuid = () =>
  bytes()
    .toString('hex', 0, 16)
    .replace(/(.{8})(....)(....)(....)/, '$1-$2-$3-$4-');
const time = (laterMillis = 0) => new Date(nowMillis() + laterMillis).toISOString();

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
  ['Base64', token],
  ['a padded number', () => `INV-00${id()}`],
  ['a deadline', () => time(60_000)],
  ['a field of JSON text', () => JSON.stringify({ at: time(), n: 1 })],
  ['a key of a map', () => ({ [uuid()]: 1 })],
  ['the order of a set', () => (++counter % 2 === 0 ? ['a', 'b'] : ['b', 'a'])],
])('masks %s', ([, value]) => {
  expect(verdictOf(rowWith(value))).toBe('holds');
});

test.for<[string, () => unknown, () => unknown]>([
  ['a deadline that is five seconds short', () => time(65_000), () => time(60_000)],
  ['a line of a dated text', () => `${time()} by ada\n${time()} by bob`, () => `${time()} by bob`],
  ['a word beside a token', () => `key ${token()} of ada`, () => `key ${token()} of bob`],
  ['the equality of two tokens', () => Array<string>(2).fill(token()), () => [token(), token()]],
  ['a missing time', time, () => null],
  ['a date that is not generated', () => '2030-03-01', () => '2030-02-01'],
  ['a field beside a generated one', () => `{"at":"${time()}","n":2}`, () => `{"at":"${time()}","n":1}`],
  ['the number of generated items', () => [uuid(), uuid()], () => [uuid()]],
  ['the owners of two deadlines', () => ({ 1: time(60_000), 2: time() }), () => ({ 1: time(), 2: time(60_000) })],
  ['the order of a list', () => ['a', 'b'], () => ['b', 'a']],
  ['the last digit of a long number', () => '[9007199254740993]', () => '[9007199254740992]'],
  ['a number in place of a token', () => `token-${++counter}`, () => 0],
])('does not mask %s', ([, usual, wrong]) => {
  expect(verdictOf(rowWith(usual), rowWith(wrong))).toBe('violated');
});

test('the short id of a new row may name a field', () => {
  const userWho =
    (mayWrite: boolean): Changes =>
    () => {
      const name = `U${token()
        .replaceAll(/[^a-z]/gi, '')
        .slice(0, 9)}`;
      return [inserted('users', { id: name, rights: { [name]: { mayWrite } } })];
    };
  expect(verdictOf(userWho(true))).toBe('holds');
  expect(verdictOf(userWho(true), userWho(false))).toBe('violated');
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

test.for([id, uuid, token])('references between new rows are kept, but not the order of ids (%#)', (next) => {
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

test.for<[string, () => string]>([
  ['serialized data', () => `a:1:{i:${nowMillis() / 1000};b:1;}`],
  ['a header', () => new Date(nowMillis()).toUTCString()],
  ['digits', () => time().slice(0, 19).replaceAll(/\D/g, '')],
  ['another time zone', () => time(5 * 3_600_000).replace('Z', '')],
])('masks a time in %s', ([, format]) => {
  expect(verdictOf(() => [updated('t', { value: format() })])).toBe('holds');
});

test('an operation that only stores a generated text cannot pass, unless that column is accepted', () => {
  const changes = () => [updated('t', { sealed: token(), at: time() })];
  const trials = [...serialRuns('a0 a1', changes), race('a0 a1', changes())];
  expect(checkTrials(trials).verdict).toBe('unknown');
  const { verdict, notes } = checkTrials(trials, { accept: [{ column: 'sealed', reason: 'encrypted' }] });
  expect([verdict, notes]).toEqual(['holds', expect.not.stringContaining('matched nothing')]);
});

test.for<[string, (isSwapped: boolean) => readonly RowChange[]]>([
  [
    'in a map by id',
    (isSwapped) => {
      const ids = [id(), id()];
      const [first, second] = isSwapped ? ids.toReversed() : ids;
      return [
        ...ids.map((own, n) => inserted('orders', { id: own, n })),
        updated('t', { latest: { 1: first, 2: second } }),
      ];
    },
  ],
  [
    'between rows that differ only in a date',
    (isSwapped) => {
      const ids = [id(), id()];
      const visits = ids.map((own, n) => inserted('visits', { id: own, at: `205${n}-01-01T10:00:00Z` }));
      const parents = isSwapped ? ids.toReversed() : ids;
      return [
        ...visits,
        ...parents.map((visit, n) => inserted('reminders', { id: id(), visit, at: `204${n + 5}-01-01T10:00:00Z` })),
      ];
    },
  ],
])('references %s are kept', ([, changes]) => {
  expect(verdictOf(() => changes(false))).toBe('holds');
  expect(
    verdictOf(
      () => changes(false),
      () => changes(true),
    ),
  ).toBe('violated');
});

const replaced = (...names: string[]): readonly RowChange[] => [
  { table: 'tags', key: ['id'], before: { id: 1, name: 'red', at: '2020-01-01T10:00:00Z' }, after: null },
  ...names.map((name) => inserted('tags', { id: id(), name, at: '2020-01-01T10:00:00Z' })),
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
