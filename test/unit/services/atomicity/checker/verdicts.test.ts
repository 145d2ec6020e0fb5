import { describe, expect, test } from 'vitest';
import { inOrder } from '../../../../../src/services/atomicity/checker/experiment.ts';
import type { Trial } from '../../../../../src/services/atomicity/checker/trial.ts';
import {
  checkTrials,
  inserted,
  interruption,
  race,
  serial,
  serialRuns,
  times,
  updated,
  withReplies,
} from '../../../../helpers/made-up-trials.ts';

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
  ['a0 b1:409', 1, 'holds'],
  ['a0 b1:429', 1, 'holds'],
  ['a0 b1:409', 3, 'violated'],
  ['a0 b1:404', 1, 'violated'],
  ['a0 b1:500', 1, 'violated'],
  ['a0 b1:500', 3, 'violated'],
  ['a0:409 b1:409', 0, 'holds'],
  ['a0 b1:timeout', 4, 'unknown'],
] as const)('only a conflict may be absent: %s with the total %i: %s', ([pair, n, verdict]) => {
  expect(verdictOf(...times(3, () => race(pair, total(n))))).toBe(verdict);
});

test.for([
  ['a0:500 a0', 1, 'holds'],
  ['a0:500 a0', 2, 'holds'],
  ['a0:500 a0', 0, 'violated'],
  ['a0', 2, 'violated'],
] as const)('each attempt may count once: %s with the total %i: %s', ([attempts, n, verdict]) => {
  expect(
    verdictOf(...times(2, () => serial('a0 a0', total(2))), ...times(3, () => interruption(attempts, total(n)))),
  ).toBe(verdict);
});

describe('a difference that cannot be confirmed prevents a pass', () => {
  test.for([1, 2])('if it occurs %i times', (count) => {
    const { verdict, notes } = checkTrials(losing('a0 b1').slice(0, count - 3));
    expect([verdict, notes]).toEqual(['unknown', expect.stringContaining('a + b differed from all serial orders')]);
  });

  test('if it is in another table each time', () => {
    expect(verdictOf(...times(3, (i) => race('a0 b1', [...total(3), ...total(1, `t${i}`)])))).toBe('unknown');
  });
});

describe('a difference does not count', () => {
  test('if a later serial run has it too', () => {
    expect(checkTrials([...losing('a0 b1'), serial('a0 b1', total(1))]).verdict).toBe('holds');
  });

  test('if a poller that ran while the request stalled has caused it', () => {
    const poll = { job: 'tick', caller: 0, isPoller: true, hasWritten: true, turns: [1, 1], accesses: [] } as const;
    const withPoll = (trial: Trial): Trial => ({ ...trial, actors: [...trial.actors, poll] });
    const run = serial('a0', total(2));
    const [request] = run.experiment.actors;
    const runs = [inOrder(request!, poll), inOrder(poll, request!)].flatMap((experiment) =>
      times(2, () => ({ ...withPoll(run), experiment })),
    );
    const verdicts = [2, 7].map((n) => verdictOf(...runs, ...times(3, () => withPoll(interruption('a0', total(n))))));
    expect(verdicts).toEqual(['holds', 'violated']);
  });

  test('if background work repairs it after an interruption', () => {
    const later = (trial: Trial): Trial => ({ ...trial, experiment: { ...trial.experiment, repairMillis: 5_000 } });
    const trials = [...times(3, () => interruption('a0', total(7))), later(serial('a0', total(1)))];
    expect([1, 7].map((n) => verdictOf(...trials, later(interruption('a0', total(n)))))).toEqual(['holds', 'violated']);
  });
});

describe('no accidental pass', () => {
  const drifting = times(3, (i) => serial('a0', total(10 + i)));

  test.for([
    ['is not repeatable', drifting],
    ['worked at first', [serial('a0:409', [])]],
    ['changed data at first', [serial('a0', [])]],
    ['never succeeded', times(2, () => serial('c0:500', []))],
  ] as const)('an operation that %s', ([reason, trials]) => {
    const { verdict, notes } = checkTrials([...CORRECT, ...trials]);
    expect([verdict, notes]).toEqual(['unknown', expect.stringContaining(reason)]);
  });

  test('hidden state is no violation, and hides none elsewhere', () => {
    expect(checkTrials([...losing('a0 b1'), ...drifting]).verdict).toBe('unknown');
    expect(verdictOf(...drifting, ...losing('c0 d1', 'others'))).toBe('violated');
  });

  test('to accept interruptions does not accept hidden state', () => {
    expect(checkTrials([...CORRECT, ...drifting], { accept: [{ operations: ['a'], reason: 'rare' }] }).verdict).toBe(
      'unknown',
    );
  });

  test('a history that is cut off, has no race, or has no change', () => {
    expect(checkTrials(CORRECT, { isCutOff: true }).verdict).toBe('unknown');
    expect(checkTrials(adding('a0 b1')).verdict).toBe('vacuous');
    const idle = [...serialRuns('a0 b1', () => []), race('a0 b1', [])];
    expect(checkTrials(idle).verdict).toBe('unknown');
    expect(checkTrials(idle, { scope: { readers: ['a', 'b'] } }).verdict).toBe('vacuous');
  });
});

describe('an extra row', () => {
  const twice = (table: string, others = total(1)) => {
    const row = inserted(table, { text: 'paid' });
    return [...serialRuns('a0 a1', () => [...others, row]), ...times(3, () => race('a0 a1', [...others, row, row]))];
  };

  test.for([
    ['it is an effect', twice('effect:charge'), {}],
    ['nothing reads its table', twice('log'), {}],
    ['only a column is accepted', twice('charges'), { accept: [{ column: 'text', reason: 'free text' }] }],
    ['only missing rows are accepted', twice('charges'), { accept: [{ damage: 'missing-row', reason: 'a cache' }] }],
  ] as const)('fails if %s', ([, trials, options]) => {
    expect(checkTrials(trials, options).verdict).toBe('violated');
  });

  test('that is a lock fails only if it never expires', () => {
    const lock = inserted('lock:*', { value: 'held' });
    expect(verdictOf(...times(3, () => interruption('a0:500', [{ ...lock, expires: true }])))).toBe('holds');
    expect(verdictOf(...times(3, () => interruption('a0:500', [lock])))).toBe('violated');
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
  expect(result.notes.includes('differ in totals.age')).toBe(!isAccepted);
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

test.for([
  [[1, 2], 1, 'holds'],
  [[2, 1], 0, 'holds'],
  [[2, 2], 1, 'violated'],
  [[1, 2], 0, 'violated'],
] as const)(
  'replies and rows must fit the same order: the tickets %j, and %i as the last caller: %s',
  ([tickets, last, verdict]) => {
    const row = (caller: number) => [updated('desk', { last: `caller ${caller}` })];
    const runs = serialRuns('a0 a1', (callers) => row(callers.at(-1)!)).map((run) =>
      withReplies(run, { body: 1 }, { body: 2 }),
    );
    const raced = times(3, () => withReplies(race('a0 a1', row(last)), ...tickets.map((body) => ({ body }))));
    expect(checkTrials([...runs, ...raced]).verdict).toBe(verdict);
  },
);

test.for([
  ['a deletion', null, { methods: ['DELETE'], body: { id: 1 } }, 'holds'],
  ['a POST that deletes a row and returns nothing', null, { body: {} }, 'violated'],
  ['the use of a one-time code', null, { body: { ok: true }, status: 403 }, 'violated'],
  ['the redemption of a voucher', null, { body: { amount: 5 } }, 'violated'],
  ['an update', { id: 1, isUsed: true }, { body: {} }, 'violated'],
] as const)('two successes of %s, of which a serial order refuses one', ([, after, reply, verdict]) => {
  const changes = [{ table: 't', key: ['id'], before: { id: 1 }, after }];
  const runs = ['a0', 'a1', 'a0 a1:404', 'a1 a0:404'].flatMap((order) => times(2, () => serial(order, changes)));
  const sent = [{ method: 'methods' in reply ? 'DELETE' : 'POST', url: '/t/1' }];
  const trials = [...runs, ...times(3, () => ({ ...race('a0 a1', changes), exchanges: [sent, sent] }))];
  expect(checkTrials(trials.map((trial) => withReplies(trial, reply, reply))).verdict).toBe(verdict);
});

test.for([
  ['GET', 'holds'],
  ['POST', 'violated'],
] as const)('a missing key that %s creates with a lifetime: %s', ([method, expected]) => {
  const entry = { ...inserted('page:*', { '(key)': 'page:1' }), key: ['(key)'], expires: true } as const;
  const runs = times(2, () => withReplies(serial('c0', [entry]), { methods: [method] }));
  const { verdict, anomalies } = checkTrials([...CORRECT, ...runs, ...times(3, () => interruption('c0', []))]);
  expect(verdict).toBe(expected);
  for (const { message } of anomalies) expect(message).toContain("{ table: 'page:*', damage: 'missing-row'");
});

test('an operation that never ran undisturbed prevents a pass', () => {
  const disturbed = { ...serial('c0', total(1)), isInterleaved: true as const };
  expect(checkTrials([...CORRECT, disturbed])).toMatchObject({
    verdict: 'unknown',
    notes: expect.stringContaining('c was not tested'),
  });
});

test('one serial run that fails does not erase a finding', () => {
  expect(checkTrials([...losing('a0 b1'), serial('a0:500', []), serial('a0', total(1))]).verdict).toBe('violated');
});

test('errors of different requests in one pair are different findings', () => {
  const second = times(3, () => race('b1 a0:500', total(2)));
  expect(
    checkTrials([...adding('a0 b1'), ...times(3, () => race('a0 b1:500', total(1))), ...second]).kinds,
  ).toHaveLength(2);
});

test.each([
  [{ bob: true }, 'missing'],
  [{ bob: true, eve: null }, 'null'],
])('a finding tells a missing field from null: %j', (members, found) => {
  const runs = serialRuns('a0 b1', () => [updated('rooms', { members: { bob: true, eve: true } })]);
  const races = times(3, () => race('a0 b1', [updated('rooms', { members })]));
  expect(checkTrials([...runs, ...races])).toMatchObject({
    anomalies: [
      { message: expect.stringContaining(`in rooms (id 1), members.eve is ${found} (expected true)`) as string },
    ],
  });
});
