// Recognizes statements whose effect reaches beyond their database. It guards against accidents: SQL that the server
// assembles at run time escapes it.
import { tablesOf } from './tables.ts';
import { type Dialect, keywords, splitStatements, type Token, tokenize } from './tokens.ts';

/** Prefixes of server-wide statements. Each token is followed by a space. */
const STATEMENTS = {
  postgres: [
    /^(CREATE|ALTER|DROP|COMMENT ON) (DATABASE|ROLE|USER|GROUP|TABLESPACE|SYSTEM|SUBSCRIPTION|SERVER) /,
    /^((DROP|REASSIGN) OWNED|PREPARE TRANSACTION) /,
    /^(GRANT|REVOKE) (?!.* ON (?!(DATABASE|TABLESPACE|PARAMETER) ))/,
    /^COPY .* (PROGRAM|TO) ' /,
  ],
  mysql: [
    /^(CREATE|CREATE OR REPLACE|ALTER|DROP|RENAME) (DATABASE|SCHEMA|USER|ROLE|SERVER|(UNDO )?TABLESPACE|INSTANCE|RESOURCE) /,
    /^(GRANT|REVOKE|KILL|SHUTDOWN|RESTART|FLUSH|RESET|PURGE|INSTALL|UNINSTALL|CHANGE|STOP|BINLOG|BACKUP|CLONE) (?!ELSE |END |WHEN |[^\w'@?(])/,
    /^(START (?!TRANSACTION |ELSE |END |WHEN )\w+|XA PREPARE|LOCK INSTANCE|SET PASSWORD|SET DEFAULT ROLE) /,
    /^SET (.* , )?(@ @ )?(GLOBAL|PERSIST|PERSIST_ONLY) /,
    /^SELECT .* INTO (OUTFILE|DUMPFILE) /,
  ],
};
const FUNCTIONS =
  /^"?(pg_((terminate|cancel)_backend|reload_conf|promote|switch_wal|rotate_logfile|stat_\w*reset\w*|\w+_replication_slot)|dblink\w*|lo_export)"?$/i;
/** The PostgreSQL catalogues that all databases share, and their views. */
const SHARED_CATALOGUES =
  /^pg_(database|db_role_setting|authid|auth_members|roles|shadow|user|group|tablespace|sh(depend|description|seclabel)|subscription|replication_origin|parameter_acl)$/;
/** In the body of a routine, a statement may begin after these. */
const BEFORE_STATEMENTS = keywords('begin atomic then else loop do repeat )');
/** A string that follows one of these keywords contains SQL. */
const BEFORE_CODE = keywords('do execute immediate');

/** The statements of a text, and those in its quoted bodies and dynamic SQL. */
export function* nestedStatements(sql: string, dialect: Dialect): Generator<readonly Token[]> {
  for (const tokens of splitStatements(tokenize(sql, dialect).tokens)) {
    yield tokens;
    const verb = tokens[0]!.key;
    for (const [i, { type, text }] of tokens.entries()) {
      if (type !== 'literal') continue;
      const before = tokens[tokens[i - 1]?.key === '(' ? i - 3 : i - 1]?.key;
      const isCode =
        BEFORE_CODE.has(before) ||
        (verb === 'DO' && dialect === 'postgres') ||
        /^(CREATE AS|PREPARE FROM)$/.test(`${verb} ${before}`);
      const [, mark, code] = (isCode && /^\w*(\$\w*\$|['"])(.*)\1$/s.exec(text)) || [];
      if (code !== undefined) yield* nestedStatements(code.replaceAll(mark!.repeat(2), mark!), dialect);
    }
  }
}

export function isServerWide(tokens: readonly Token[], dialect: Dialect): boolean {
  const words = tokens.map(({ key, type }) => `${key || (type === 'literal' ? "'" : '?')} `);
  // Within a query, THEN and ELSE belong to expressions.
  const isQuery = /^(SELECT|INSERT|UPDATE|DELETE|WITH) /.test(words[0]!);
  return tokens.some(({ text }, i) => {
    if (tokens[i + 1]?.key === '(' && FUNCTIONS.test(text)) return true;
    if (i > 0 && (isQuery || !BEFORE_STATEMENTS.has(tokens[i - 1]!.key))) return false;
    if (
      dialect === 'postgres' &&
      tablesOf(tokens.slice(i), dialect).writes.some((name) => SHARED_CATALOGUES.test(name))
    )
      return true;
    const statement = words.slice(i).join('');
    return STATEMENTS[dialect].some((pattern) => pattern.test(statement));
  });
}
