import { expect, test } from 'vitest';
import type { RowChange, TrialCall } from '../../../../../src/services/atomicity/checker/trial.ts';
import {
  checkTrials,
  inserted,
  interruption,
  race,
  serialRuns,
  statement,
  times,
  updated,
} from '../../../../helpers/made-up-trials.ts';

const NO_ROWS = { reply: { text: '', rows: 0 } };

const kindOf = (inOrder: Parameters<typeof serialRuns>[1], changes: RowChange[], calls: TrialCall[]) =>
  checkTrials([...serialRuns('a0 a1', inOrder), ...times(3, () => race('a0 a1', changes, calls))]).kinds.join();

const read = (request: number, fields = {}) => statement(request, 'SELECT n FROM t', fields);
const write = (request: number, fields = {}) => statement(request, 'UPDATE t SET n = 1', fields);

test.for<[string, string, number, TrialCall[]]>([
  ['an overwritten change', 'lost-update', 1, [read(0), read(1), write(1), write(0)]],
  ['a value that no request writes alone', 'not-atomic', 7, [read(0), read(1), write(1), write(0)]],
  ['a read that is up to date', 'not-atomic', 1, [read(1), write(1), read(0), write(0)]],
  ['blind writes', 'not-atomic', 1, [write(1), write(0)]],
  ['a read of another table', 'not-atomic', 1, [statement(0, 'SELECT n FROM u'), write(1), write(0)]],
  ['a read whose sender is uncertain', 'not-atomic', 1, [read(0, { isGuessed: true }), write(1), write(0)]],
  ['a write of no row', 'not-atomic', 1, [read(0), write(1), statement(0, 'UPDATE t SET n = 1 WHERE n = 0', NO_ROWS)]],
  ['the same write, for which MySQL counts no row', 'lost-update', 1, [read(0), write(1), write(0, NO_ROWS)]],
  ['a write without a commit', 'not-atomic', 1, [read(0), write(1, { transaction: 1 }), write(0)]],
])('in one row, %s: %s', ([, kind, n, calls]) => {
  expect(kindOf(({ length }) => [updated('t', { n: length })], [updated('t', { n })], calls)).toBe(kind);
});

test.for<[string, string, TrialCall[]]>([
  ['both reads are stale', 'write-skew', [read(0), read(1), write(1), write(0)]],
  ['one read is stale', 'not-atomic', [read(0), write(1), write(0)]],
])('in two rows, %s: %s', ([, kind, calls]) => {
  const rows = [0, 1].map((id) => updated('t', { n: 1 }, id));
  expect(kindOf(([first]) => [rows[first!]!], rows, calls)).toBe(kind);
});

test.for([
  ["name = 'ada'", 0, 'duplicate-insert'],
  ["name = 'ada'", 2, 'write-skew'],
] as const)('two inserts after a search for %s with %i rows: %s', ([condition, rows, kind]) => {
  const added = [0, 1].map((day) => inserted('t', { id: day, name: 'ada', day }));
  const calls = [
    ...[0, 1].map((i) => statement(i, `SELECT * FROM t WHERE ${condition}`, { reply: { text: '', rows } })),
    ...[0, 1].map((i) => statement(i, `INSERT INTO t VALUES ('ada', ${i})`)),
  ];
  expect(kindOf(([first]) => [added[first!]!], added, calls)).toBe(kind);
});

const lost = write(0, { fate: 'lost', reply: undefined });
const unanswered = write(0, { fate: 'reply-lost' });

test.for<[string, string, TrialCall[]]>([
  ['a committed write before the lost one', 'partial-write', [write(0), lost]],
  ['an uncommitted write before the lost one', 'not-atomic', [write(0, { transaction: 1 }), lost]],
  ['the same write after a lost reply', 'repeated-write', [unanswered, write(0)]],
  ['another write after a lost reply', 'not-atomic', [unanswered, statement(0, 'UPDATE t SET n = 5')]],
  ['a retry of the client', 'not-atomic', [unanswered, write(1)]],
])('an interruption with %s: %s', ([, kind, calls]) => {
  const trials = times(3, () => interruption('a0:500', [updated('t', { n: 5 })], calls));
  expect(checkTrials([...serialRuns('a0 a1', () => [updated('t', { n: 1 })]), ...trials]).kinds).toEqual([kind]);
});

test.for([
  [undefined, 'not-atomic'],
  [1, 'not-atomic'],
  [6, 'repeated-write'],
] as const)('after a repeated write to a queue, a count of %s instead of 3 is %s', ([n, kind]) => {
  const calls = [{ fate: 'reply-lost' }, {}].map((fields) => statement(0, 'DELETE FROM queue', fields));
  const mark = inserted('log', { n: 1 });
  const trials = times(3, () => interruption('a0', [mark, ...(n ? [updated('t', { n })] : [])], calls));
  expect(checkTrials([...serialRuns('a0 a1', () => [mark, updated('t', { n: 3 })]), ...trials]).kinds).toEqual([kind]);
});

test('it is a lost update, and no write skew, if a request deletes the row of the other one', () => {
  const rows = [updated('t', { n: 1 }), inserted('u', { n: 1 })];
  const calls = [
    ...[statement(0, 'SELECT n FROM u'), read(1), statement(1, 'INSERT INTO u VALUES (1)')],
    ...[write(0), statement(0, 'DELETE FROM u')],
  ];
  expect(kindOf((callers) => callers.map((caller) => rows[caller]!), [rows[0]!], calls)).toBe('lost-update');
});

test('repeated writes to different tables of a store have one cause', () => {
  const trials = ['a', 'b'].flatMap((name) => {
    const sql = `UPDATE ${name} SET n = n + 1`;
    const calls = [statement(0, sql, { fate: 'reply-lost' }), statement(0, sql)];
    return [
      ...serialRuns(`${name}0 ${name}1`, ({ length }) => [updated(name, { n: length })]),
      ...times(3, () => interruption(`${name}0`, [updated(name, { n: 2 })], calls)),
    ];
  });
  expect(checkTrials(trials).kinds).toEqual(['repeated-write']);
});

test('a later write of another column does not hide a lost update', () => {
  const calls = [read(0), read(1), write(1), write(0), statement(1, 'UPDATE t SET seen = true')];
  const inOrder = (callers: readonly number[]) => [updated('t', { n: callers.length > 1 ? 3 : callers[0]! + 1 })];
  expect(kindOf(inOrder, inOrder([0]), calls)).toBe('lost-update');
});

test('a request that writes back the value which it has read loses an update', () => {
  const inOrder = (callers: readonly number[]) => (callers.includes(1) ? [updated('t', { n: 1 })] : []);
  expect(kindOf(inOrder, [], [read(0), read(1), write(1), write(0)])).toBe('lost-update');
});

test.for([
  ['one operation overwrites two others', 0, 1],
  ['two operations overwrite a third', 1, 2],
] as const)('causes if %s', ([, last, count]) => {
  const trials = ['a0 b1', 'a0 c1'].flatMap((pair) => [
    ...serialRuns(pair, ({ length }) => [updated('t', { n: length })]),
    ...times(3, () => race(pair, [updated('t', { n: 1 })], [read(last), write(1 - last), write(last)])),
  ]);
  expect(checkTrials(trials).kinds).toHaveLength(count);
});

test('a known cause does not hide the damage to another table', () => {
  const trials = ['a0 b1', 'a0 c1'].flatMap((pair, i) => {
    const changes = [updated('t', { n: 1 }), updated('u', { n: i })];
    return [
      ...serialRuns(pair, ({ length }) => [updated('t', { n: length })]),
      ...times(3, () => race(pair, changes, [read(0), write(1), write(0)])),
    ];
  });
  expect(checkTrials(trials).kinds).toHaveLength(2);
});

test('a duplicate insert does not hide a lost update of the same pair and table', () => {
  const revision = inserted('t', { name: 'draft' });
  const inserts = [0, 1].map((request) => statement(request, "INSERT INTO t VALUES ('draft')"));
  const doubling = race(
    'a0 a1',
    [updated('t', { n: 2 }), revision, revision],
    [read(0, NO_ROWS), read(1, NO_ROWS), ...inserts],
  );
  const losing = race('a0 a1', [updated('t', { n: 1 }), revision], [read(0), read(1), write(1), write(0)]);
  const { kinds } = checkTrials([
    ...serialRuns('a0 a1', ({ length }) => [updated('t', { n: length }), revision]),
    ...times(3, () => ({ ...doubling })),
    ...times(3, () => ({ ...losing, experiment: { ...losing.experiment, kind: 'race', before: [], steps: [] } })),
  ]);
  expect(kinds).toEqual(['lost-update', 'duplicate-insert']);
});

test('findings are ranked by severity, and ignored commits have one cause', () => {
  const one = [updated('t', { n: 1 })];
  const racing = (name: string, ending: string, changes: RowChange[]) => [
    ...serialRuns(`${name}0 ${name}1`, () => one),
    ...times(3, () => race(`${name}0 ${name}1${ending}`, changes)),
  ];
  const ignoring = (name: string) => [
    ...serialRuns(`${name}0 ${name}1`, () => [updated(name, { n: 1 })]),
    ...times(3, () => interruption(`${name}0`, [], [statement(0, 'COMMIT', { fate: 'lost' })])),
  ];
  const { anomalies } = checkTrials([
    ...racing('logs', '', [...one, inserted('log', { n: 1 })]),
    ...racing('fails', ':500', one),
    ...racing('spoils', '', [updated('t', { n: 7 })]),
    ...ignoring('save'),
    ...ignoring('archive'),
  ]);
  expect(anomalies.map(({ headline }) => headline!.message)).toEqual([
    '[lost or repeated] archive interrupted: lost write in archive; the request succeeded.',
    '[wrong data] spoils + spoils: wrong value in t; both requests succeeded.',
    '[error] fails + fails: unexpected error; one request succeeded and the other failed with 500.',
    '[leftover] logs + logs: extra row in log; both requests succeeded.',
  ]);
  expect(anomalies[0]?.message).toContain('Also in save interrupted (lost write in save)');
});
