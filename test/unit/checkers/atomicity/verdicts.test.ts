import { describe, expect, test } from 'vitest';
import type { Trial } from '../../../../src/checkers/atomicity/experiment.ts';
import {
  checkTrials,
  inserted,
  interruption,
  race,
  serial,
  serialRuns,
  times,
  updated,
} from '../../../helpers/made-up-trials.ts';

const total = (n: number, table = 'totals') => [updated(table, { n })];
/** Caller 0 adds 1, and caller 1 adds 2. */
const adding = (pair: string, table?: string) =>
  serialRuns(pair, (callers) =>
    total(
      callers.reduce((sum, caller) => sum + caller + 1, 0),
      table,
    ),
  );
const losing = (pair: string, table?: string) => [
  ...adding(pair, table),
  ...times(3, () => race(pair, total(1, table))),
];
const CORRECT = [...adding('a0 b1'), race('a0 b1', total(3))];
const verdictOf = (...more: Trial[]) => checkTrials([...CORRECT, ...more]).verdict;

test.for([
  ['a0 b1', 3, 'holds'],
  ['a0 b1', 1, 'violated'],
  ['a0 b1:refused', 1, 'holds'],
  ['a0 b1:error', 1, 'holds'],
  ['a0 b1:error', 3, 'holds'],
  ['a0 b1:error', 2, 'violated'],
  ['a0:error b1:error', 0, 'holds'],
  ['a0:error b1:error', 4, 'violated'],
  ['a0 b1:timeout', 4, 'unknown'],
] as const)('only a failed request may be absent: %s with the total %i: %s', ([pair, n, verdict]) => {
  expect(verdictOf(...times(3, () => race(pair, total(n))))).toBe(verdict);
});

test.for([
  ['a0:error a0', 1, 'holds'],
  ['a0:error a0', 2, 'holds'],
  ['a0:error a0', 0, 'violated'],
  ['a0', 2, 'violated'],
] as const)('each attempt may count once: %s with the total %i: %s', ([attempts, n, verdict]) => {
  expect(
    verdictOf(...times(2, () => serial('a0 a0', total(2))), ...times(3, () => interruption(attempts, total(n)))),
  ).toBe(verdict);
});

describe('a difference does not count', () => {
  test('if it occurs only twice', () => {
    const { verdict, notes } = checkTrials(losing('a0 b1').slice(0, -1));
    expect([verdict, notes]).toEqual(['holds', expect.stringContaining('could not be confirmed: totals (a + b)')]);
  });

  test('if it is in another table each time', () => {
    expect(verdictOf(...times(3, (i) => race('a0 b1', [...total(3), ...total(1, `t${i}`)])))).toBe('holds');
  });

  test('if a later serial run has it too', () => {
    expect(checkTrials([...losing('a0 b1'), serial('a0 b1', total(1))]).verdict).toBe('holds');
  });

  test('if a request that overtakes late work gives it', () => {
    const changes = (i: number) => [updated('totals', { n: 9, token: `token-${i}` })];
    const overtaking = times(2, (i) => {
      const trial = serial('a0 b1', changes(i));
      return { ...trial, experiment: { kind: 'serial', requests: trial.experiment.requests, defers: 'SELECT' } };
    });
    expect(verdictOf(...overtaking, ...times(3, (i) => race('a0 b1', changes(2 + i))))).toBe('holds');
  });
});

describe('no accidental pass', () => {
  const drifting = times(3, (i) => serial('a0', total(10 + i)));

  test.for([
    ['does not repeat', drifting],
    ['worked at first', [serial('a0:refused', [])]],
    ['changed data at first', [serial('a0', [])]],
    ['never succeeded', times(2, () => serial('c0:error', []))],
  ] as const)('an operation that %s', ([reason, trials]) => {
    const { verdict, notes } = checkTrials([...CORRECT, ...trials]);
    expect([verdict, notes]).toEqual(['unknown', expect.stringContaining(reason)]);
  });

  test('hidden state is no violation, and hides none elsewhere', () => {
    expect(checkTrials([...losing('a0 b1'), ...drifting]).verdict).toBe('unknown');
    expect(verdictOf(...drifting, ...losing('c0 d1'))).toBe('violated');
  });

  test('to accept interruptions does not accept hidden state', () => {
    expect(checkTrials([...CORRECT, ...drifting], { accept: [{ operations: ['a'], reason: 'rare' }] }).verdict).toBe(
      'unknown',
    );
  });

  test('a history that is cut off, has no race, or has no change', () => {
    expect(checkTrials(CORRECT, { isCutOff: true }).verdict).toBe('unknown');
    expect(checkTrials(adding('a0 b1')).verdict).toBe('vacuous');
    expect(checkTrials([...serialRuns('a0 b1', () => []), race('a0 b1', [])]).verdict).toBe('vacuous');
  });
});

describe('an extra row', () => {
  const twice = (table: string, others = total(1)) => {
    const row = inserted(table, { text: 'paid' });
    return [...serialRuns('a0 a1', () => [...others, row]), ...times(3, () => race('a0 a1', [...others, row, row]))];
  };

  test('of a write-only table is a note', () => {
    const { verdict, notes } = checkTrials(twice('log'));
    expect([verdict, notes]).toEqual(['holds', expect.stringMatching(/write-only.*log \(a \+ a\)/)]);
  });

  test.for([
    ['it is an effect', twice('effect:charge'), {}],
    ['its table is read', twice('charges'), {}],
    ['a worker reads its table', twice('log'), { baseline: { reads: ['log'] } }],
    ['its table is in "compare"', twice('log'), { compare: ['log'] }],
    ['the operation writes nothing else', twice('log', []), {}],
    ['a worker changes its table too', twice('charges'), { baseline: { changed: ['charges'] } }],
    ['only a column is accepted', twice('charges'), { accept: [{ column: 'text', reason: 'free text' }] }],
  ] as const)('fails if %s', ([, trials, options]) => {
    expect(checkTrials(trials, options).verdict).toBe('violated');
  });

  test('of background work counts only with "compare"', () => {
    const baseline = { changed: ['heartbeats'] };
    expect(checkTrials(twice('heartbeats'), { baseline }).verdict).toBe('holds');
    expect(checkTrials(twice('heartbeats'), { baseline, compare: ['heartbeats'] }).verdict).toBe('violated');
  });

  test('is not excused by a misspelled "compare"', () => {
    expect(checkTrials(twice('log'), { compare: ['logs'] }).verdict).toBe('unknown');
  });

  test('that is a lock fails only if it never expires', () => {
    const lock = inserted('lock:*', { value: 'held' });
    expect(verdictOf(...times(3, () => interruption('a0:error', [{ ...lock, expires: true }])))).toBe('holds');
    expect(verdictOf(...times(3, () => interruption('a0:error', [lock])))).toBe('violated');
  });
});

test.for([
  [{ operations: ['b', 'a'] }, true],
  [{ table: 'totals' }, true],
  [{ column: 'n' }, true],
  [{ operations: ['a', 'b'], table: 'totals', column: 'n' }, true],
  [{ operations: ['a', 'a'] }, false],
  [{ operations: ['a'] }, false],
  [{ operations: ['a', 'b'], table: 'others' }, false],
  [{ table: 'totals', column: 'm' }, false],
  [{ table: 'others', column: 'n' }, false],
] as const)('the entry %j of "accept" matches: %s', ([entry, matches]) => {
  const { verdict, notes } = checkTrials(losing('a0 b1'), { accept: [{ ...entry, reason: 'only statistics' }] });
  expect(verdict).toBe(matches ? 'holds' : 'violated');
  expect(notes).toContain(matches ? 'only statistics' : 'matched nothing');
});

test('an entry of "accept" is pointed out once its bug is fixed', () => {
  expect(checkTrials(CORRECT, { accept: [{ table: 'totals', reason: 'known' }] }).notes).toContain('matched nothing');
});

test.for([
  ['a0 c1', 'totals', 1],
  ['c0 d1', 'totals', 2],
  ['c0 a1', 'totals', 2],
  ['c0 a1', 'others', 2],
] as const)('with the first request held, a + b in totals, and %s in %s, have %i causes', ([pair, table, count]) => {
  expect(checkTrials([...losing('a0 b1'), ...losing(pair, table)]).kinds).toHaveLength(count);
});

test.for([
  [1, false, 'violated'],
  [2, false, 'unknown'],
  [2, true, 'holds'],
] as const)('beside an age that never repeats, a count of %i of 2 (accepted: %s): %s', ([n, isAccepted, verdict]) => {
  let age = 0;
  const row = (count: number) => [updated('totals', { n: count, age: ++age })];
  const trials = [
    serial('a0', row(1)),
    ...serialRuns('a0 a1', ({ length }) => row(length)),
    ...times(3, () => race('a0 a1', row(n))),
  ];
  const result = checkTrials(trials, { accept: isAccepted ? [{ column: 'age', reason: 'measured' }] : [] });
  expect(result.verdict).toBe(verdict);
  expect(result.notes.includes('totals.age, which was therefore not compared')).toBe(!isAccepted);
});

test.for([
  ['totals', 1],
  ['others', 2],
] as const)('two operations lose the same call, and damage totals and %s: %i causes', ([table, count]) => {
  const damaging = (name: string, own: string) => [
    ...adding(`${name}0 ${name}1`, own),
    ...times(3, () => interruption(`${name}0`, total(7, own))),
  ];
  expect(checkTrials([...damaging('a', 'totals'), ...damaging('b', table)]).kinds).toHaveLength(count);
});

test('a log to which only a failed request writes gives a note', () => {
  const failed = times(3, (id) => race('a0 a1:error', [...total(1), inserted('log', { id })]));
  const { verdict, notes } = checkTrials([...adding('a0 a1'), ...failed]);
  expect(verdict).toBe('holds');
  expect(notes).toMatch(/write-only.*: log/);
});

test('a lock that an interruption leaves behind excuses only the data of the worker that needs it', () => {
  const lock = { ...inserted('lock', { id: 1 }), expires: true } as const;
  const trials = [
    ...times(2, () => serial('add0', [updated('cart', { items: 1 })])),
    ...times(3, () => interruption('add0:error', [updated('cart', { items: 2 }), lock])),
  ];
  const countFor = (reads: readonly string[]): number => checkTrials(trials, { baseline: { reads } }).kinds.length;
  expect([['lock', 'cart'], ['lock'], ['cart']].map(countFor)).toEqual([0, 1, 1]);
});
