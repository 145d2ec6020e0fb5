const columnsOf = (table: string, numbers: string): string => `(
  select case when every(attgenerated = '') then array_agg(lower(attname)) end
  from pg_attribute where attrelid = ${table} and attnum = any(${numbers}))`;

/** Objects with a lower OID are built into PostgreSQL. */
const FIRST_USER_OID = 16_384;

/** A query for the `Catalogue` as JSON. Functions in C, such as those of `citext` or `uuid-ossp`, touch no tables. */
export const CATALOGUE: string = `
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
