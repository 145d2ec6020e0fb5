import type { SqlCatalogue, Relation } from '../sql/footprint.ts';
import { sqlRequest } from '../sql/statement.ts';
import { qualifiedName, type SchemaObject, type Session } from './session.ts';

/** A foreign key. */
export interface ForeignKeyConstraint {
  readonly child: SchemaObject;
  readonly parent: SchemaObject;
  readonly columns: readonly (readonly [child: string, parent: string])[];
  /** Whether an update or a deletion of the parent changes the child. */
  readonly cascades: boolean;
}

export async function readReferences({ query, isTested }: Session): Promise<ForeignKeyConstraint[]> {
  type Part = SchemaObject & Record<'id' | 'field' | 'parentDb' | 'parent' | 'parentField', string>;
  const idOf = (key: SchemaObject & { id: string }): string => qualifiedName(key) + key.id;
  const parts =
    await query<Part>(`select table_schema as db, table_name as name, constraint_name as id, column_name as field,
      referenced_table_schema as parentDb, referenced_table_name as parent, referenced_column_name as parentField
    from information_schema.key_column_usage where table_schema ${isTested} and referenced_table_name is not null`);
  const rules = await query<Part>(`select constraint_schema as db, table_name as name, constraint_name as id
    from information_schema.referential_constraints
    where constraint_schema ${isTested} and concat(update_rule, delete_rule) regexp 'CASCADE|SET'`);
  const cascading = new Set(rules.map(idOf));
  return [...Map.groupBy(parts, idOf)].map(([id, key]) => ({
    child: key[0]!,
    parent: { db: key[0]!.parentDb, name: key[0]!.parent },
    columns: key.map(({ field, parentField }) => [field, parentField]),
    cascades: cascading.has(id),
  }));
}

/** Defaults and checks cannot call stored functions, so only triggers and views run code. */
export async function readCatalogue(
  { query, isTested }: Session,
  references: readonly ForeignKeyConstraint[],
): Promise<SqlCatalogue> {
  const names = async (column: string, from: string): Promise<string[]> =>
    (await query<SchemaObject>(`select lower(${column}) as name from information_schema.${from}`)).map(
      ({ name }) => name,
    );
  const functions = await names('routine_name', `routines where routine_schema ${isTested}`);
  const tables = await names('table_name', `tables where table_schema ${isTested}`);
  const triggered = await names('event_object_table', `triggers where trigger_schema ${isTested}`);
  const computed = await names(
    'column_name',
    `columns where table_schema ${isTested} and extra regexp ' GENERATED|on update'`,
  );
  const views = await query<{ name: string; body: string }>(
    `select lower(table_name) as name, lower(view_definition) as body from information_schema.views where table_schema ${isTested}`,
  );
  const keyParts = await query<SchemaObject & { id: string; field: string }>(
    `select table_schema as db, table_name as name, index_name as id, column_name as field from information_schema.statistics
    where table_schema ${isTested} and non_unique = 0 order by seq_in_index`,
  );
  const assignable = (columns: readonly string[]): string[] | null => {
    const lower = columns.map((name) => name.toLowerCase());
    return lower.some((name) => computed.includes(name)) ? null : lower;
  };
  return {
    functions,
    relations: [
      ...['dual', ...tables].map((name): Relation => ({
        name,
        parts: [],
        runsCodeOn: triggered.includes(name) ? 'write' : null,
      })),
      ...views.map(({ name, body }): Relation => {
        const { reads, functions: called = [] } = sqlRequest(body, 'mysql');
        const runsCode = called.some((path) => functions.includes(path.split('.').at(-1)!));
        return { name, parts: reads, runsCodeOn: runsCode ? 'access' : null };
      }),
    ],
    uniqueKeys: [...Map.groupBy(keyParts, (part) => qualifiedName(part) + part.id).values()].map((key) => ({
      table: key[0]!.name.toLowerCase(),
      columns: key.map(({ field }) => field),
    })),
    foreignKeys: references.map(({ child, parent, columns, cascades }) => ({
      child: child.name.toLowerCase(),
      parent: parent.name.toLowerCase(),
      childColumns: assignable(columns.map(([name]) => name)),
      parentColumns: assignable(columns.map(([, name]) => name)),
      cascades,
    })),
  };
}
