import { expect, test } from 'vitest';
import type { Profile } from '../../../../src/runners/experiments/profile.ts';
import { interruptionsOf, racesOf } from '../../../../src/runners/experiments/schedules.ts';
import { sqlRequest } from '../../../../src/stores/sql/statement.ts';
import { Random } from '../../../../src/workloads/random.ts';

const [READ, WRITE, LOG] = ['SELECT n FROM t', 'UPDATE t SET n = m', 'INSERT INTO log DEFAULT VALUES'] as const;
const [A, B] = [
  { operation: 'a', caller: 0, instance: 0 },
  { operation: 'b', caller: 1, instance: 1 },
];

function profile(...statements: string[]): Profile {
  const calls = statements.map((name, i) => ({
    ...sqlRequest(name, 'postgres'),
    name,
    to: 'db',
    occurrence: statements.slice(0, i).filter((one) => one === name).length,
    ...(i <= statements.indexOf('COMMIT') && { transaction: 1 }),
  }));
  const changed = calls.flatMap(({ name, writes }) => (name.startsWith('CALL') ? ['t'] : writes));
  return { calls, changed, durationMillis: 1, tailMillis: 0, picksHost: false };
}

const races = (one: Profile, other: Profile, seed = '1') => racesOf([A, B], [one, other], new Random(seed));

/** The calls at which a request is held while the other one runs to its end. */
const holds = (one: Profile, other: Profile, side = 0) =>
  races(one, other).flatMap(({ steps: [first, second] }) =>
    first!.request === side && !second!.until ? [first!.until!.name] : [],
  );

test.for<[string, string[], string[]]>([
  ['between a read and a write', [READ, WRITE], [WRITE]],
  ['before its commit', ['BEGIN', READ, WRITE, 'COMMIT'], [WRITE, 'COMMIT']],
  ['before a write that depends on shared data', [READ, LOG], [LOG]],
  ['before a procedure', [READ, 'CALL settle()'], ['CALL settle()']],
  [
    'not at reads of other tables, or after its last write',
    [READ, 'SELECT n FROM u', WRITE, 'SELECT m FROM t'],
    [WRITE],
  ],
  ['only in the first turns of a loop', [READ, ...Array<string>(50).fill(WRITE)], [WRITE, WRITE, WRITE]],
])('either request is held %s', ([, statements, expected]) => {
  expect(holds(profile(...statements), profile(WRITE))).toEqual(expected);
  expect(holds(profile(WRITE), profile(...statements), 1)).toEqual(expected);
});

test('requests that commute are not raced, unless a trigger connects them', () => {
  expect(races(profile(READ), profile(READ, WRITE))).toEqual([]);
  expect(races(profile(READ, WRITE, LOG), profile(LOG))).toEqual([]);
  expect(holds(profile(READ, WRITE), { ...profile(LOG), changed: ['log', 't'] })).toEqual([WRITE]);
});

test('statements that check and write are released together', () => {
  const next = 'INSERT INTO u SELECT max(n) FROM u';
  const all = races(profile(WRITE, next), profile(WRITE, next));
  expect(all.map(({ steps }) => steps.map(({ until }) => until?.name))).toContainEqual([next, next]);
});

test('races run on two instances, and on one', () => {
  const picking = { ...profile(READ, WRITE), picksHost: true };
  const instances = races(picking, picking).map(({ requests }) => requests.map(({ instance }) => instance).join());
  expect(new Set(instances)).toEqual(new Set(['0,1', '0,0']));
});

test('the seed decides the schedules', () => {
  const long = profile(READ, WRITE, WRITE, WRITE);
  expect(races(long, long)).toEqual(races(long, long));
  expect(new Set(['1', '2', '3', '4'].map((seed) => JSON.stringify(races(long, long, seed)))).size).toBeGreaterThan(1);
});

test('each write is lost, and the reply of each durable one', () => {
  const all = interruptionsOf(A, profile('BEGIN', READ, WRITE, 'COMMIT', LOG));
  const names = (what: string) => all.filter(({ loses }) => loses === what).map(({ at }) => at.name);
  expect(names('call')).toEqual([WRITE, 'COMMIT', LOG]);
  expect(names('reply')).toEqual(['COMMIT', LOG]);
});
