/**
 * Creates the function `capcheck.suspend`, which disables the triggers and constraints that would fire while tables are
 * restored. It returns the SQL that re-enables them, which must run before the transaction ends. A superuser only needs
 * to change a setting. Other owners must drop foreign keys and disable triggers, which locks the tables.
 */
export const CREATE_SUSPEND = `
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
