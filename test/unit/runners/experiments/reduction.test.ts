import { expect, test } from 'vitest';
import type { Race } from '../../../../src/checkers/atomicity/experiment.ts';
import { intersect, type Profile } from '../../../../src/runners/experiments/profile.ts';
import { Reduction } from '../../../../src/runners/experiments/reduction.ts';
import { racesOf } from '../../../../src/runners/experiments/schedules.ts';
import { Random } from '../../../../src/workloads/random.ts';
import { race, statement } from '../../../helpers/made-up-trials.ts';

/** The other request changes the results of the queries for `shared`. */
const [SHARED, AGAIN, OWN] = ['SELECT shared FROM t', 'SELECT shared, n FROM t', 'SELECT n FROM t'];
const [FIRST, SECOND, NESTED] = ['UPDATE t SET n = m', 'UPDATE t SET m = n', 'UPDATE t SET n = (SELECT m FROM t)'];
const inTransaction = (...statements: string[]) => ['BEGIN', ...statements, 'COMMIT'];

function profile(statements: readonly string[], checksum = 1): Profile {
  const calls = statements.map((name) => ({
    ...statement(0, name, { name, reply: { text: '', rows: 1, checksum: name.includes('shared') ? checksum : 1 } }),
    occurrence: 0,
    ...(statements[0] === 'BEGIN' && { transaction: 1 }),
  }));
  return { calls, changed: ['t'], durationMillis: 1, tailMillis: 0, picksHost: false };
}

/** The calls at which the first request is held while the other one runs. */
async function holds(statements: readonly string[], { other = 'b', endAlike = true, blocks = false } = {}) {
  const alone = profile(statements);
  const names: string[] = [];
  const reduction = new Reduction({
    profileOf: () => alone,
    observeOrders: async () => ({ asSecond: [0, 1].map(() => profile(statements, 2)), endAlike }),
    async perform(experiment) {
      const [first, second] = (experiment as Race).steps;
      if (first!.request === 0 && !second!.until) names.push(first!.until!.name);
      return race('a0 b1', [], blocks ? [statement(1, FIRST, { fate: 'blocked' })] : []);
    },
  });
  const [one, two] = race(`a0 ${other}1`, []).experiment.requests;
  for (const drawn of racesOf([one!, two!], [alone, alone], new Random('1'))) await reduction.perform(drawn);
  return names;
}

test.for<[string, string[], string[], Parameters<typeof holds>[1]?]>([
  ['nowhere if they use different rows', inTransaction(OWN, FIRST), []],
  ['at its commit if the orders end differently', inTransaction(OWN, FIRST), ['COMMIT'], { endAlike: false }],
  ['at its commit if it races with itself', inTransaction(OWN, FIRST), ['COMMIT'], { other: 'a' }],
  ['after a subquery', inTransaction(NESTED), ['COMMIT']],
  ['between writes that commit by themselves', [OWN, FIRST, SECOND], [SECOND]],
  ['once between two reads of shared data', [SHARED, OWN, AGAIN, FIRST], [AGAIN, FIRST]],
  ['without locks and with all of them', inTransaction(SHARED, FIRST, SECOND), [FIRST, 'COMMIT']],
  ['after each read of shared data', inTransaction(FIRST, SHARED, AGAIN, SECOND), [AGAIN, SECOND, 'COMMIT']],
  ['less often behind a lock', inTransaction(FIRST, SHARED, AGAIN, SECOND), [AGAIN, 'COMMIT'], { blocks: true }],
])('a request is held %s', async ([, statements, expected, options]) => {
  expect(await holds(statements, options)).toEqual(expected);
});

test.for([
  [FIRST, FIRST, 900],
  [FIRST, SECOND, 0],
] as const)('after the late calls %s and %s in two runs, trials wait for %i ms', ([one, other, millis]) => {
  const late = (name: string): Profile => {
    const { calls, ...rest } = profile([name]);
    return { ...rest, calls: [{ ...calls[0]!, isLate: true }], tailMillis: 900 };
  };
  expect(intersect(late(one), late(other)).tailMillis).toBe(millis);
});
