import { describe, expect, test } from 'vitest';
import { releasesLockEarly, type Routine } from '../../../../src/services/stores/mariadb/early-release.ts';
import { sqlRequest } from '../../../../src/services/stores/sql/statement.ts';

const LOCK = 'select n into @n from counters for update;';
const WRITE = 'update counters set n = @n + 1;';
const UNLOCK = "do release_lock('counter');";

const procedure = (name: string, code: string): Routine => ({ name, type: 'PROCEDURE', body: `begin ${code} end` });
const isEarly = (sql: string, ...routines: Routine[]): boolean => releasesLockEarly(sqlRequest(sql, 'mysql'), routines);

describe.for([
  [`${LOCK} ${WRITE}`, true],
  [`start transaction; ${LOCK} commit; ${WRITE}`, true],
  [`start transaction; ${WRITE} ${UNLOCK} commit;`, true],
  [`start transaction; ${LOCK} ${WRITE} commit; ${UNLOCK}`, false],
  [`${WRITE} ${UNLOCK}`, false],
  [`${LOCK} select replace('a', 'b', 'c');`, false],
] as const)('%s', ([code, expected]) => {
  test('as a text', () => {
    expect(isEarly(code)).toBe(expected);
  });

  test('in a procedure that a recursive one calls', () => {
    expect(isEarly('call `A`()', procedure('a', 'call a(); call shop.b();'), procedure('b', code))).toBe(expected);
  });
});

test('the transaction of the caller keeps row locks', () => {
  expect(releasesLockEarly({ name: 'call a()', transaction: 1 }, [procedure('a', LOCK + WRITE)])).toBe(false);
});

test('a trigger runs before the commit of its statement', () => {
  const insert = 'insert into orders values (1)';
  expect(isEarly(insert, { name: 'orders', type: 'TRIGGER', body: LOCK + WRITE })).toBe(false);
  expect(isEarly(insert, { name: 'orders', type: 'TRIGGER', body: WRITE + UNLOCK })).toBe(true);
});
