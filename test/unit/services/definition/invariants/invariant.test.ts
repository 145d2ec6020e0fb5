import assert from 'node:assert/strict';
import { expect, test } from 'vitest';
import type { Verdict, Violated } from '../../../../../src/checkers/core/verdict.ts';
import { invariant } from '../../../../../src/services/definition/invariants/invariant.ts';
import type { InvariantContext } from '../../../../../src/services/definition/invariants/invariant-context.ts';
import { InvalidTestError } from '../../../../../src/support/errors.ts';
import { defineWorkload } from '../../../../../src/workloads/define-workload.ts';
import {
  finalRead,
  observed,
  refused,
  serviceHistory,
  succeeded,
  timedOut,
} from '../../../../helpers/service-history.ts';

const WORKLOAD = defineWorkload({ add: {}, list: { access: 'read', final: true } });

type Check = (context: InvariantContext) => unknown;
type Steps = Parameters<typeof serviceHistory>[1][];

function decide(check: Check, steps: Steps, options = {}): Verdict {
  return invariant('It is so', check as () => void, options).check(serviceHistory(WORKLOAD, ...steps));
}

const messageOf = (verdict: Verdict): string => (verdict.verdict === 'violated' ? verdict.anomalies[0].message : '');
const add = (item: number) => succeeded('add', item);
const list = (...items: number[]) => finalRead('list', items);

const noLoss: Check = ({ ok, final }) => ok('add').every(({ input }) => final('list').includes(input));
const careless: Check = ({ ok, final }) => final('list').length === ok('add').length;
const careful: Check = ({ possible, final }) => final('list').length <= possible('add').length;

test.each<[string, string, Check, Steps]>([
  ['holds', 'nothing is lost', noLoss, [add(1), refused('add', 2, 'full'), list(1)]],
  ['violated', 'an item is lost', noLoss, [add(1), add(2), list(1)]],
  ['violated', 'only a later final read lacks it', noLoss, [add(1), list(1), list()]],
  ['violated', 'it is lost beside an unknown outcome', noLoss, [add(1), timedOut('add', 2), list(2)]],
  ['holds', 'a write follows a final read', noLoss, [add(1), list(1), add(2), list(1, 2)]],
  ['violated', 'such a write hides no loss', noLoss, [add(1), list(), add(2)]],
  ['unknown', 'no final read succeeded', noLoss, [add(1), succeeded('list', null, [1])]],
  ['unknown', 'an unknown outcome explains it', careless, [timedOut('add', 1), timedOut('add', 2), add(3), list(1, 3)]],
  ['holds', 'the check allows for that', careful, [timedOut('add', 1), list(1)]],
  ['violated', 'a refused write took effect', careful, [refused('add', 1, 'full'), list(1)]],
  ['vacuous', 'the check reads nothing', () => true, [add(1)]],
  [
    'vacuous',
    'its effect was never recorded',
    ({ ok, effects }) => effects('mail').length <= ok('add').length,
    [add(1)],
  ],
  [
    'violated',
    'an effect is wrong',
    ({ effects }) => effects('mail')[0]!.host === 'b',
    [observed('a', 'effect:mail', 1)],
  ],
  [
    'holds',
    'it reads the setup',
    ({ ok, setup }) => ok('add').length === setup,
    [observed('nemesis', 'setup', 1), add(1)],
  ],
])('an invariant is %s if %s', (verdict, _, check, steps) => {
  expect(decide(check, steps).verdict).toBe(verdict);
});

test('a check cannot hide a missing final read by catching its error', () => {
  expect(decide(({ final }) => assert.throws(() => final('list')), [add(1)]).verdict).toBe('unknown');
});

test('a check cannot change the history', () => {
  const history = serviceHistory(WORKLOAD, list(2, 1));
  invariant('sorted', ({ final }) => void final('list').sort()).check(history);
  expect(history.invocations[0]!.completion!.value).toEqual([2, 1]);
});

test.each<[string, Check]>([
  ['it returned a promise', async () => assert.fail()],
  ['it returned [', ({ ok }) => ok('add').filter(() => false)],
  ['TypeError', ({ ok }) => ok('add')[1]!.input === 1],
  ['Did you mean "add"?', ({ ok }) => ok('adds').length > 0],
  ['"rows" needs a query', ({ rows }) => rows.length === 0],
])('"%s" is an error of the test, not a verdict', (message, check) => {
  expect(() => decide(check, [add(1)])).toThrow(InvalidTestError);
  expect(() => decide(check, [add(1)])).toThrow(message);
});

test('a violation cites the operation at which the check stopped', () => {
  const items = [1, 2, 3, 4, 5, 6, 7, 8];
  const verdict = decide(noLoss, [...items.map(add), list(...items.filter((item) => item !== 3))]);
  // The third operation, and the read after all eight.
  expect(verdict).toMatchObject({ anomalies: [{ operations: [4, 5, 16, 17] }] });
});

test('a violation names the operations of unknown outcome that the check left out', () => {
  const message = messageOf(decide(noLoss, [add(1), timedOut('add', 2), list()]));
  expect(message).toContain("ignored 1 operation of unknown outcome; if they matter, use possible('add')");
});

test('a failed assertion shows its line and its values', () => {
  const byNode = messageOf(decide(({ final }) => assert.deepEqual(final('list'), [7]), [list(8)]));
  expect(byNode).toMatch(/invariant\.test\.ts:\d+.*- \[7\]\n +\+ \[8\]/s);
  expect(messageOf(decide(({ final }) => expect(final('list')).toEqual([7]), [list(8)]))).toContain('- [7]\n  + [8]');
});

test('the rows are those of its own query', () => {
  const answer = (sql: string, result: object) => observed('db', 'final-query', { sql, ...result });
  const decideRows = (...steps: Steps) => decide(({ rows }) => rows.length === 0, steps, { sql: 'q' }).verdict;
  expect(decideRows(answer('other', { rows: [{}] }), answer('q', { rows: [] }))).toBe('holds');
  expect(decideRows(answer('q', { rows: [{}] }))).toBe('violated');
  expect(decideRows(answer('q', { failure: 'timeout' }))).toBe('unknown');
  expect(decideRows(add(1))).toBe('unknown');
  expect(() => decideRows(answer('q', { invalid: 'syntax error' }))).toThrow('its query is invalid: syntax error');
});

test('a misspelled effect makes a check vacuous, also beside one that was recorded', () => {
  const check: Check = ({ effects }) => effects('mails').length <= effects('mail').length;
  expect(decide(check, [observed('a', 'effect:mail', 1)])).toMatchObject({
    verdict: 'vacuous',
    reason: expect.stringContaining('the effect "mails", which no process recorded'),
  });
});

const allSent: Check = ({ ok, effects }) => {
  const sent = new Set(effects('sent').map(({ value }) => value));
  return ok('add').every(({ input }) => sent.has(input));
};

test('a violation without any effect of its name lists the other names', () => {
  expect(messageOf(decide(allSent, [add(1), observed('a', 'effect:send', 1)]))).toContain('other effects: send.');
});

test('a violation cites the last item of a long list if that one decides', () => {
  const steps = [1, 2, 3, 4, 5, 6, 7].flatMap((item) => [add(item), observed('a', 'effect:sent', item)]);
  expect(messageOf(decide(allSent, [...steps, add(99)]))).toMatch(/It fails for [^.]* of 99/);
});

/** The inputs of the additions that a violation cites. */
function citedInputs(check: Check, steps: Steps): readonly unknown[] {
  const { anomalies } = decide(check, steps) as Violated;
  return serviceHistory(WORKLOAD, ...steps)
    .invocations.filter(({ invoke }) => invoke.f === 'add' && anomalies[0].operations.includes(invoke.index))
    .map(({ invoke }) => invoke.value);
}

test('a plain false cites the two writes that created a duplicate, and not those that updated it', () => {
  const names = ['a', 'b', 'c', 'b', 'd', 'd'];
  const items = names.map((name, i) => ({ name, id: 100 + i, state: 'new' }));
  const writes = [...items, ...items].map((item, step) => succeeded('add', { name: item.name, step }, item));
  const isUnique: Check = ({ final }) => {
    const stored: typeof items = final('list')['items'];
    return new Set(stored.map(({ name }) => name)).size === stored.length;
  };
  expect(citedInputs(isUnique, [...writes, finalRead('list', { items })])).toMatchObject([{ step: 1 }, { step: 3 }]);
});

test('a value that only one side of a comparison has leads to its write', () => {
  const all = [11, 12, 13, 14, 15, 16, 17, 18];
  const areEqual: Check = ({ ok, final }) =>
    assert.deepEqual(
      final('list'),
      ok('add').map(({ input }) => input),
    );
  expect(citedInputs(areEqual, [...all.map(add), list(...all.filter((item) => item !== 15))])).toEqual([15]);
});

test('a diff is JSON, and ignores the order of fields; other values keep their message', () => {
  const text = 'x'.repeat(80);
  const compare = (actual: unknown, expected: unknown) =>
    messageOf(decide(() => assert.deepEqual(actual, expected), []));
  expect(compare({ text, paid: null }, { paid: 1, text }).match(/[-+] +".*/g)).toEqual([
    '-   "paid": 1,',
    '+   "paid": null,',
  ]);
  expect(compare(new Set([1]), new Set([2]))).toContain('Set(1)');
});
