// A MySQL session can reach any database by name, so database names in its statements are checked and rewritten.
import { RefusedRequest } from '../gateway/gateway.ts';
import { isServerWide, nestedStatements } from '../sql/server-wide.ts';
import { withoutPrefix } from '../sql/statement.ts';
import { identifierOf, tablesOf } from '../sql/tables.ts';
import { keywords, statementsOf, type Token, tokenize } from '../sql/tokens.ts';
import { nameOf } from '../sql/wording.ts';
import { companionOf } from './session.ts';

const BEFORE_TABLES = keywords(
  'join into table tables exists references truncate call view trigger procedure function event sequence to',
);
const BEFORE_SEQUENCES = /^((NEXT|LAST|SET)VAL \(|VALUE FOR)$/;
const CATALOGUES = /^(information_schema|performance_schema|mysql|sys)$/i;

export interface DatabaseNames {
  /** The real name of the test's database. */
  readonly database: string;
  /** Other names that refer to the test's database. */
  readonly aliases: ReadonlySet<string>;
  /** The other databases of the server, in lower case. */
  readonly others: ReadonlySet<string>;
}

const identifier = (token: Token): string => identifierOf(token, 'mysql');

/**
 * Replaces aliases of the test's database in `sql` with its real name.
 * @param mayLackEscapes whether the session's `sql_mode` may make a backslash an ordinary character
 * @throws RefusedRequest if the SQL refers to anything outside that database
 */
export function confine(sql: string, { database, aliases, others }: DatabaseNames, mayLackEscapes = false): string {
  const hasTrigger = /\bfor\s+each\s+row\b/i.test(sql);
  const isAlias = (token: Token): boolean => aliases.has(identifier(token));
  const renamed = statementsOf(tokenize(sql, 'mysql').tokens).flatMap((tokens) => {
    const isLookup = tokens.some(({ text }) => /^`?information_schema`?$/i.test(text));
    const isLookedUp = (i: number): boolean =>
      isLookup && tokens[i]!.type === 'literal' && /schema(_name)?`?$/i.test(tokens[i - 2]?.text ?? '');
    return tokens.filter((token, i) => isAlias(token) && (isLookedUp(i) || namesDatabase(tokens, i, hasTrigger)));
  });
  const result = renamed.reduceRight(
    (whole, token) =>
      whole.slice(0, token.end - token.text.length) +
      token.text.replace(identifier(token), database) +
      whole.slice(token.end),
    sql,
  );
  const readings = mayLackEscapes ? [result, result.replaceAll('\\', ' ')] : [result];
  for (const tokens of readings.flatMap((text) => [...nestedStatements(text, 'mysql')])) {
    if (isServerWide(withoutPrefix(tokens), 'mysql')) throw new RefusedRequest(nameOf(tokens));
    const isQuery = /^(SELECT|SHOW|\()$/.test(tokens[0]!.key);
    const foreign = tokens.map(identifier).find((name, i) => {
      if (name === database || name === companionOf(database)) return false;
      if (i === 1 && tokens[0]!.key === 'USE') return true;
      if (/^information_schema$/i.test(name) || (isQuery && CATALOGUES.test(name))) return false;
      return others.has(name.toLowerCase()) && namesDatabase(tokens, i, hasTrigger);
    });
    if (foreign !== undefined) throw new RefusedRequest(nameOf(tokens), `refers to the database ${foreign}`);
  }
  return result;
}

/** In `a.b`, `a` is a database, unless the statement uses a table named `a`, in which case `b` may be its column. */
function namesDatabase(tokens: readonly Token[], i: number, hasTrigger: boolean): boolean {
  const keyAt = (index: number): string => tokens[index]?.key ?? '';
  const verb = keyAt(0);
  const before = keyAt(i - 1);
  if (verb === 'USE') return i === 1;
  if (verb === 'SHOW' && /^(TABLES|STATUS|TRIGGERS) (FROM|IN)$/.test(`${keyAt(i - 2)} ${before}`)) return true;
  if (keyAt(i + 1) !== '.' || before === '.' || before === '@') return false;
  if (keyAt(i + 3) === '.' || keyAt(i + 3) === '(' || BEFORE_TABLES.has(before)) return true;
  if (BEFORE_SEQUENCES.test(`${keyAt(i - 2)} ${before}`) || tablesOf(tokens, 'mysql').mentions.includes(i + 2))
    return true;
  const name = identifier(tokens[i]!);
  // In the body of a trigger, these are the changed row.
  if (hasTrigger && /^(old|new)$/i.test(name) && !tokens.slice(i).some(({ key }) => key === 'EACH')) return false;
  const isChange =
    /^(CREATE|ALTER|DROP|RENAME|LOCK)$/.test(verb) && !tokens.some(({ key }) => /^(SELECT|WHERE|SET)$/.test(key));
  return isChange || !tokens.some((token, other) => identifier(token) === name && keyAt(other + 1) !== '.');
}
