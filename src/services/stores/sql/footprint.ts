import type { ServiceCall } from '../../definition/calls/call.ts';
import type { Footprint, StoreCapabilities } from '../../definition/nodes/capabilities.ts';
import { isBuiltInFunction } from './functions.ts';

/** The schema of a database. Names are in lower case, and lack their schema. */
export interface SqlCatalogue {
  readonly relations: readonly Relation[];
  readonly foreignKeys: readonly ForeignKey[];
  /** The columns keep their case, as in rows. */
  readonly uniqueKeys: readonly { readonly table: string; readonly columns: readonly string[] }[];
  /** The application's own functions. Their names may clash with another database's built-in functions. */
  readonly functions: readonly string[];
}

/** A table, view or sequence. */
export interface Relation {
  readonly name: string;
  /** For a partition, the name under which its rows are reported. */
  readonly root?: string | null;
  /** The relations that hold its rows: a view's base relations, or a table's partitions or child tables. */
  readonly parts: readonly string[];
  /** The relations that its policies read. */
  readonly consults?: readonly string[];
  readonly runsCodeOn: 'access' | 'write' | null;
}

export interface ForeignKey {
  readonly child: string;
  readonly parent: string;
  /** Null if the columns may change without being assigned, as generated columns do. */
  readonly childColumns: readonly string[] | null;
  readonly parentColumns: readonly string[] | null;
  /** Whether a change of the parent may change the child. */
  readonly cascades: boolean;
}

/** Implements the capability `catalogue`. */
export function inspect(catalogue: SqlCatalogue): StoreCapabilities['catalogue'] {
  return {
    footprintOf: footprintsIn(catalogue),
    uniqueKeysOf: (name) => catalogue.uniqueKeys.flatMap(({ table, columns }) => (table === name ? [columns] : [])),
  };
}

/** Implements `catalogue.footprintOf`. */
function footprintsIn(catalogue: SqlCatalogue): (call: ServiceCall) => Footprint {
  const relations = Map.groupBy(catalogue.relations, ({ name }) => name);
  const keysFrom = Map.groupBy(catalogue.foreignKeys, ({ child }) => child);
  const keysTo = Map.groupBy(catalogue.foreignKeys, ({ parent }) => parent);
  const named = (name: string): readonly Relation[] =>
    relations.get(name) ?? [{ name, parts: [], runsCodeOn: 'access' }];
  const rootsOf = (names: ReadonlySet<string>): string[] => [
    ...new Set([...names].flatMap(named).map(({ name, root }) => root ?? name)),
  ];

  return (call) => {
    const reads = new Set(lower(call.reads));
    const writes = new Set<string>();
    const visited = new Set<string>();
    const write = (table: string, change: Change): void => {
      if (change === ANY_CHANGE && visited.has(table)) return;
      if (change === ANY_CHANGE) visited.add(table);
      writes.add(table);
      for (const { parts, consults = [] } of named(table)) {
        for (const part of parts) write(part, ANY_CHANGE);
        for (const other of [...parts, ...consults]) reads.add(other);
      }
      for (const { parent, childColumns } of keysFrom.get(table) ?? [])
        if (change.adds(childColumns)) reads.add(parent);
      for (const { child, parentColumns, cascades } of keysTo.get(table) ?? []) {
        if (!change.removes(parentColumns)) continue;
        reads.add(child);
        if (cascades) write(child, ANY_CHANGE);
      }
    };
    for (const table of lower(call.writes)) write(table, changeOf(call));
    for (const table of reads)
      for (const { parts, consults = [] } of named(table))
        for (const other of [...parts, ...consults]) reads.add(other);
    const runsCode =
      (call.functions ?? []).some((name) => !isBuiltInFunction(name) || catalogue.functions.includes(name)) ||
      [...reads].flatMap(named).some(({ runsCodeOn }) => runsCodeOn === 'access') ||
      [...writes].flatMap(named).some(({ runsCodeOn }) => runsCodeOn !== null);
    return { reads: rootsOf(reads), writes: rootsOf(writes), runsCode };
  };
}

/** Whether a write may add values to some columns of its table, or remove values from them. */
type Change = Readonly<Record<'adds' | 'removes', (columns: readonly string[] | null) => boolean>>;

const ANY_CHANGE: Change = { adds: () => true, removes: () => true };

function changeOf({ kind, reads, inserts, assigns, isCompound }: ServiceCall): Change {
  if (isCompound || kind !== 'write') return ANY_CHANGE;
  if (assigns === undefined) return { adds: () => inserts === true, removes: () => reads.length > 0 };
  const sets: Change['adds'] = (columns) => columns === null || lower(assigns).some((name) => columns.includes(name));
  return { adds: (columns) => inserts ?? sets(columns), removes: sets };
}

function lower(names: readonly string[]): string[] {
  return names.map((name) => name.toLowerCase());
}
