import type { Reference } from './catalogue.ts';
import type { SavedTable } from './saved-table.ts';
import { ERROR, type Named, pathOf, quote, type Session, unlessRefused } from './session.ts';
import { passGate } from './stall.ts';

/** A row of the table `log`. */
export interface LogEntry {
  readonly id: string;
  /** The index of a table. */
  readonly owner: number;
  readonly place: string;
  /** Whether foreign keys may have passed the change on, which fires no triggers. */
  readonly cascades: number;
}

/**
 * Gives each table triggers that log the places of changed rows, and then wait if writes are stalled. Returns false
 * if that is impossible: a transaction never ends, or the server has a binary log and the user lacks SUPER.
 */
export async function addTriggers(
  session: Session,
  tables: readonly SavedTable[],
  cascades: readonly Reference[],
): Promise<boolean> {
  const { query, own } = session;
  // The lock of an AUTO_INCREMENT column would keep statements from overlapping.
  await query(
    `create table ${own}.log (id bigint unsigned primary key, owner int, place text, cascades bool) engine InnoDB`,
  );
  for (const [i, table] of tables.entries()) {
    const referenced = cascades.flatMap(({ parent, columns }) => (pathOf(parent) === table.path ? columns : []));
    const changesKey =
      referenced.map(([, name]) => `not (binary old.${quote(name)} <=> binary new.${quote(name)})`).join(' or ') ||
      'false';
    const entry = (row: string, mayCascade: string): string =>
      `(uuid_short(), ${i}, ${table.placeOf(row)}, ${mayCascade})`;
    const entries = {
      insert: entry('new', 'false'),
      update: `${entry('old', changesKey)}, ${entry('new', changesKey)}`,
      delete: entry('old', 'true'),
    };
    const triggers = Object.entries(entries).map(
      ([event, values]) => `create trigger ${quote(table.db)}.capcheck_${event}_${i} after ${event} on ${table.path}
        for each row if @capcheck is null then insert into ${own}.log values ${values}; ${passGate(session)}; end if`,
    );
    if (!(await unlessRefused(query(triggers.join(';')), ERROR.lockWaitTimeout, ERROR.triggerNeedsSuper))) return false;
  }
  return true;
}

/** No setting turns triggers off for one session, so each gets a condition. */
export async function bypassTriggers({ query, isTested }: Session): Promise<void> {
  const triggers =
    await query<Named>(`select trigger_schema as db, trigger_name as name from information_schema.triggers
    where trigger_schema ${isTested} order by action_order`);
  for (const trigger of triggers) {
    // The body in `information_schema` lacks the escapes of its strings. Without grant tables, the definer is invalid.
    const [row] = await query<Record<string, string>>(`show create trigger ${pathOf(trigger)}`);
    const original = row!['SQL Original Statement']!;
    const start = original
      .replace(/;\s*$/, '')
      .replace(/^.*?\strigger\b/is, 'create trigger')
      .replace(/\bfor\s+each\s+row\b/i, '$& if @capcheck is null then ');
    await query(`use ${quote(trigger.db)}; set sql_mode = '${row!['sql_mode']}'; drop trigger ${pathOf(trigger)}`);
    await query(`${start}\n; end if`);
  }
}
