import { expect, test } from 'vitest';
import { defineTest, mariadb, postgres, redis, workloads } from '../../../src/api/index.ts';
import { implementationOf } from '../../../src/definition/nodes/node-definition.ts';
import { confine } from '../../../src/stores/mariadb/confine.ts';
import { isServerWide, nestedStatements } from '../../../src/stores/sql/server-wide.ts';

const NAMES = { database: 'own', aliases: new Set(['shop']), others: new Set(['shop', 'users', 'mysql']) };

test.each([
  ['select 1; drop database shop', true],
  ['alter system set work_mem = 1', true],
  ['do $$ begin if true then create role a; end if; end $$', true],
  ["do $$ begin execute format('alter role %I login', 'a'); end $$", true],
  ['select pg_catalog.pg_terminate_backend(pid) from pg_stat_activity', true],
  ['grant a to b', true],
  ['revoke all on database shop from a', true],
  ['grant select on t to a', false],
  ['alter table t drop role', false],
  ["insert into t values ('drop database shop')", false],
  ['copy t to stdout', false],
])('in PostgreSQL, %s is server-wide: %s', (sql, expected) => {
  expect([...nestedStatements(sql, 'postgres')].some((tokens) => isServerWide(tokens, 'postgres'))).toBe(expected);
});

test.each([
  ['select `shop`.`t`.`id` from `shop`.`t`', 'select `own`.`t`.`id` from `own`.`t`'],
  ["use shop; update shop.shop set shop.name = 'shop.t'", "use own; update own.shop set shop.name = 'shop.t'"],
  ['create index i on shop.shop (id)', 'create index i on own.shop (id)'],
  [
    "select 1 from information_schema.tables where table_schema = 'shop' and table_name = 'shop'",
    "select 1 from information_schema.tables where table_schema = 'own' and table_name = 'shop'",
  ],
])('in MySQL, %s becomes %s', (sql, expected) => {
  expect(confine(sql, NAMES)).toBe(expected);
});

test.each([
  'select users.id from users join shop on shop.id = 1',
  'start transaction',
  'select 1 from mysql.time_zone',
  'set @a = @@global.sql_mode',
])('in MySQL, %s passes', (sql) => {
  expect(confine(sql, NAMES)).toBe(sql);
});

test.each([
  'use users',
  'delete from users.users',
  'drop table t, users.users',
  'update t, mysql.user set n = 1',
  "prepare s from 'delete from shop.t'",
  '/*!40000 drop database shop */',
  'set @a = 1, @@global.sql_mode = 0',
  'kill 7',
  'set statement max_statement_time = 1 for flush tables',
  'create procedure p() begin flush tables; end',
  'create procedure p() drop database shop',
])('in MySQL, %s is refused', (sql) => {
  expect(() => confine(sql, NAMES)).toThrow('was not sent');
});

test.each([
  ['create table t (n int) ENGINE=MEMORY', true],
  ["set default_storage_engine = 'memory'", true],
  ['create table t (memory int) engine = InnoDB', false],
])('whether a restart of MariaDB loses the effect of %s', (sql, isLost) => {
  expect(implementationOf(mariadb()).uncacheable!.test(sql)).toBe(isLost);
});

test('what a running server cannot honour is refused', async () => {
  const url = 'postgres://localhost';
  const rest = { workload: workloads.healthCheck(), client: () => ({ check: () => Promise.resolve() }) };
  const nodes = { db: postgres({ url }) };
  expect(() => postgres({ url, settings: { fsync: 'off' } })).toThrow('"settings" does not apply');
  expect(() => postgres({ url: `${url}?sslmode=require` })).toThrow('without TLS');
  expect(() => mariadb({ url })).toThrow('must have the form mysql:');
  expect(() => redis({ url: 'redis://localhost/shop' })).toThrow('must have the form redis:');
  expect(() => defineTest({ ...rest, nodes, targets: ['db'] })).toThrow('only network faults');
  expect(() => defineTest({ ...rest, nodes, live: { proxies: false } })).toThrow('through proxies');
  await expect(implementationOf(nodes.db).prepare!({ role: 'db', directory: '.' })).rejects.toThrow(
    'cannot be simulated',
  );
});
