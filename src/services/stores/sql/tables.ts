import { closingOf, type Dialect, keywords, type Token } from './tokens.ts';

/** How a clause uses its tables. A `change` both reads and writes existing rows. */
type Use = 'read' | 'insert' | 'change';

/** The state within one pair of brackets, or within CASE … END. */
interface Scope {
  /** Outside of a CASE, MySQL allows END as the name of a column. */
  readonly isCase?: boolean;
  /** Set within a list of tables. */
  use?: Use | undefined;
  expectsTable?: boolean;
  /** The last keyword that began a statement. Without one, FROM belongs to a function such as EXTRACT. */
  verb?: string;
  /** The names of common table expressions, each with the token position from which it shadows a real table. */
  common?: Map<string, number>;
}

interface Tables {
  readonly reads: readonly string[];
  readonly writes: readonly string[];
  /** The table names, including the schema if the statement specifies one. */
  readonly qualified: readonly string[];
  /** The index of each token that is a table name. A self-join has two entries. */
  readonly mentions: readonly number[];
}

const VERBS = keywords('select insert replace update delete merge');
const MODIFIERS = {
  postgres: keywords('only lateral table into if not exists'),
  mysql: keywords('lateral table into if not exists ignore low_priority high_priority delayed'),
};
const QUERY_STARTS = keywords('select with');
const LIST_ENDS = keywords('where group order having limit union intersect except returning set values when ;');
const BEFORE_COLUMNS = keywords('select , = on and or not as');
/** After these, UPDATE names no table. */
const BEFORE_ACTIONS = keywords('for key do on');

/** The tables that the statements use. The result may include other names too, such as variables. */
export function tablesOf(tokens: readonly Token[], dialect: Dialect): Tables {
  const mentions: number[] = [];
  const qualified: string[] = [];
  const reads = new Set<string>();
  const writes = new Set<string>();
  const scopes: Scope[] = [{}];
  const isUpsert = tokens.some(
    ({ key }, i) => key === 'IGNORE' || ((key === 'CONFLICT' || key === 'DUPLICATE') && tokens[i - 1]?.key === 'ON'),
  );
  for (const [i, token] of tokens.entries()) {
    const { key, type } = token;
    const scope = scopes.at(-1)!;
    const next = tokens[i + 1]?.key;
    if (key === 'WITH' || key === ';') scope.common = new Map();
    const body = scope.common && commonTableAt(tokens, i);
    if (body !== undefined)
      scope.common!.set(identifierOf(token, dialect), tokens[i - 1]!.key === 'RECURSIVE' ? i : closingOf(tokens, body));
    if (key === '(' || key === '[' || key === 'CASE') {
      scopes.push(scope.expectsTable ? { use: scope.use, expectsTable: true } : { isCase: key === 'CASE' });
      scope.expectsTable = false;
    } else if (key === ')' || key === ']' || (key === 'END' && scope.isCase))
      scopes.length = Math.max(1, scopes.length - 1);
    else if (scope.expectsTable && !QUERY_STARTS.has(key)) {
      if (key === '.' || next === '.' || MODIFIERS[dialect].has(key)) continue;
      scope.expectsTable = false;
      if (key === 'SET' || (key === 'VALUES' && next === '(')) scope.use = undefined;
      const isName = type === 'word' || type === 'quoted' || token.text.startsWith('"');
      if (!isName || scope.use === undefined || (scope.use === 'read' && next === '(' && scope.verb)) continue;
      const name = identifierOf(token, dialect);
      mentions.push(i);
      const isCommon = tokens[i - 1]?.key !== '.' && scopes.some(({ common }) => (common?.get(name) ?? i) < i);
      if (isCommon && scope.use === 'read') continue;
      qualified.push(tokens[i - 1]?.key === '.' ? `${identifierOf(tokens[i - 2]!, dialect)}.${name}` : name);
      if (scope.use !== 'insert' || isUpsert) reads.add(name);
      if (scope.use !== 'read') writes.add(name);
    } else if (key !== '') {
      const use = useAfter(tokens, i, scope, dialect);
      const isVerb = isVerbAt(tokens, i);
      const endsList = isVerb || (LIST_ENDS.has(key) && tokens[i - 1]?.key !== 'FOR');
      if (isVerb) scope.verb = key;
      if (use !== undefined || endsList) scope.use = use;
      scope.expectsTable = use !== undefined;
    }
  }
  return { reads: [...reads], writes: [...writes], qualified, mentions };
}

/** If a token names a new common table expression, the position of the bracket before its query. */
export function commonTableAt(tokens: readonly Token[], i: number): number | undefined {
  if (!/^(?:WITH|RECURSIVE|,)$/.test(tokens[i - 1]?.key ?? '')) return undefined;
  let next = tokens[i + 1]?.key === '(' ? closingOf(tokens, i + 1) + 1 : i + 1;
  if (tokens[next++]?.key !== 'AS') return undefined;
  while (tokens[next]?.key === 'NOT' || tokens[next]?.key === 'MATERIALIZED') next++;
  return tokens[next]?.key === '(' ? next : undefined;
}

/**
 * Whether the token at `i` starts a statement. This depends on context, since most SQL verbs are also valid column or
 * function names.
 */
export function isVerbAt(tokens: readonly Token[], i: number): boolean {
  const { key } = tokens[i]!;
  if (key === 'SELECT' || key === 'UPDATE') return true;
  return VERBS.has(key) && tokens[i + 1]?.key !== '(' && !BEFORE_COLUMNS.has(tokens[i - 1]?.key);
}

/** If a table name follows this token, returns how the table is used. */
function useAfter(tokens: readonly Token[], i: number, { use, verb }: Scope, dialect: Dialect): Use | undefined {
  const previous = tokens[i - 1]?.key;
  const next = tokens[i + 1]?.key;
  const isFirst = previous === undefined || previous === ';';
  switch (tokens[i]!.key) {
    case ',':
    case 'STRAIGHT_JOIN':
      return use;
    case 'JOIN':
      return use ?? 'read';
    case 'FROM':
      if (verb === undefined || previous === 'DISTINCT') return undefined;
      return verb === 'DELETE' ? 'change' : 'read';
    case 'USING':
      if ((verb !== 'DELETE' && verb !== 'MERGE') || (dialect === 'mysql' && next === '(')) return undefined;
      return dialect === 'mysql' ? 'change' : 'read';
    case 'UPDATE':
      return BEFORE_ACTIONS.has(previous) || next === 'FROM' || next === ',' ? undefined : 'change';
    case 'INSERT':
      return isFirst ? 'insert' : undefined;
    case 'INTO':
      return verb === 'MERGE' || verb === 'REPLACE' ? 'change' : 'insert';
    case 'REPLACE':
    case 'TRUNCATE':
      return isFirst ? 'change' : undefined;
    case 'COPY':
      if (!isFirst || next === '(') return undefined;
      return tokens.some(({ key }) => key === 'TO') ? 'read' : 'insert';
    case 'LOCK':
      return isFirst && next !== 'TABLES' ? 'read' : undefined;
    case 'TABLES':
      return previous === 'LOCK' ? 'read' : undefined;
    case 'TABLE':
      return /^(?:CREATE|ALTER|DROP|RENAME)$/.test(tokens[0]!.key) ? 'change' : 'read';
    default:
      return undefined;
  }
}

export function identifierOf({ type, text }: Token, dialect: Dialect): string {
  if (type !== 'word') return text.slice(1, -1).replaceAll(text[0]!.repeat(2), text[0]!);
  return dialect === 'postgres' ? text.replaceAll(/[A-Z]+/g, (letters) => letters.toLowerCase()) : text;
}
