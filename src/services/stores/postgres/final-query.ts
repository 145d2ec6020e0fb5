import type { Querier } from '../../definition/nodes/node-implementation.ts';
import { type Queries, runQueries } from './query.ts';

/** The session's unreported scans of each table. A partition's scans count towards its root table. */
const SCANS = `
  select relname as name, oid::regclass::text as path, scans from pg_class join (
    select coalesce(pg_partition_root(relid)::oid, relid) as oid, sum(seq_scan + coalesce(idx_scan, 0)) as scans
    from pg_stat_xact_user_tables group by 1
  ) as counts using (oid) order by 2`;

type Scans = readonly { readonly name: string; readonly path: string; readonly scans: number }[];

/**
 * Runs the query of an invariant, and finds the tables that it has examined. The server's counters also cover views and
 * functions, which neither the text nor the plan of the query would show.
 */
export const queryPostgres: Querier = (connect, sql, done) => runQueries(connect, withTables(sql), done);

function* withTables(sql: string): Queries {
  // Use a transaction so that the scan counters aren't reset, and disable parallel workers, which count separately.
  const settings = `set local max_parallel_workers_per_gather = 0;
    do $$ begin set local track_counts = on; exception when insufficient_privilege then end $$`;
  const before = (yield `begin; ${settings}; ${SCANS}`) as Scans;
  const rows = yield sql;
  const after = (yield SCANS) as Scans;
  const tables: Record<string, boolean> = {};
  for (const { name, path, scans } of after)
    if (scans > (before.find((table) => table.path === path)?.scans ?? 0))
      tables[name] ||= (yield `select 1 from ${path} limit 1`).length > 0;
  return { rows, tables };
}
