// Saves and restores the rows of a running server. A schema of its own has a copy of each table, and triggers mark the
// tables that change, so that the others cost nothing. In a large table, they also note the first column of each changed row's key.
import { IDS_PER_SEQUENCE, MIN_GENERATED_ID } from '../../checkers/atomicity/experiment.ts';
import { quoteLongNumbers } from '../../checkers/atomicity/values.ts';
import { compareTables, type Snapshot, type TableVersions } from '../../definition/nodes/snapshot.ts';
import { openSession } from './connection.ts';

/** A smaller table is rewritten whole, which also restores the order of its rows for queries without ORDER BY. */
const MAX_REWRITTEN_ROWS = 100;

const USER_TABLES = `
  select c.oid, relname, nspname from pg_class c join pg_namespace n on n.oid = relnamespace
  where relkind = 'r' and nspname !~ '^(pg_|information_schema$|capcheck$)'`;

/** The sequences of columns that may have no room for a large number: by their type, their partitions, or a reference. */
const NARROW_SEQUENCES = `
  select id from (
    select refobjid, adrelid, adnum from pg_depend join pg_attrdef d on classid = 'pg_attrdef'::regclass and objid = d.oid
    union select objid, refobjid, refobjsubid from pg_depend where classid = 'pg_class'::regclass and deptype = 'i'
  ) uses (id, owner, place) join pg_attribute on attrelid = owner and attnum = place
  where atttypid in ('int2'::regtype, 'text'::regtype) or atttypmod >= 0
    or exists (select from pg_partitioned_table where partrelid = owner and partstrat <> 'h' and place = any(partattrs))
    or (owner, place) in (select confrelid, confkey[1] from pg_constraint
      join pg_attribute a on a.attrelid = conrelid and a.attnum = conkey[1] where contype = 'f' and a.atttypid = 'int2'::regtype)`;

const SAVE = `
set local lock_timeout = '10s';
set local session_replication_role = replica;
create schema capcheck;
create unlogged table capcheck.dirty (id oid, place text);
create function capcheck.mark() returns trigger language plpgsql security definer as
$$ begin
  if tg_nargs = 0 then insert into capcheck.dirty values (tg_relid);
  else insert into capcheck.dirty select tg_relid, r ->> tg_argv[0] from unnest(array[to_jsonb(old), to_jsonb(new)]) r where r is not null;
  end if;
  return null;
end $$;

create unlogged table capcheck.tables as
select t.oid as id, nspname as schema, true as is_small,
  (select relname from pg_class where oid = coalesce(pg_partition_root(t.oid), t.oid)) as name,
  (select string_agg(quote_ident(attname), ', ') from pg_attribute
    where attrelid = t.oid and attnum > 0 and not attisdropped and attgenerated = '') as columns,
  array(select attname::text from pg_index join pg_attribute on attrelid = indrelid and attnum = any(indkey)
    where indrelid = t.oid and indisprimary order by attnum) as key,
  (select attname from pg_index join pg_attribute on attrelid = indrelid and attnum = indkey[0]
    where indrelid = t.oid and indisprimary and atttypid = any('{int4, int8, uuid, text, varchar}'::regtype[])) as locator
from (${USER_TABLES}) t;

do $$ declare t regclass; size bigint; always name; indexed name; begin
  for t, always in select tgrelid, tgname from pg_trigger where tgenabled = 'A' loop
    execute format('alter table %s enable trigger %I', t, always);
  end loop;
  for t in select id from capcheck.tables loop
    execute format('create trigger capcheck_truncate after truncate on %s execute function capcheck.mark()', t);
    execute format('select count(*) from only %s', t) into size;
    execute format('create %s capcheck.%I as select * from only %s %s',
      case size when 0 then 'view' else 'table' end, t::oid, t, case size when 0 then 'where false' end);
    update capcheck.tables set is_small = false where id = t and size > ${MAX_REWRITTEN_ROWS} returning locator into indexed;
    if indexed is not null then execute format('create index on capcheck.%I (%I)', t::oid, indexed); end if;
    execute format('create trigger capcheck_row after insert or update or delete on %s for each row execute function capcheck.mark(%s)',
      t, quote_literal(indexed));
  end loop;
end $$;

create function capcheck.restore() returns setof json language plpgsql
set session_replication_role = replica set lock_timeout = '10s' as $$
declare t record; touched text; texts text[]; old json; new json;
begin
  for t in with marked as (delete from capcheck.dirty returning *)
    select * from capcheck.tables
    join (select id, case when every(place is not null) then array_agg(place) end as places from marked group by id) m using (id)
    order by name, id
  loop
    touched := case when t.places is null then 'true' else format('r.%I = any(%L)', t.locator, t.places) end;
    execute format('select array_agg(text) from (select text from (
        select (r.*)::text as text, 1 as sign from only %s r where %3$s union all select (r.*)::text, -1 from capcheck.%2$I r where %3$s
      ) both_versions group by text having sum(sign) <> 0) different', t.id::regclass, t.id, touched) into texts;
    continue when texts is null;
    execute format('with rows as (delete from only %s r where $2 or %s and (r.*)::text = any($1) returning r.*)
      select json_agg(r.*) from rows r where (r.*)::text = any($1)', t.id::regclass, touched) into new using texts, t.is_small;
    execute format('with rows as (insert into %s (%s) overriding system value
        select %2$s from capcheck.%3$I r where $2 or %4$s and (r.*)::text = any($1) returning *)
      select json_agg(r.*) from rows r where (r.*)::text = any($1)', t.id::regclass, t.columns, t.id, touched) into old using texts, t.is_small;
    return next json_build_object('table', t.name, 'key', t.key, 'old', old, 'now', new, 'schema',
      (select t.schema from capcheck.tables o where o.name = t.name and o.schema <> t.schema limit 1));
  end loop;
end $$;

select setval(seqrelid, ${MIN_GENERATED_ID} + ${IDS_PER_SEQUENCE} * row_number() over (order by seqrelid)) from pg_sequence
where seqincrement > 0 and seqmax > 2 * ${MIN_GENERATED_ID} and coalesce(pg_sequence_last_value(seqrelid), seqstart) < ${MIN_GENERATED_ID}
  and seqrelid not in (${NARROW_SEQUENCES})`;

const VIEWS = `
select json_object_agg(view_name, tables) from (
  select view_name, json_agg(table_name) as tables from information_schema.view_table_usage
  where view_schema !~ '^(pg_|information_schema$|capcheck$)' group by 1) views`;

const NEW_TABLES = `select json_agg(relname) from (${USER_TABLES}) t where oid not in (select id from capcheck.tables)`;

const HAS_LOCK_WAIT = 'select exists (select from pg_locks where not granted)';

export async function saveTables(host: string): Promise<Snapshot> {
  const { query } = await openSession(host);
  const views = JSON.parse((await query(VIEWS)) || '{}') as Record<string, string[]>;
  await query(SAVE);
  const hasOneSession = /emscripten/i.test(await query('select version()'));
  return {
    views,
    hasOneSession,
    async restore() {
      const json = (await query('select json_agg(r) from capcheck.restore() r')) || '[]';
      return compareTables(JSON.parse(quoteLongNumbers(json)) as TableVersions[]);
    },
    // In PGlite, the question would itself wait for the session.
    hasLockWait: async () => hasOneSession || (await query(HAS_LOCK_WAIT)) === 't',
    async stallWrites() {
      // This fails if an open transaction has written. The statements then overlap only by chance.
      await query('begin; lock capcheck.dirty in share mode nowait').catch(() => undefined);
      return () => query('rollback');
    },
    newTables: async () => JSON.parse((await query(NEW_TABLES)) || '[]') as string[],
  };
}
