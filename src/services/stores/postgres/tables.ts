// Saves and restores a running server's rows. A separate schema holds a copy of each table, and triggers mark changed
// tables, so that unchanged ones cost nothing. In large tables, they also record each changed row's first key column.
import { quoteLongNumbers } from '../../atomicity/checker/values.ts';
import { hasSteps } from '../../definition/nodes/capabilities.ts';
import { compareTables, describeNewTable, type Snapshot, type TableVersions } from '../../definition/nodes/snapshot.ts';
import { type SqlCatalogue, inspect } from '../sql/footprint.ts';
import { type Sequence, Sequences } from '../sql/sequences.ts';
import { openSession } from './connection.ts';
import { CREATE_GATES, HAS_LOCK_WAIT, PASS_GATE, stallInTriggers } from './stall.ts';
import { describePglite } from './unsupported.ts';

/** Objects with a lower OID are built into PostgreSQL. */
const FIRST_USER_OID = 16_384;

const columnsOf = (table: string, numbers: string): string => `(
  select case when every(attgenerated = '') then array_agg(lower(attname)) end
  from pg_attribute where attrelid = ${table} and attnum = any(${numbers}))`;

/** A query for the `SqlCatalogue` as JSON. Functions in C, such as those of `citext` or `uuid-ossp`, touch no tables. */
const CATALOGUE: string = `
with code as (
  select p.oid, proname from pg_proc p join pg_language l on l.oid = prolang
  where p.oid >= ${FIRST_USER_OID} and (lanname not in ('c', 'internal') or prokind = 'a')
    and not (provolatile = 'i' and p.oid in (select objid from pg_depend where classid = 'pg_proc'::regclass and deptype = 'e'))
), uses as materialized (
  select owner, kind, refobjid in (select oid from code union select oid from pg_operator where oprcode in (select oid from code)) as is_code,
    (select lower(relname) from pg_class where refclassid = 'pg_class'::regclass and oid = refobjid and oid <> owner) as relation
  from (
    select ev_class, 'view', tableoid, oid from pg_rewrite where ev_type = '1'
    union all select polrelid, 'policy', tableoid, oid from pg_policy
    union all select adrelid, 'write', tableoid, oid from pg_attrdef
    union all select conrelid, 'write', tableoid, oid from pg_constraint where contype = 'c'
    union all select attrelid, 'write', c.tableoid, c.oid from pg_constraint c join pg_attribute on atttypid = contypid and contypid <> 0
    union all select attrelid, 'write', t.tableoid, t.oid from pg_type t join pg_attribute on atttypid = t.oid and typtype = 'd'
  ) objects (owner, kind, class, id) join pg_depend on classid = class and objid = id where owner >= ${FIRST_USER_OID}
)
select json_build_object(
  'functions', array(select lower(proname) from code),
  'relations', array(select json_build_object(
      'name', lower(relname),
      'root', (select lower(relname) from pg_class where oid = pg_partition_root(c.oid)),
      'parts', array(select relation from uses where owner = c.oid and kind = 'view' and relation is not null
        union select lower(relname) from pg_inherits join pg_class on oid = inhrelid where inhparent = c.oid),
      'consults', array(select relation from uses where owner = c.oid and kind = 'policy' and relation is not null),
      'runsCodeOn', case
        when relkind = 'f' or c.oid in (select owner from uses where is_code and kind <> 'write') then 'access'
        when c.oid in (select owner from uses where is_code union select tgrelid from pg_trigger where not tgisinternal
          union select ev_class from pg_rewrite where ev_type <> '1') then 'write' end)
    from pg_class c where relkind in ('r', 'p', 'v', 'm', 'f', 'S')),
  'uniqueKeys', array(select json_build_object(
      'table', (select lower(relname) from pg_class where oid = indrelid),
      'columns', array(select trim('"' from pg_get_indexdef(indexrelid, k, true)) from generate_series(1, indnkeyatts) k))
    from pg_index where indisunique and indrelid >= ${FIRST_USER_OID}),
  'foreignKeys', array(select json_build_object(
      'child', (select lower(relname) from pg_class where oid = conrelid),
      'parent', (select lower(relname) from pg_class where oid = confrelid),
      'childColumns', ${columnsOf('conrelid', 'conkey')},
      'parentColumns', ${columnsOf('confrelid', 'confkey')},
      'cascades', confdeltype not in ('a', 'r') or confupdtype not in ('a', 'r'))
    from pg_constraint where contype = 'f'))`;

/**
 * Creates the function `capcheck.suspend`, which disables the triggers and constraints that would fire while tables are
 * restored. It returns the SQL that re-enables them, which must run before the transaction ends. A superuser only needs
 * to change a setting. Other owners must drop foreign keys and disable triggers, which locks the tables.
 */
const CREATE_SUSPEND = `
create function capcheck.suspend(ids oid[]) returns text language plpgsql as $$
declare is_replica bool := true; steps text; resume text;
begin
  begin
    set local session_replication_role = replica;
  exception when insufficient_privilege then is_replica := false;
  end;
  if is_replica and current_setting('is_superuser')::bool then return ''; end if;
  set constraints all immediate;
  select string_agg(format('alter table %s %s', owner::regclass, turn_off), ';' order by id),
    string_agg(format('alter table %s %s', owner::regclass, turn_on), ';' order by id) into steps, resume
  from (
    select oid, oid, 'no force row level security', 'force row level security' from pg_class where oid = any(ids) and relforcerowsecurity
    union all select oid, tgrelid, format('disable trigger %I', tgname), format('enable trigger %I', tgname)
      from pg_trigger where not is_replica and tgrelid = any(ids) and tgenabled = 'O' and (not tgisinternal or tgconstraint = 0)
    union all select oid, ev_class, format('disable rule %I', rulename), format('enable rule %I', rulename)
      from pg_rewrite where not is_replica and ev_class = any(ids) and ev_enabled = 'O'
    union all select k.oid, conrelid, format('drop constraint %I', conname),
        format('add constraint %I %s %s', conname, pg_get_constraintdef(k.oid), case when convalidated and relkind = 'r' then 'not valid' end)
      from pg_constraint k join pg_class c on c.oid = conrelid where not is_replica and contype = 'f' and conparentid = 0
        and confrelid in (select unnest(ids) union select pg_partition_ancestors(id)::oid from unnest(ids) id)
  ) obstacles (id, owner, turn_off, turn_on);
  execute coalesce(steps, '');
  return coalesce(resume, '');
end $$`;

/**
 * Tables up to this size are rewritten in full. That also restores their row order, which matters to queries without
 * ORDER BY.
 */
const MAX_REWRITTEN_ROWS = 100;

const USER_TABLES = `
  select c.oid, relname, nspname from pg_class c join pg_namespace n on n.oid = relnamespace
  where relkind = 'r' and nspname !~ '^(pg_|information_schema$|capcheck$)'`;

const saveScript = (canStall: boolean): string => `
set local lock_timeout = '10s';
do $$ begin set local session_replication_role = replica; exception when insufficient_privilege then end $$;
create schema capcheck;
${CREATE_SUSPEND};
create unlogged table capcheck.dirty (id oid, place text);
create function capcheck.mark() returns trigger language plpgsql security definer as
$$ begin
  if tg_nargs = 0 then insert into capcheck.dirty values (tg_relid);
  else insert into capcheck.dirty select tg_relid, r ->> tg_argv[0] from unnest(array[to_jsonb(old), to_jsonb(new)]) r where r is not null;
  end if;
  ${canStall ? PASS_GATE : ''}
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

do $$ declare t regclass; size bigint; always name; indexed name; resume text; begin
  for t, always in select tgrelid, tgname from pg_trigger where tgenabled = 'A' loop
    execute format('alter table %s enable trigger %I', t, always);
  end loop;
  resume := capcheck.suspend(array(select oid from pg_class where relforcerowsecurity));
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
  execute resume;
end $$;
${canStall ? CREATE_GATES : ''}

create function capcheck.restore() returns setof json language plpgsql set lock_timeout = '10s' as $$
declare t record; touched text; texts text[]; old json; new json; marks capcheck.dirty[]; resume text;
begin
  with marked as (delete from capcheck.dirty d returning d) select array_agg(d) into marks from marked;
  if marks is null then return; end if;
  resume := capcheck.suspend(array(select distinct id from unnest(marks)));
  for t in
    select * from capcheck.tables
    join (select id, case when every(place is not null) then array_agg(place) end as places from unnest(marks) group by id) m using (id)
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
    return next json_build_object('table', t.name, 'key', t.key, 'old', old, 'now', new,
      'fullName', nullif(t.schema, 'public') || '.' || t.name, 'schema',
      (select t.schema from capcheck.tables o where o.name = t.name and o.schema <> t.schema limit 1));
  end loop;
  execute resume;
end $$;

create unlogged table capcheck.sequences (id oid, next text, increment text, max text);
do $$ declare s record; begin
  for s in select * from pg_sequence join pg_class on oid = seqrelid where relpersistence <> 't' order by oid loop
    -- Values from the cache of a session would be drawn unseen.
    if s.seqcache > 1 then execute format('alter sequence %s cache 1', s.oid::regclass); end if;
    execute format('insert into capcheck.sequences select $1, last_value + is_called::int * $2::numeric, $2, $3 from %s', s.oid::regclass)
      using s.oid, s.seqincrement, s.seqmax;
  end loop;
end $$;
select coalesce(json_agg(s), '[]') from capcheck.sequences s`;

const RESTORE = `select json_build_array(array(select capcheck.restore()), (
  select coalesce(json_object_agg(id, (pg_sequence_last_value(id) + seqincrement::numeric)::text), '{}')
  from capcheck.sequences join pg_sequence on seqrelid = id))`;

const NEW_TABLES = `select json_agg(relname) from (${USER_TABLES}) t where oid not in (select id from capcheck.tables)`;

export async function saveTables(host: string): Promise<Snapshot> {
  const { query } = await openSession(host);
  const hasOneSession = /emscripten/i.test(await query('select version()'));
  // Disable JIT, which would take longer to compile this query than to run it.
  const catalogue = JSON.parse(await query(`set local jit = off; ${CATALOGUE}`)) as SqlCatalogue;
  const sequences = new Sequences(JSON.parse(await query(saveScript(!hasOneSession))) as Sequence[], (id, next) =>
    query(`select setval(${id}, ${next}, false)`).then(() => true),
  );
  const inTriggers = { stall: () => stallInTriggers(query) };
  return {
    async restore() {
      const json = quoteLongNumbers(await query(RESTORE));
      const [tables, positions] = JSON.parse(json) as [TableVersions[], Record<string, string | null>];
      await sequences.update(positions);
      return compareTables(tables);
    },
    capabilities: {
      catalogue: inspect(catalogue),
      sequences: { issuedRanges: () => sequences.issuedRanges },
      // PGlite has a single session, so we can't query for waiters without blocking. Assume that there is one.
      locks: { hasWaiter: async () => hasOneSession || (await query(HAS_LOCK_WAIT)) === 't' },
      // PGlite refuses advisory locks, and its statements cannot overlap anyway.
      ...(!hasOneSession && { lockstep: inTriggers, preemption: inTriggers }),
      limits: {
        async gapsIn(calls) {
          const gaps = (JSON.parse((await query(NEW_TABLES)) || '[]') as string[]).map(describeNewTable);
          if (hasOneSession && calls.some((call) => call.transaction !== undefined || hasSteps(call)))
            gaps.push(describePglite(host));
          return gaps;
        },
      },
    },
  };
}
