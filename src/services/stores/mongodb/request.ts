import { abbreviate, MAX_CALL_LENGTH } from '../../definition/calls/abbreviate.ts';
import type { CallKind } from '../../definition/calls/call.ts';
import type { Request } from '../../definition/calls/protocol.ts';
import { type Document, shapeOf, textOf } from './documents.ts';
import { stepsOf } from './stall.ts';
import { assignedBy, collectionsIn, INPUT_STAGES, type Statement, statementsOf } from './statements.ts';

/**
 * Commands that drivers send automatically. We never delay them, since a late `hello` would make the server look dead.
 */
const HOUSEKEEPING = /^(hello|isMaster|buildInfo|sasl\w+|authenticate|(end|refresh)Sessions|killCursors)$/i;

/** Any other command counts as a write to unknown collections. */
const KINDS: readonly (readonly [RegExp, CallKind])[] = [
  [/^(find|aggregate|count|distinct|getMore)$/, 'read'],
  [/^(insert|update|delete|findAndModify|bulkWrite|drop)$/i, 'write'],
  [/^commitTransaction$/, 'commit'],
  [/^abortTransaction$/, 'rollback'],
  [/^(ping|explain|create|collMod|(create|drop)Indexes|(list|get)\w+|\w+(Stats|Status|Info))$/i, 'other'],
];

/** The id of a command's session. A session runs one command at a time. */
export function sessionOf({ lsid }: Document): string {
  return (lsid as { id: string } | undefined)?.id ?? 'none';
}

/** Converts a command to a call. Returns undefined for commands that don't count as calls. */
export function requestOf(command: Document): Request | undefined {
  const verb = Object.keys(command)[0]!;
  if (HOUSEKEEPING.test(verb)) return undefined;
  const { pipeline, txnNumber, autocommit } = command;
  const statements = statementsOf(command);
  const kind = KINDS.find(([pattern]) => pattern.test(verb))?.[1];
  const used = kind === 'read' || kind === 'write' ? statements : [];
  const outputs = collectionsIn(pipeline, ['$out', '$merge']);
  const assigns = unique(statements.flatMap(({ update }) => assignedBy(update)));
  const key = `${sessionOf(command)} ${String(txnNumber)}`;
  return {
    name: unique(statements.map(nameStatement)).join('; '),
    text: abbreviate(statements.map(showStatement).join('; '), MAX_CALL_LENGTH),
    kind: outputs.length > 0 ? 'write' : (kind ?? 'write'),
    reads: unique([
      ...collectionsOf(used.filter(({ document }) => !document)),
      ...collectionsIn(pipeline, [...INPUT_STAGES, '$merge']),
    ]),
    writes: kind === 'write' ? unique(collectionsOf(used)) : outputs,
    ...(statements.some(({ document, upsert }) => document ?? upsert) && { inserts: true }),
    ...(assigns.length > 0 && { assigns }),
    // Commands in a transaction get no stall points: they read from a snapshot, and their partial effects are
    // invisible.
    ...(autocommit === false ? { transactionKey: key } : stepsOf(verb, statements, sessionOf(command))),
    ...(autocommit !== false && txnNumber !== undefined && { retryId: key }),
  };
}

function nameStatement(statement: Statement): string {
  return [statement.verb, statement.collection ?? [], clausesOf(statement, shapeOf)].flat().join(' ');
}

function showStatement(statement: Statement): string {
  const { verb, database, collection, document } = statement;
  const place = collection === undefined ? [] : `${database}.${collection}`;
  return [verb, place, document ? textOf(document) : clausesOf(statement, textOf)].flat().join(' ');
}

function clausesOf({ filter, update, pipeline, upsert }: Statement, show: (value: unknown) => string): string[] {
  return [
    filter ? `where ${show(filter)}` : [],
    update ? `with ${show(update)}` : [],
    pipeline ? show(pipeline) : [],
    upsert ? '(upsert)' : [],
  ].flat();
}

function collectionsOf(statements: readonly Statement[]): readonly string[] {
  return statements.flatMap(({ collection }) => collection ?? []);
}

function unique(texts: readonly string[]): readonly string[] {
  return [...new Set(texts)];
}
