import { type Sequence, Sequences } from '../sql/sequences.ts';
import { ERROR, type Named, pathOf, type Session, unlessRefused } from './session.ts';

/** Tracks sequences and AUTO_INCREMENT columns. The returned function reports the values used since its last call. */
export async function followSequences({ query, isTested }: Session): Promise<() => Promise<Sequences['issuedRanges']>> {
  const tables = `from information_schema.tables where table_schema ${isTested}`;
  const objects = (
    await query<Named>(`select table_schema as db, table_name as name ${tables} and table_type = 'SEQUENCE'`)
  ).map(pathOf);
  const columns = await query<
    Named & Sequence
  >(`select table_schema as db, table_name as name, @@auto_increment_increment as increment,
      ~0 >> (case data_type when 'tinyint' then 57 when 'smallint' then 49 when 'mediumint' then 41 when 'int' then 33 else 1 end) as max
    from information_schema.columns where table_schema ${isTested} and extra like '%auto_increment%' order by 1, 2`);
  const all = columns.map((column): Sequence => ({ ...column, id: pathOf(column) }));
  for (const id of objects) {
    // Disable the cache, or values could be handed out without us seeing it.
    await query(`alter sequence ${id} nocache`);
    const [limits] = await query<Sequence>(
      `select if(increment, increment, @@auto_increment_increment) as increment, maximum_value as max from ${id}`,
    );
    all.push({ ...limits!, id });
  }

  const readPositions = async (): Promise<Record<string, string>> => {
    const rows = await query<Named & Sequence>(
      `select table_schema as db, table_name as name, auto_increment as next ${tables}`,
    );
    const positions = Object.fromEntries(rows.map((row) => [pathOf(row), row.next]));
    for (const id of objects)
      positions[id] = (await query<Sequence>(`select next_not_cached_value as next from ${id}`))[0]!.next;
    return positions;
  };
  const locked = new Set<string>();
  const move = async (id: string, next: bigint): Promise<boolean> => {
    if (locked.has(id)) return false;
    const sql = objects.includes(id)
      ? `do setval(${id}, ${next}, false)`
      : `alter table ${id} auto_increment = ${next}`;
    // This times out if another session leaves a transaction open on the table.
    if ((await unlessRefused(query(sql), ERROR.lockWaitTimeout)) === undefined) locked.add(id);
    return !locked.has(id);
  };
  const start = await readPositions();
  const sequences = new Sequences(
    all.map((one) => ({ ...one, next: start[one.id] ?? '1' })),
    move,
  );
  return async () => {
    if (all.length > 0) await sequences.update(await readPositions());
    return sequences.issuedRanges;
  };
}
