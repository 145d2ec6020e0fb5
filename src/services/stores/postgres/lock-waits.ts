import { abbreviate } from '../../definition/calls/abbreviate.ts';
import type { Rows } from './wire.ts';

const MAX_SQL_LENGTH = 160;
const MAX_SENTENCES = 5;

/** A statement that waits for another session. */
export interface LockWait {
  readonly pid: number;
  readonly statement: string;
  readonly lock: string;
  readonly holder: { readonly pid: number; readonly state: string; readonly statement: string };
}

/** A transaction that is blocked on a row holds a tuple lock, and waits on the blocker's transaction id. */
const LOCK_WAITS = `
select waiter.pid, waiter.query, holder.pid, holder.state, holder.query,
  case
    when wanted.locktype in ('transactionid', 'tuple') then 'a row lock' || coalesce(' in ' || coalesce(wanted.relation,
      (select min(relation) from pg_locks where pid = waiter.pid and locktype = 'tuple'))::regclass, '')
    when wanted.locktype = 'advisory' then 'the advisory lock ' || case wanted.objsubid
      when 1 then ((wanted.classid::bigint << 32) | wanted.objid::bigint)::text
      else format('(%s, %s)', wanted.classid::int, wanted.objid::int) end
    else 'the lock ' || wanted.mode || ' on ' || coalesce(wanted.relation::regclass::text, wanted.locktype)
  end
from pg_locks wanted
  join pg_stat_activity waiter using (pid)
  join pg_stat_activity holder on holder.pid = any(pg_blocking_pids(waiter.pid))
where not wanted.granted
order by holder.wait_event_type is not distinct from 'Lock', waiter.pid, holder.pid`;

/**
 * Queries a real server for lock waits. Waits whose lock holder is not itself blocked come first, since they are the
 * root cause.
 */
export function readLockWaits(query: (sql: string) => Rows): readonly LockWait[] {
  return query(LOCK_WAITS).map(([pid, statement, holder, state, last, lock]) => ({
    pid: Number(pid),
    statement: String(statement),
    lock: String(lock),
    holder: { pid: Number(holder), state: String(state), statement: String(last) },
  }));
}

/** @param hosts the host of each session, by its process id */
export function describeLockWaits(waits: readonly LockWait[], hosts: ReadonlyMap<number, string>): readonly string[] {
  const quoted = (sql: string): string => `"${abbreviate(sql, MAX_SQL_LENGTH)}"`;
  const sentences = waits.map(
    ({ pid, statement, lock, holder }) =>
      `${quoted(statement)} of ${hosts.get(pid)} waits for ${lock}. It is blocked by a session of ${hosts.get(holder.pid)}, ` +
      `which is ${holder.state}; its last statement is ${quoted(holder.statement)}.`,
  );
  return [...new Set(sentences)].slice(0, MAX_SENTENCES);
}
