import type { StatementStall } from '../../definition/nodes/capabilities.ts';
import { ENABLED, GATES, stallWith } from '../sql/stall.ts';

/** The first key of a stall's advisory locks. */
const STALL_KEY = "hashtext('capcheck')";
const isLocked = (id: number): string =>
  `(case when pg_try_advisory_lock_shared(${STALL_KEY}, ${id}) then not pg_advisory_unlock_shared(${STALL_KEY}, ${id}) else true end)`;
const pass = (id: number): string =>
  `perform pg_advisory_lock_shared(${STALL_KEY}, ${id}), pg_advisory_unlock_shared(${STALL_KEY}, ${id});`;

/** The statement that makes a trigger wait during a stall. */
export const PASS_GATE: string = `if ${isLocked(ENABLED)} then
  if ${isLocked(GATES[0])} then ${pass(GATES[0])} else ${pass(GATES[1])} end if;
end if;`;

/**
 * Adds stall points before each write and before the commit. The commit is the only place to expose a procedure that
 * releases a lock too early. We hook it with a deferred trigger on `capcheck.dirty`, which gets a row for every change.
 */
export const CREATE_GATES: string = `
create function capcheck.before_write() returns trigger language plpgsql as $$ begin ${PASS_GATE} return null; end $$;
do $$ declare t regclass; begin
  for t in select id from capcheck.tables union select oid from pg_class where relkind = 'p' loop
    execute format('create trigger capcheck_write before insert or update or delete on %s execute function capcheck.before_write()', t);
  end loop;
end $$;

create function capcheck.before_commit() returns trigger language plpgsql as $$ begin
  if current_setting('capcheck.has_waited', true) = 'on' then return null; end if;
  set local capcheck.has_waited = 'on';
  ${PASS_GATE}
  return null;
end $$;
create constraint trigger capcheck_commit after insert on capcheck.dirty initially deferred
  for each row when ${isLocked(ENABLED)} execute function capcheck.before_commit();`;

const IS_IN_DATABASE = 'database = (select oid from pg_database where datname = current_database())';
const IS_STALL = `locktype = 'advisory' and classid = ${STALL_KEY}::oid`;

/**
 * Checks whether any session in this database is waiting for a lock, other than our own stalls. Row lock waits have no
 * database in `pg_locks`, so we get it from the session's table lock.
 */
export const HAS_LOCK_WAIT: string = `select exists (select from pg_locks where not (${IS_STALL}) group by pid
  having bool_or(not granted) and bool_or(${IS_IN_DATABASE}))`;

export function stallInTriggers(query: (sql: string) => Promise<string>): Promise<StatementStall> {
  return stallWith({
    lock: (id) => query(`select pg_advisory_lock(${STALL_KEY}, ${id})`),
    unlock: (id) => query(`select pg_advisory_unlock(${STALL_KEY}, ${id})`),
    unlockAll: () => query('select pg_advisory_unlock_all()'),
    async hasWaiter(id) {
      const waiters = `select from pg_locks where ${IS_IN_DATABASE} and ${IS_STALL} and objid = ${id} and not granted`;
      return (await query(`select exists (${waiters})`)) === 't';
    },
  });
}
