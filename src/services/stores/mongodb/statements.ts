// Normalizes MongoDB commands into statements. A bulk write has several, and any other command has one.
import { isPlainObject } from '../../../history/canonical.ts';
import type { Document } from './documents.ts';

export interface Statement {
  /** The drivers' name for the statement, such as `updateMany`, or else the command name. */
  readonly verb: string;
  readonly database: string;
  readonly collection: string | undefined;
  readonly filter?: unknown;
  /** Operators, a replacement or a pipeline. */
  readonly update?: unknown;
  readonly upsert?: unknown;
  readonly pipeline?: unknown;
  /** The document to insert. */
  readonly document?: unknown;
}

type Place = Pick<Statement, 'database' | 'collection'>;

export const INPUT_STAGES: readonly string[] = ['$lookup', '$graphLookup', '$unionWith'];

export function statementsOf(command: Document): readonly Statement[] {
  const [verb, target] = Object.entries(command)[0]!;
  const { $db, collection = target, query, filter = query, update, upsert, pipeline, remove } = command;
  const place = { database: $db as string, collection: typeof collection === 'string' ? collection : undefined };
  const list = (name: string): readonly Document[] => command[name] as Document[];
  switch (verb.toLowerCase()) {
    case 'insert':
      return list('documents').map((document) => bulkStatement(verb, place, { document }));
    case 'update':
      return list('updates').map((one) =>
        bulkStatement(verb, place, { ...one, filter: one['q'], updateMods: one['u'] }),
      );
    case 'delete':
      return list('deletes').map(({ q, limit }) => bulkStatement(verb, place, { filter: q, multi: limit === 0 }));
    case 'bulkwrite':
      return list('ops').map((operation) => {
        const [kind, position] = Object.entries(operation)[0]!;
        const [database, ...name] = (list('nsInfo')[position as number]!['ns'] as string).split('.');
        return bulkStatement(kind, { database: database!, collection: name.join('.') }, operation);
      });
    case 'findandmodify':
      return [{ ...place, verb: remove ? 'findOneAndDelete' : 'findOneAndUpdate', filter, update, upsert }];
    default:
      return [{ ...place, verb, filter, pipeline }];
  }
}

function bulkStatement(
  kind: string,
  place: Place,
  { filter, updateMods, upsert, multi, document }: Document,
): Statement {
  const verb = kind + (multi ? 'Many' : 'One');
  return { ...place, verb, filter, update: updateMods, upsert, document };
}

/** The collections referenced by the given pipeline stages, at any depth. */
export function collectionsIn(pipeline: unknown, stages: readonly string[]): readonly string[] {
  const nameIn = (stage: unknown): unknown =>
    isPlainObject(stage) ? nameIn(stage['from'] ?? stage['into'] ?? stage['coll']) : stage;
  if (typeof pipeline !== 'object' || pipeline === null) return [];
  return Object.entries(pipeline).flatMap(([key, value]) => {
    const name = stages.includes(key) && nameIn(value);
    return [...(typeof name === 'string' ? [name] : []), ...collectionsIn(value, stages)];
  });
}

/** The top-level fields that an update sets in an existing document. */
export function assignedBy(update: unknown): readonly string[] {
  if (Array.isArray(update)) return update.flatMap(assignedBy);
  return Object.entries(isPlainObject(update) ? update : {}).flatMap(([name, value]) => {
    if (name === '$setOnInsert') return [];
    return name.startsWith('$') ? assignedBy(value) : name.split('.', 1);
  });
}
