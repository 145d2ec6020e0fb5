import type { CallKind } from '../../definition/calls/call.ts';
import type { ParsedRequest } from '../../definition/calls/protocol.ts';
import { functionsOf, HIDDEN_CODE, isBuiltInFunction } from './functions.ts';
import { identifierOf, isVerbAt, tablesOf } from './tables.ts';
import { closingOf, type Dialect, keywords, splitStatements, type Token, tokenize } from './tokens.ts';
import { statementName, templateOf, withShortColumnLists } from './wording.ts';

/** The cache needs a limit, since some drivers put the values into the SQL, which makes each text different. */
const MAX_CACHED_CHARACTERS = 4_000_000;
const QUERIES = keywords('select with values table ( declare copy explain set');
const CHANGES = keywords('insert replace update delete merge truncate load notify');
/** The replies to these statements do not show the rows that they read. */
const SILENT_QUERIES = keywords('declare copy explain set');
const WITHOUT_DATA = keywords(`
  show reset discard use savepoint release prepare deallocate close move listen unlisten unlock describe desc
  analyze vacuum checkpoint flush kill xa`);
const LOCK_FUNCTION = /^(?:pg_(?:try_)?advisory_(?:xact_)?lock(?:_shared)?|get_lock)$/i;
const SOURCE_TAG = /\b(?:file|source_location|line)[=:]'?([^',*\s]+)/;

const LIST_ENDS = keywords('where from returning order limit when ) ;');

interface Analysis {
  readonly facts: Omit<ParsedRequest, 'text'>;
  readonly show: (values: readonly string[]) => string;
}

const FLAGS = ['locks', 'skipsLocked', 'inserts', 'isCompound'] as const;

type Lists = Pick<ParsedRequest, 'reads' | 'writes' | 'assigns' | 'functions' | 'fullNames'>;
type Statement = Pick<ParsedRequest, 'name' | 'kind'> & Lists & Partial<Record<(typeof FLAGS)[number], boolean>>;

const caches = { postgres: new Map<string, Analysis>(), mysql: new Map<string, Analysis>() };
let cachedCharacters = 0;

/**
 * Describes a query, which may consist of several statements.
 *
 * @param values its parameters as they are shown
 */
export function sqlRequest(sql: string, dialect: Dialect, values: readonly string[] = []): ParsedRequest {
  let analysis = caches[dialect].get(sql);
  if (analysis === undefined) {
    if ((cachedCharacters += sql.length) > MAX_CACHED_CHARACTERS) {
      for (const cache of Object.values(caches)) cache.clear();
      cachedCharacters = sql.length;
    }
    caches[dialect].set(sql, (analysis = analyze(sql, dialect)));
  }
  return { text: analysis.show(values) || analysis.facts.name, ...analysis.facts };
}

function analyze(sql: string, dialect: Dialect): Analysis {
  const { tokens, comments } = tokenize(sql, dialect);
  const statements = splitStatements(tokens).map((group) => describeStatement(group, dialect));
  const bounds = statements.filter(({ kind }) => kind === 'begin' || kind === 'commit' || kind === 'rollback');
  const first = bounds[0];
  const last = bounds.at(-1);
  const leavesTransactionOpen = last && (last.kind === 'begin' || / and chain/i.test(last.name));
  const strongest = (['write', 'read'] as const).find((kind) => statements.some((one) => one.kind === kind));
  const endsEarlier = first?.kind === 'commit' || (first?.kind === 'rollback' && strongest === undefined);
  const source = sourceIn(comments);
  const all = (list: keyof Lists): string[] => [...new Set(statements.flatMap((one) => one[list] ?? []))];
  const assigns = all('assigns');
  const functions = all('functions');
  const flags = FLAGS.filter((flag) => statements.some((one) => one[flag]));
  const hasSeveral = statements.filter(touchesData).length > 1;
  if (hasSeveral) flags.push('isCompound');
  const isEnclosed =
    bounds.length === 2 &&
    first!.kind === 'begin' &&
    last!.kind === 'commit' &&
    statements.indexOf(first!) < statements.findIndex(touchesData) &&
    statements.indexOf(last!) > statements.findLastIndex(touchesData);
  const isBatched = isEnclosed || (dialect === 'postgres' && hasSeveral && bounds.length === 0);
  return {
    facts: {
      name: [...new Set(statements.map(({ name }) => name))].join('; ') || '(empty query)',
      kind: endsEarlier ? first.kind : (strongest ?? (leavesTransactionOpen ? 'begin' : 'other')),
      reads: all('reads'),
      writes: all('writes'),
      fullNames: all('fullNames'),
      ...Object.fromEntries(flags.map((flag) => [flag, true])),
      ...(isBatched && { isBatched }),
      ...(assigns.length > 0 && { assigns }),
      ...(functions.length > 0 && { functions }),
      ...(leavesTransactionOpen !== undefined && { leavesTransactionOpen }),
      ...(source !== undefined && { source }),
    },
    show: templateOf(tokens),
  };
}

export function touchesData({ kind }: Pick<ParsedRequest, 'kind'>): boolean {
  return kind === 'read' || kind === 'write';
}

function describeStatement(whole: readonly Token[], dialect: Dialect): Statement {
  const name = statementName(withShortColumnLists(whole));
  const tokens = dialect === 'mysql' ? withoutPrefix(whole) : whole;
  const verb = tokens[0]!.key;
  const control = controlKindOf(tokens, dialect) ?? (WITHOUT_DATA.has(verb) ? 'other' : undefined);
  if (control !== undefined) return { name, kind: control, reads: [], writes: [] };
  // Sequelize inserts through a temporary function, which it creates and calls in one query.
  const body = verb === 'DO' || verb === 'CREATE' ? tokens.find(({ text }) => /^\$\w*\$/.test(text)) : undefined;
  const code = body === undefined ? tokens : tokenize(body.text.replaceAll(/^\$\w*\$|\$\w*\$$/g, ''), dialect).tokens;
  const { reads, writes, qualified, mentions } = tablesOf(code, dialect);
  const locks = verb === 'LOCK' || code.some((_, i) => locksAt(code, i));
  const isQuery = verb === 'LOCK' || QUERIES.has(verb);
  const functions = isQuery || CHANGES.has(verb) ? functionsOf(tokens) : [HIDDEN_CODE];
  // CASCADE also empties all referring tables, even those whose foreign keys do not cascade.
  if (verb === 'TRUNCATE' && tokens.at(-1)!.key === 'CASCADE') functions.push(HIDDEN_CODE);
  if (verb === 'FETCH') return { name, kind: 'read', reads, writes, functions };
  const runsCode = !functions.every(isBuiltInFunction);
  const isWrite = !isQuery || runsCode || writes.length > 0 || functions.includes('pg_notify');
  const keepsResult = code.some((_, i) => keepsResultAt(code, i));
  const isSilent = keepsResult || SILENT_QUERIES.has(verb) || code.some(({ key }) => key === 'INTO');
  const hasSteps = keepsResult || runsCode || mentions.length > 1 || verb === 'WITH' || verb === 'MERGE';
  return {
    name,
    kind: isWrite ? 'write' : reads.length > 0 || locks ? 'read' : 'other',
    reads,
    writes,
    functions,
    fullNames: [
      ...qualified.filter((table) => !table.startsWith('pg_')),
      ...functions.filter((one) => !isBuiltInFunction(one)),
    ].map((one) => one.replace(/^public\./, '')),
    assigns: assignedColumns(code, dialect),
    locks,
    skipsLocked: code.some(({ key }, i) => key === 'SKIP' && code[i + 1]?.key === 'LOCKED'),
    inserts: writes.some((table) => !reads.includes(table)) || code.some((_, i) => insertsAt(code, i)),
    isCompound: isWrite ? hasSteps || reads.some((table) => !writes.includes(table)) : isSilent && reads.length > 0,
  };
}

/**
 * Strips a MariaDB prefix to get the statement that actually runs: `ANALYZE`, or `SET STATEMENT … FOR`, which drivers
 * use to set timeouts.
 */
export function withoutPrefix(tokens: readonly Token[]): readonly Token[] {
  const [first, second] = tokens;
  let start = -1;
  if (first!.key === 'ANALYZE') start = tokens.findIndex((_, i) => isVerbAt(tokens, i));
  else if (first!.key === 'SET' && second?.key === 'STATEMENT')
    start = tokens.findIndex((_, i) => tokens[i - 1]?.key === 'FOR');
  return start < 0 ? tokens : tokens.slice(start);
}

/** Whether MySQL keeps a result in the session for a later query: `@x := …`, `LAST_INSERT_ID(…)` or `SQL_CALC_FOUND_ROWS`. */
function keepsResultAt(tokens: readonly Token[], i: number): boolean {
  const { key } = tokens[i]!;
  if (key === '@') return tokens[i + 2]?.key === ':';
  if (key === 'LAST_INSERT_ID') return tokens[i + 1]?.key === '(' && tokens[i + 2]?.key !== ')';
  return key === 'SQL_CALC_FOUND_ROWS';
}

function insertsAt(tokens: readonly Token[], i: number): boolean {
  const { key } = tokens[i]!;
  if (key === 'REPLACE') return i === 0;
  return key === 'INSERT' && (isVerbAt(tokens, i) || tokens[0]!.key === 'MERGE');
}

function controlKindOf(tokens: readonly Token[], dialect: Dialect): CallKind | undefined {
  const start = tokens
    .slice(0, 3)
    .map(({ key }) => `${key} `)
    .join('');
  // Treat CREATE TABLE IF NOT EXISTS as a no-op, since some applications send it with every request.
  if (start === 'CREATE TABLE IF ' && !tokens.some(({ key }) => key === 'SELECT')) return 'other';
  if (/^(?:BEGIN (?!NOT )|START TRANSACTION |XA (?:START|BEGIN) )/.test(start)) return 'begin';
  if (/^(?:(?:XA )?COMMIT|PREPARE TRANSACTION) /.test(start) || (dialect === 'postgres' && start.startsWith('END ')))
    return 'commit';
  if (/^(?:(?:XA )?ROLLBACK|ABORT) /.test(start)) return start.includes(' TO ') ? 'other' : 'rollback';
  return undefined;
}

function locksAt(tokens: readonly Token[], i: number): boolean {
  const [{ key, text }, next = ''] = [tokens[i]!, tokens[i + 1]?.key];
  if (key === 'FOR') return /^(?:UPDATE|SHARE|NO|KEY)$/.test(next);
  return (key === 'SHARE' && next === 'MODE') || (next === '(' && LOCK_FUNCTION.test(text));
}

/** Extracts the source file and line from a sqlcommenter or Rails query comment. */
function sourceIn(comments: readonly string[]): string | undefined {
  const tag = SOURCE_TAG.exec(comments.join(' '))?.[1];
  // Drivers with %s placeholders double the percent signs.
  const decoded = tag && new URLSearchParams(`=${tag.replaceAll('%%', '%')}`).get('');
  return /^.+?\.\w+(?::\d+|$)/.exec(decoded ?? '')?.[0];
}

/** The columns that the updates and upserts among some statements set. */
function assignedColumns(tokens: readonly Token[], dialect: Dialect): string[] {
  const columns: Token[] = [];
  let awaitsSet = false;
  for (const [i, { key }] of tokens.entries()) {
    if ((key === 'SET' && awaitsSet) || (key === 'UPDATE' && tokens[i - 2]?.key === 'DUPLICATE')) {
      columns.push(...targetsFrom(tokens, i + 1, dialect));
      awaitsSet = false;
    } else if (key === 'UPDATE') awaitsSet = true;
  }
  return columns.map((token) => identifierOf(token, dialect));
}

function* targetsFrom(tokens: readonly Token[], start: number, dialect: Dialect): Generator<Token> {
  let openCases = 0;
  for (let i = start; i < tokens.length; i++) {
    if (i === start || tokens[i - 1]!.key === ',') {
      // `a.b` means table.column in MySQL, but column.field in PostgreSQL.
      if (dialect === 'mysql') while (tokens[i + 1]?.key === '.' && i + 2 < tokens.length) i += 2;
      const end = tokens[i]!.key === '(' ? closingOf(tokens, i) : i;
      yield* tokens.slice(i, end + 1).filter(({ type }) => type !== 'symbol');
      i = end;
      continue;
    }
    const { key } = tokens[i]!;
    if (key === '(' || key === '[') i = closingOf(tokens, i);
    else if (key === 'CASE') openCases++;
    else if (key === 'END' && openCases > 0) openCases--;
    else if (openCases === 0 && LIST_ENDS.has(key) && tokens[i - 1]!.key !== 'DISTINCT') return;
  }
}
