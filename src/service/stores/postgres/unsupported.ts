// Features that would silently behave differently in the shared session of PGlite, or block it.
import { ServiceError } from '../../service-error.ts';

type Patterns = Readonly<Record<string, RegExp>>;

/** These also take effect from a schema, through a sequence, a default, a view or a function. */
const IN_SCHEMA: Patterns = {
  'pg_backend_pid()': /\bpg_backend_pid\s*\(/i,
  'access to other sessions, as through pg_stat_activity or pg_locks,':
    /\b(pg_stat_activity|pg_locks|pg_blocking_pids|pg_(cancel|terminate)_backend)\b/i,
  'a sequence with a CACHE above 1': /\b((sequence|identity)\b[^;]*|set\s+)\bcache\s+0*([2-9]|1\d)/i,
  'a cursor WITH HOLD': /\bcursor\s+with\s+hold\b/i,
};

const IN_STATEMENTS: Patterns = {
  ...IN_SCHEMA,
  'a session-level advisory lock': /\bpg_(try_)?advisory_lock(_shared)?\s*\(/i,
  'currval() or lastval()': /\b(currval|lastval)\s*\(/i,
  pg_sleep: /\bpg_sleep(_for|_until)?\s*\(/i,
  'COPY FROM STDIN': /(^|;)\s*copy\b[^;]*\bfrom\s+stdin\b/i,
  'a temporary table without ON COMMIT DROP': /(^|;)\s*create\s+temp(orary)?\s(?![^;]*\bon\s+commit\s+drop\b)/i,
  'DISCARD or DEALLOCATE': /(^|;)\s*(discard|deallocate)\s/i,
};

export function needsServer(feature: string): ServiceError {
  return new ServiceError(
    `${feature} is not supported with PGlite: install PostgreSQL (apt-get install postgresql gcc) ` +
      "and use postgres({ engine: 'server' })",
  );
}

/** @throws ServiceError if the SQL has a feature that needs a real server */
export function refuseUnsupported(sql: string, source: 'schema' | 'client'): void {
  for (const [feature, pattern] of Object.entries(source === 'schema' ? IN_SCHEMA : IN_STATEMENTS))
    if (pattern.test(sql)) throw needsServer(source === 'schema' ? `in the schema, ${feature}` : feature);
}
