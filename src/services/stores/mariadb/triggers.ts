import type { Reference } from './catalogue.ts';
import type { SavedTable } from './saved-table.ts';
import { ERROR, type Named, pathOf, quote, type Session, unlessRefused } from './session.ts';
import { passGate } from './stall.ts';

/** A row of the table `log`. */
export interface LogEntry {
  readonly id: string;
  /** The changed table's index in the list of saved tables. */
  readonly owner: number;
  readonly place: string;
  /**
   * Whether the change may have cascaded through foreign keys. Cascades fire no triggers, so they are not logged
   * themselves.
   */
  readonly cascades: number;
}

/**
 * Adds triggers to each table that log which rows change, and then block while writes are stalled. Returns false if the
 * triggers can't be created, either because a transaction never ends, or because the server has a binary log and the
 * user lacks SUPER.
 */
export async function addTriggers(
  session: Session,
  tables: readonly SavedTable[],
  cascades: readonly Reference[],
): Promise<boolean> {
  const { query, own } = session;
  // Ids come from `uuid_short()`, because an AUTO_INCREMENT lock would stop statements from overlapping.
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

/**
 * Rewrites the existing triggers so that they do nothing in a session that sets `@capcheck`. MariaDB has no setting
 * that disables triggers for one session.
 */
export async function bypassTriggers({ query, isTested }: Session): Promise<void> {
  const triggers =
    await query<Named>(`select trigger_schema as db, trigger_name as name from information_schema.triggers
    where trigger_schema ${isTested} order by action_order`);
  for (const trigger of triggers) {
    // Use SHOW CREATE TRIGGER, because `information_schema` drops the escapes in the body's strings. The definer is
    // removed below, since it is invalid without grant tables.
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
