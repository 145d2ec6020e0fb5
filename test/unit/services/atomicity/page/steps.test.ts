import { expect, test } from 'vitest';
import { shortText } from '../../../../../src/report/html/case/short-sql.ts';
import type { Finding } from '../../../../../src/services/atomicity/checker/findings.ts';
import type { TrialCall } from '../../../../../src/services/atomicity/checker/trial.ts';
import { callRowsOf } from '../../../../../src/services/atomicity/page/steps.ts';

function call(actor: number, kind: TrialCall['kind'], table = '', transaction?: number): TrialCall {
  const text = `${actor} ${kind} ${table}`.trim();
  const tables = { reads: [table], writes: kind === 'write' ? [table] : [] };
  return {
    from: 'api',
    to: 'db',
    connection: actor,
    actor,
    turn: 0,
    occurrence: 0,
    kind,
    name: text,
    text,
    ...tables,
    ...(transaction && { transaction }),
  };
}

test('a long trial shows only the calls that lead to its difference, with their transactions', () => {
  const calls = [
    ...Array.from({ length: 20 }, () => call(0, 'read', 'settings')),
    call(0, 'read', 'orders'),
    ...[call(1, 'begin', '', 1), call(1, 'write', 'orders', 1), call(1, 'write', 'log', 1), call(1, 'commit', '', 1)],
    ...[call(0, 'write', 'orders'), call(0, 'read', 'orders')],
  ];
  const finding = { trial: { calls, reads: ['orders'] }, differences: [{ table: 'orders' }], diagnosis: { calls: [] } };
  const steps = callRowsOf(finding as unknown as Finding);
  expect(steps.flatMap((step) => step.calls)).toEqual(calls);
  expect(steps.map((step) => (step.isRelevant ? step.calls[0]!.text : step.calls.length))).toEqual([
    20,
    '0 read orders',
    '1 begin',
    '1 write orders',
    1,
    '1 commit',
    '0 write orders',
    1,
  ]);
});

test.each([
  [`SELECT "t"."a" FROM "t" WHERE "t"."b" = '{"c":1}'`, `SELECT a FROM t WHERE b = '{"c":1}'`],
  ['SELECT `p`.`a` FROM `t` JOIN `t` p', 'SELECT p.a FROM t JOIN t p'],
  ['POST /t {"a":1}', 'POST /t {"a":1}'],
])('%s is shown as %s', (text, shown) => {
  expect(shortText({ ...call(0, 'read', 't'), text })).toBe(shown);
});
