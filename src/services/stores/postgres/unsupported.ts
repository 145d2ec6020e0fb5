// Features that would silently behave differently in the shared session of PGlite, or block it.
import { NotSimulatedError } from '../../definition/tests/service-error.ts';

type Patterns = Readonly<Record<string, RegExp>>;

/** Features that are also rejected in a schema, where a sequence, default, view or function could use them. */
const IN_SCHEMA: Patterns = {
  'pg_backend_pid()': /\bpg_backend_pid\s*\(/i,
  'access to other sessions, as through pg_stat_activity or pg_locks,':
    /\b(pg_stat_activity|pg_locks|pg_blocking_pids|pg_(cancel|terminate)_backend)\b/i,
  'a sequence with a CACHE above 1': /\b((sequence|identity)\b[^;]*|set\s+)\bcache\s+0*([2-9]|1\d)/i,
  'a cursor WITH HOLD': /\bcursor\s+with\s+hold\b/i,
  'a timeout for idle sessions or whole transactions':
    /\b(idle_in_transaction_session|idle_session|transaction)_timeout['"]*\s*(=|to\b|,)(?!\s*('*0+[a-z]*(?![\w.])|default\b))/i,
  // A custom setting can only be read back by its name.
  'set_config() for the session with a computed name':
    /\bset_config\s*\((?!\s*'+[\w.]+'+(::\w+)?\s*,)(?!((?!set_config)[^;])*,\s*true\s*\))/i,
  'SET with a computed name': /\bexecute\s+(format\s*\(\s*)?'+set\s+(session\s+)?[\w.]*(%|'+\s*\|\|)/i,
};

const IN_STATEMENTS: Patterns = {
  ...IN_SCHEMA,
  'a session-level advisory lock': /\bpg_(try_)?advisory_lock(_shared)?\s*\(/i,
  'currval() or lastval()': /\b(currval|lastval)\s*\(/i,
  pg_sleep: /\bpg_sleep(_for|_until)?\s*\(/i,
  'COPY FROM STDIN': /(^|;)\s*copy\b[^;]*\bfrom\s+stdin\b/i,
  'a temporary table without ON COMMIT DROP': /(^|;)\s*create\s+temp(orary)?\s(?![^;]*\bon\s+commit\s+drop\b)/i,
  'DISCARD or DEALLOCATE': /(^|;)\s*(discard|deallocate)\s/i,
  'the statement PREPARE': /(^|;)\s*prepare\s+(?!transaction\s+')[\w"]/i,
  'SET SESSION AUTHORIZATION': /(^|;)\s*set\s+(session\s+)+authorization\b/i,
  'setseed()': /\bsetseed\s*\(/i,
};

const IN_BODIES: Patterns = {
  ...IN_STATEMENTS,
  'LISTEN or UNLISTEN in a function or a DO block': /(^|;)\s*(un)?listen\s/i,
};

const BODY = /\b(as|do)\s*(?:language\s+\w+\s*)?(?:(\$\w*\$)([^]*?)\2|'((?:[^']|'')*)')/gi;
/** Comments and keywords that can precede a statement in a body. */
const BEFORE_STATEMENT = /--.*|\/\*[^]*?\*\/|\b(begin|then|else|loop)\b|\bexecute\s+(format\s*\(\s*)?'+/gi;

/** The bodies of stored functions and procedures, and of DO blocks. */
export function bodiesOf(sql: string): { readonly text: string; readonly isStored: boolean }[] {
  return [...sql.matchAll(BODY)].map(([, keyword = '', , dollarQuoted, quoted = '']) => ({
    text: dollarQuoted ?? quoted,
    isStored: keyword.toLowerCase() === 'as',
  }));
}

export function needsServer(feature: string): NotSimulatedError {
  return new NotSimulatedError(
    `${feature} is not supported with PGlite: install PostgreSQL (apt-get install postgresql gcc) ` +
      "and use postgres({ engine: 'server' })",
  );
}

/** Why a test whose transactions ran on PGlite cannot pass. */
export function describePglite(host: string): string {
  return `${host} is PGlite, in which transactions cannot race; install PostgreSQL or, on macOS, use \`capcheck live\``;
}

/** @throws ServiceError if the SQL has a feature that needs a real server */
export function refuseUnsupported(sql: string, source: 'schema' | 'client'): void {
  const refuse = (patterns: Patterns, text: string): void => {
    for (const [feature, pattern] of Object.entries(patterns))
      if (pattern.test(text)) throw needsServer(source === 'schema' ? `in the schema, ${feature}` : feature);
  };
  refuse(source === 'schema' ? IN_SCHEMA : IN_STATEMENTS, sql);
  for (const { text, isStored } of bodiesOf(sql))
    if (isStored || source === 'client') refuse(IN_BODIES, text.replace(BEFORE_STATEMENT, ';'));
}
