import { isDeepStrictEqual } from 'node:util';
import { expect, test } from 'vitest';
import { checkClaim } from '../../../../../src/checkers/core/claims/check-claim.ts';
import { type Score, scoreRuns } from '../../../../../src/checkers/core/claims/scorecard.ts';
import { invariant } from '../../../../../src/services/definition/invariants/invariant.ts';
import type {
  InvariantContext,
  InvariantOptions,
} from '../../../../../src/services/definition/invariants/invariant-context.ts';
import { linearizableModel } from '../../../../../src/services/definition/model/linearizable-model.ts';
import { defineWorkload } from '../../../../../src/workloads/define-workload.ts';
import { finalRead, observed, serviceHistory, succeeded } from '../../../../helpers/service-history.ts';

const WORKLOAD = defineWorkload({ open: {}, list: { access: 'read', final: true } });
const HOLDS = invariant('another one', ({ ok }) => ok('open').length > 0);

type Check = (context: InvariantContext) => unknown;
type Steps = Parameters<typeof serviceHistory>[1][];

/** The score of runs with this invariant beside one that holds. */
function score(check: Check, runs: readonly Steps[], options: InvariantOptions = {}): Score {
  const claim = { guarantees: [invariant('it', check as () => void, options), HOLDS], tradeoffs: [] };
  const open = succeeded('open', { owner: 'ada' }, { id: 1 });
  return scoreRuns(
    runs.map((steps, seed) => ({ seed, claimResult: checkClaim(serviceHistory(WORKLOAD, open, ...steps), claim) })),
  );
}

const list = (...items: object[]) => finalRead('list', items);
const ACCOUNTS = list({ balance: -1, limits: { daily: 5 } }, { balance: 2, limits: {}, closedAt: 3 });
const MAIL = observed('api', 'effect:mail', { to: 'ada' });
const answer = (tables: object, ...rows: object[]) => observed('db', 'final-query', { sql: 'q', rows, tables });

test.each<[string, Check]>([
  [
    '"balanse", which no output of list has there (found: balance, limits, closedAt)',
    ({ final }) => !final('list').some((one) => one.balanse < 0),
  ],
  [
    '"dayly"',
    ({ final }) =>
      !final('list')
        .map(({ limits }) => limits)
        .some(({ dayly }) => dayly < 0),
  ],
  [
    '"daily"',
    ({ final }) =>
      !final('list')
        .sort((a, b) => a.balance - b.balance)
        .some(({ daily }) => daily < 0),
  ],
  ['"lenght"', ({ final }) => !(final('list')['lenght'] > 1)],
  ['"id", which no input of open has', ({ ok }) => ok('open').every(({ input }) => input.id !== 1)],
  ['"to", which no effect has', ({ effects }) => effects('mail').every((one) => Reflect.get(one, 'to') !== 'ada')],
  ['"too", which no value of the effect mail has', ({ effects }) => effects('mail').every(({ value }) => !value.too)],
  ['"lenght", which no result of filter() has', ({ ok }) => !Reflect.get(ok('open').filter(Boolean), 'lenght')],
  [
    '"balanse", which no result of map() has',
    ({ final }) =>
      !final('list')
        .map((one) => ({ ...one }))
        .some((one) => one.balanse < 0),
  ],
  ['never returns a result: some(', ({ final }) => !final('list').some(({ balance }) => void (balance < 0))],
  [
    'every() only on empty lists',
    ({ final }) =>
      final('list')
        .filter(({ balance }) => balance > 9)
        .every(() => false),
  ],
  ['returned nothing', ({ final }) => void final('list').every(({ balance }) => balance > 0)],
  ["only empty lists, such as failed('open')", ({ failed }) => failed('open').every(() => false)],
])('a test does not pass: %s', (reason, check) => {
  expect(score(check, [[MAIL, ACCOUNTS]])).toMatchObject({
    verdict: 'vacuous',
    guarantees: [{ reason: expect.stringContaining(reason) }, { verdict: 'holds' }],
  });
});

test.each<[string, Check, InvariantOptions?]>([
  ['a field that only an unread item has', ({ final }) => final('list')[0].closedAt === undefined],
  ['an optional field', ({ final }) => final('list').every(({ error }) => !error), { optional: ['error'] }],
  ['an optional effect', ({ effects }) => effects('alarm').length === 0, { optional: ['alarm'] }],
  ['a test with "in"', ({ final }) => final('list').every((one) => !('password' in one))],
  ['a key from the data', ({ ok, final }) => ok('open').every(({ input }) => !final('list')[0].limits[input.owner])],
  ['a count of failures', ({ failed }) => failed('open').length === 0],
  ['one operation in two lists', ({ ok, possible }) => ok('open').every((one) => possible('open').includes(one))],
  [
    'a predicate that finds nothing',
    ({ ok, final }) => !ok('open').some(() => final('list').find(({ balance }) => balance > 9)),
  ],
  ['one empty list of two', ({ ok, failed }) => ok('open').every(Boolean) && failed('open').every(Boolean)],
  ['JSON', ({ final }) => JSON.stringify(final('list')).includes('daily')],
  ['a deep comparison', ({ final }) => isDeepStrictEqual(final('list')[1].limits, {})],
  ['expect', ({ final }) => (expect(final('list')[0].limits).toEqual({ daily: 5 }), true)],
  ['a clone', ({ final }) => structuredClone(final('list')).length === 2],
  ['the identity of items', ({ final }) => final('list').every((one, i) => final('list').indexOf(one) === i || one.x)],
])('an invariant with %s holds', (_, check, options) => {
  expect(score(check, [[ACCOUNTS]], options).verdict).toBe('holds');
});

test('a field counts if any run has it, and runs that never read it do not outvote its absence', () => {
  const check: Check = ({ final }) => final('list').every((one) => !one.isOpen || !(one.debt > 0));
  const [unread, absent, present] = [{ isOpen: false }, { isOpen: true }, { isOpen: true, debt: 0 }].map((one) => [
    list(one),
  ]);
  expect(score(check, [unread!, absent!]).verdict).toBe('vacuous');
  expect(score(check, [absent!, present!, absent!]).verdict).toBe('holds');
});

test('an empty final list proves its length, but nothing about its items', () => {
  expect(score(({ final }) => final('list').length === 0, [[list()]]).verdict).toBe('holds');
  expect(score(({ final }) => final('list').every(({ balance }) => balance > 0), [[list()]]).verdict).toBe('vacuous');
});

test('a violation names an absent field', () => {
  const { guarantees } = score(({ final }) => final('list').every((one) => one.balanse > -5), [[ACCOUNTS]]);
  expect(guarantees[0]!.anomalies[0]!.message).toContain('It reads the field "balanse"');
});

test.each<[string, () => unknown]>([
  ['false', () => false],
  ['a promise', () => Promise.resolve()],
])('returning %s to forEach is an error, even if the check returns true', (result, visit) => {
  expect(() => score(({ ok }) => (ok('open').map(Boolean).forEach(visit), true), [[]])).toThrow(
    `forEach callback returned ${result}`,
  );
});

test.each<[string, object, string[]]>([
  ['holds', { orders: true }, []],
  ['vacuous', { orders: true, refunds: false }, []],
  ['holds', { outbox: false }, ['outbox']],
  ['vacuous', {}, []],
  ['holds', {}, ['rows']],
])('a query without rows is %s on the tables %j, if %j is optional', (verdict, tables, optional) => {
  expect(score(({ rows }) => rows.length === 0, [[answer(tables)]], { sql: 'q', optional }).verdict).toBe(verdict);
});

test('a misspelled column is found', () => {
  const runs = [[answer({ orders: true }, { total: -1 })]];
  expect(score(({ rows }) => !rows.some(({ totl }) => totl < 0), runs, { sql: 'q' }).verdict).toBe('vacuous');
});

test('a model that expects nothing of a read is vacuous', () => {
  const model = linearizableModel({ initial: {}, operations: { open: () => 1, list: () => undefined } });
  expect(model.check(serviceHistory(WORKLOAD, succeeded('open', 1), ACCOUNTS)).verdict).toBe('vacuous');
});
