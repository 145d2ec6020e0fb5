import { describe, expect, test } from 'vitest';
import { checkTrials, race, serial, serialRuns, updated, withReplies } from '../../../../helpers/made-up-trials.ts';
import { A, B, HELD, JOB, POLL, read, scripted, withActor, write } from '../../../../helpers/scripted-trials.ts';

const CHANGES = [updated('t', { n: 1 })];
/** These pass, so any other verdict is due to the trials that a test adds. */
const CORRECT = [...serialRuns('x0 x1', () => CHANGES), race('x0 x1', CHANGES)];
/** Any operation that writes must also have run together with itself. */
const TWICE = serial('a0 a1', CHANGES);
const check: typeof checkTrials = (trials, options) => checkTrials([...CORRECT, ...trials], options);
const unknown = (reason: string) => ({ verdict: 'unknown', notes: expect.stringContaining(reason) });

describe.for([
  ['b', B],
  ['the job of a (work)', JOB],
] as const)('a conflict with %s', ([name, other]) => {
  const run = scripted([A, other], [read(0, 't'), write(0, 't'), write(1, 't')], CHANGES);
  const unraced = unknown(`a and ${name} use the same data`);

  test('needs a race, except in a case', () => {
    const raced = scripted([A, other], [read(0, 't'), write(1, 't'), write(0, 't', HELD)], CHANGES);
    expect(check([TWICE, run])).toMatchObject(unraced);
    expect(check([TWICE, run, raced]).verdict).toBe('holds');
    expect(check([TWICE, run], { scope: { isCase: true } }).verdict).toBe('holds');
  });

  test('is not covered by a race in which that actor never appeared', () => {
    const alone = scripted([A], [read(0, 'u'), write(0, 'u')], CHANGES);
    const missed = scripted([A, other], [read(0, 't'), write(0, 't', HELD)], CHANGES);
    expect(check([TWICE, run, alone, missed])).toMatchObject(unraced);
  });

  test('needs no race if only one call conflicts', () => {
    expect(check([TWICE, scripted([A, other], [read(0, 'u'), write(0, 't'), write(1, 't')], CHANGES)]).verdict).toBe(
      'holds',
    );
  });
});

test.for([
  [1, 'unknown'],
  [2, 'holds'],
] as const)('an unraced job that call %i of 2 has queued: %s', ([readyTurn, verdict]) => {
  const run = scripted([A, JOB], [write(0, 't'), write(0, 't'), write(1, 't')], CHANGES);
  expect(check([TWICE, withActor(run, 1, { readyTurn })]).verdict).toBe(verdict);
});

test('two operations that write the same table must have run together', () => {
  const runsOf = (operation: string, table: string) => [
    scripted([{ ...A, operation }], [write(0, table)], CHANGES),
    serial(`${operation}0 ${operation}1`, CHANGES),
  ];
  const apart = [...runsOf('a', 't'), ...runsOf('b', 't')];
  expect(check(apart)).toMatchObject(unknown('a and b use the same data'));
  expect(check([...apart, serial('b0 a1', CHANGES)]).verdict).toBe('holds');
  expect(check([...runsOf('a', 't'), ...runsOf('b', 'u')]).verdict).toBe('holds');
});

describe('an operation that changes nothing', () => {
  const idle = withReplies(serial('a0', []), { body: 'denied' });

  test('prevents a pass, and its reply is shown', () => {
    expect(check([idle])).toMatchObject(
      unknown('a never changed anything, so it was not tested. Its reply was "denied"'),
    );
  });

  test('passes if "readers" lists it', () => {
    expect(check([idle], { scope: { readers: ['a'] } }).verdict).toBe('holds');
    expect(check([idle], { scope: { readers: ['x'] } }).verdict).toBe('unknown');
  });

  test('passes if it sends only GET', () => {
    expect(check([withReplies(idle, { methods: ['GET'] })]).verdict).toBe('holds');
    expect(check([withReplies(idle, { methods: ['GET', 'POST'] })]).verdict).toBe('unknown');
  });

  test('passes if its reply depends on another operation', () => {
    const later = (body: string) => withActor(serial('x1 a0', CHANGES), 1, { body, hasWritten: false });
    expect(check([idle, later('found')]).verdict).toBe('holds');
    expect(check([idle, later('denied')]).verdict).toBe('unknown');
  });
});

test('a rare job prevents a pass if it writes a table that operations change, other than a queue', () => {
  const writing = (table: string) => ({ limits: { rareJobs: [{ job: 'sweep', writes: [table] }] } });
  expect(check([], writing('t'))).toMatchObject(unknown('writes t ran too rarely to be raced (sweep)'));
  expect(check([], writing('u'))).toMatchObject({
    verdict: 'holds',
    notes: expect.stringContaining('1 kind of infrequent'),
  });
  expect(check([], { ...writing('t'), untestedTimers: ['t'] })).toMatchObject({
    verdict: 'holds',
    notes: expect.stringContaining('infrequent timers that write to t'),
  });
  const claim = scripted([POLL], [read(0, 't', { locks: true, skipsLocked: true })]);
  expect(check([claim], writing('t')).verdict).toBe('holds');
});
