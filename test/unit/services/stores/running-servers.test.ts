import { expect, test } from 'vitest';
import { defineTest, mariadb, postgres, redis, workloads } from '../../../../src/api/index.ts';
import { implementationOf } from '../../../../src/services/definition/nodes/node-definition.ts';
import { confine } from '../../../../src/services/stores/mariadb/gateway.ts';
import { isServerWideScript } from '../../../../src/services/stores/redis/gateway.ts';
import { isServerWide, nestedStatements } from '../../../../src/services/stores/sql/server-wide.ts';

const NAMES = { database: 'own', aliases: new Set(['shop']), others: new Set(['shop', 'users', 'mysql', 'old']) };

test.each([
  ['select 1; drop database shop', true],
  ['alter system set work_mem = 1', true],
  ['do $$ begin if true then create role a; end if; end $$', true],
  ["do $$ begin execute format('alter role %I login', 'a'); end $$", true],
  ['select pg_catalog.pg_terminate_backend(pid) from pg_stat_activity', true],
  ['grant a to b', true],
  ['revoke all on database shop from a', true],
  ['update pg_database set datistemplate = datistemplate', true],
  ['UPDATE ONLY pg_catalog."pg_authid" a SET rolname = rolname', true],
  ['with gone as (delete from pg_db_role_setting where false returning 1) select 1', true],
  ['do $$ begin if false then insert into pg_auth_members select * from pg_auth_members; end if; end $$', true],
  ['copy pg_shdescription from stdin', true],
  ['update t set n = 1 from pg_database where datname = current_database()', false],
  ['delete from t using pg_roles r where r.oid in (select datdba from pg_database)', false],
  ['create table t as select * from pg_database', false],
  ['do $$ begin if not exists (select from pg_roles) then delete from t; end if; end $$', false],
  ['update pg_index set indisvalid = indisvalid', false],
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
  'create trigger a after delete on t for each row insert into log values (old.id)',
  'create trigger a after update on t for each row begin do 1; if old.n > new.n then do 2; end if; end',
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
  'select lastval(old.numbers)',
  'select previous value for users.numbers from users',
  'create trigger a after delete on old.t for each row do 1',
  'create trigger a after delete on t for each row delete from old.t where false',
  'set statement max_statement_time = 1 for flush tables',
  'create procedure p() begin flush tables; end',
  'create procedure p() drop database shop',
])('in MySQL, %s is refused', (sql) => {
  expect(() => confine(sql, NAMES)).toThrow('was not sent');
});

test('in MySQL, a string may end with a backslash if the session has no escapes', () => {
  const sql = String.raw`select 'C:\' from users.users where name = 'a'`;
  expect(() => confine(sql, NAMES, true)).toThrow('refers to the database users');
  const escaped = String.raw`select 'it\'s from users.users'`;
  expect(confine(escaped, NAMES)).toBe(escaped);
});

test.each([
  ["redis.call('SELECT', 9)", true],
  ['local rcall = redis.call\nrcall("select", 9)', true],
  ["pcall(redis.call, 'select', 9)", true],
  ["redis.call('copy', KEYS[1], KEYS[2], 'DB', 9)", true],
  ["redis.call('copy', KEYS[1], KEYS[2])", false],
  ["local rcall = redis.call\nrcall('set', 'move', 1); note('move')", false],
])('in Redis, the script %s is server-wide: %s', (script, expected) => {
  expect(isServerWideScript(script)).toBe(expected);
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
