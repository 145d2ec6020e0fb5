import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { sqlRequest } from '../../../../src/services/stores/sql/statement.ts';
import type { Dialect } from '../../../../src/services/stores/sql/tokens.ts';

/** Each line has a query, its kind, the tables that it reads and those that it writes. */
const FACTS = {
  postgres: `
    select 1 | other | |
    SELECT count(*) FROM Public.Orders o, "My ""T" join c using (id) left join d on f = 1, e | read | My "T,c,d,e,orders |
    select * from (a join b on case when x then 1 end = 1), (select 1 from c) s, lateral unnest(y), d order by 1, z | read | a,b,c,d |
    select extract(year from t), x is distinct from y, (select 1 from b) from only a where 'from c' in (table d) | read | a,b,d |
    select * from a, (values (1), (2)) as v(n), b /* from /* c */ from d */ where n = $x$ from e $x$ | read | a,b |
    select delete, load, replace(x, 'a', 'b') from a join b on load = 1, c for no key update of a skip locked | read | a,b,c |
    select * from delayed join ignore on true | read | delayed,ignore |
    with x as (delete from a returning *), y(n) as (update b set n = 1) insert into c select * from x | write | a,b | a,b,c
    with a as (select * from a), b as (table a) select * from b, c, (with c as (select 1) table c) d | read | a,c |
    select to_stock(1) | write | |
    select to_char(now(), 'Y'), jsonb_build_object() | other | |
    notify jobs | write | |
    select pg_notify('jobs', '') | write | |
    insert into a (x, y) values (1, 2) returning x, y | write | | a
    insert into a(x) values (1) on conflict (x) do update set x = 2, y = 3 | write | a | a
    update a set x = 1, y = 2 from b, c where true | write | a,b,c | a
    delete from a using b, c | write | a,b,c | a
    merge into a using b on true when matched then update set x = 1 when not matched then insert values (1) | write | a,b | a
    truncate table a, b | write | a,b | a,b
    copy a (x) from stdin | write | | a
    copy a (x) to stdout with (format csv) | read | a |
    call p() | write | |
    select * from shop.charge(1) | write | |
    select charge(id) from a | write | a |
    do $$ begin insert into a values (1); end $$ | write | | a
    select pg_advisory_xact_lock(hashtext('a')) | read | |
    start transaction; set transaction isolation level serializable | begin | |
    begin; delete from a; commit | write | a | a
    delete from a; end | commit | a | a
    rollback to savepoint a | other | |`,
  mysql: `
    select 'it\\'s from x', "from y" from \`db\`.\`A\` force index for order by (i), b straight_join c # from d | read | A,b,c |
    update low_priority a join b on a.x = b.x set a.y = 1, b.y = 2 | write | a,b | a,b
    delete x from a x join b using (id) | write | a,b | a,b
    insert a set x = 1, y = 2 | write | | a
    insert ignore into a values (1) | write | a | a
    insert into a select * from b on duplicate key update x = values(x), y = 1 | write | a,b | a
    replace into a values (1) | write | a | a
    select x into @x from a | read | a |
    load data local infile 'f' into table a | write | | a
    /*!40101 delete from a */ | write | a | a
    set statement max_statement_time = 5 for update a set x = 1 | write | a | a
    set statement max_statement_time = 5 for replace a values (1) | write | a | a
    set statement max_statement_time = 5 for select x from a for update | read | a |
    set statement max_statement_time = 5 for commit | commit | |
    analyze format = json delete from a | write | a | a
    analyze table a | other | |
    select * from (select start, end from a where x = 1) s, b | read | a,b |
    set sql_mode = concat(@@sql_mode, 'x') | other | |`,
};

test.each(
  Object.entries(FACTS).flatMap(([dialect, lines]) =>
    lines
      .trim()
      .split('\n')
      .map((line) => [dialect, line.trim()]),
  ),
)('%s: %s', (dialect, line) => {
  const [sql = '', ...facts] = line.split('|').map((field) => field.trim());
  const { kind, reads, writes } = sqlRequest(sql, dialect as Dialect);
  expect([kind, reads.toSorted().join(), writes.toSorted().join()]).toEqual(facts);
});

test.each([
  [
    "update a set x = -1.5e3, y = E'\\'' /* 7 */ where z is null",
    'update a set x = $1,\n y = NULL where z is null',
    'update a set x = ?, y = ? where z is null',
  ],
  [
    "select x - 1 from a where y in ('a'::uuid, 'b'::uuid)",
    "select x - 2 from a where y in ('c'::uuid)",
    'select x - ? from a where y in (?::uuid)',
  ],
  [
    'insert into a values (1, now()), (2, now());',
    'insert into a values (true, now())',
    'insert into a values (?, now())',
  ],
  ['RELEASE SAVEPOINT "s140_x1"', 'RELEASE SAVEPOINT trx7', 'RELEASE SAVEPOINT ?'],
  ['declare c1 cursor for table a', 'declare "c2" cursor for table a', 'declare ? cursor for table a'],
])('%j and %j have the name %j', (one, other, name) => {
  expect([one, other].map((sql) => sqlRequest(sql, 'postgres').name)).toEqual([name, name]);
});

test('the condition of a long statement stays visible', () => {
  const columns = Array.from({ length: 100 }, (_, i) => `column${i}`);
  const select = `select ${columns.join(', ')}, ? from a where id = ? for update`;
  expect(sqlRequest(select, 'mysql', ['1', '2'])).toMatchObject({
    text: 'select column0, … from a where id = 2 for update',
    locks: true,
  });
  expect(sqlRequest(`update a set ${columns.join(' = 1, ')} = 1 where id = 7`, 'mysql').text).toMatch(
    /^update a .{500,590}… where id = 7$/,
  );
});

test.each([
  "action='pay',source_location='app%2Fpay.rb%3A12%3Ain%20%60pay%27'",
  "file='app/pay.rb%%3A12%%3A3'",
  "application:Shop,line:app/pay.rb:12:in `pay'",
])('the comment %s gives a source', (comment) => {
  expect(sqlRequest(`select 1 /*${comment}*/`, 'postgres').source).toBe('app/pay.rb:12');
});

test('any text has a name', async () => {
  const word = fc.constantFrom(...`select from in values ( ) [ , ; ' " $$ /* . - 1 a table case end do`.split(' '));
  await fc.assert(
    fc.property(
      fc.array(word),
      fc.constantFrom<Dialect>('postgres', 'mysql'),
      (words, dialect) => sqlRequest(words.join(' '), dialect).name !== '',
    ),
  );
});

test.each<[Dialect, string, string]>([
  ['postgres', 'insert into s.a (x) values (now()) returning (x)', 'inserts'],
  ['postgres', 'insert into a (x) values (1) on conflict (x) do update set "Y" = 1, Z = 2', 'inserts Y z'],
  [
    'postgres',
    'update a set (x, y) = (1, 2), z[1] = case when b then 1 end, w = x is distinct from y, v.f = 1 returning p, q',
    'x y z w v',
  ],
  ['postgres', 'update a set x = 1 where id = (select id from a for update skip locked)', 'isCompound skipsLocked x'],
  ['postgres', 'update a set x = b.x from a b, c', 'isCompound x'],
  ['postgres', 'insert into a select max(x) + 1 from a', 'inserts isCompound'],
  ['postgres', 'update a set x = to_stock(x)', 'isCompound x'],
  ['postgres', 'begin; delete from a; commit', ''],
  ['postgres', 'table a; table b', 'isCompound'],
  ['postgres', 'select * from a join b on x in (select 1 from c)', ''],
  ['postgres', 'execute w(1)', 'isCompound'],
  ['mysql', 'insert a set x = 1 on duplicate key update a.`y` = values(y), z = 1', 'inserts y z'],
  ['mysql', "update a set x = replace(x, 'a', 'b') order by y, z", 'x'],
  ['mysql', 'select x into @x from a', 'isCompound'],
  ['mysql', 'update a set x = (@x := x + 1)', 'isCompound x'],
  ['mysql', 'update a set x = last_insert_id(x + 1)', 'isCompound x'],
  ['mysql', 'update a set x = last_insert_id()', 'x'],
  ['mysql', 'select sql_calc_found_rows x from a limit 1', 'isCompound'],
  ['mysql', 'set @x = (select x from a)', 'isCompound'],
])('%s: %s has the flags and columns "%s"', (dialect, sql, expected) => {
  const request = sqlRequest(sql, dialect);
  const flags = (['inserts', 'isCompound', 'skipsLocked'] as const).filter((flag) => request[flag]);
  expect([...flags, ...(request.assigns ?? [])].join(' ')).toBe(expected);
});
