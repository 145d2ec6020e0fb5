import type { Holds, Reads, Vacuous } from '../../../checkers/core/verdict.ts';
import { clipped } from '../../../history/text/plain-text.ts';
import type { QueryRows } from '../nodes/node-implementation.ts';
import type { Audit } from './audit.ts';
import type { Source } from './invariant-context.ts';
import { nounOf } from './origins.ts';

const MAX_CALL_LENGTH = 80;

/** The record of a check's calls in a run that it passed. */
interface Pass {
  /** The invariant's name and location, for use as the subject of a sentence. */
  readonly subject: string;
  readonly evaluations: number;
  /** Whether some call returned `true` or made an assertion. */
  readonly hasDecided: boolean;
  readonly sources: readonly Source[];
  readonly audit: Audit;
  readonly answer: QueryRows | undefined;
  readonly optional: readonly string[];
}

/** The verdict for a passing check: `vacuous` if it had no data or no assertion, and so could never have failed. */
export function verdictOfPass(pass: Pass): Holds | Vacuous {
  const reads = readsOf(pass);
  const exercised = { evaluations: pass.evaluations };
  const problem = whyUntested(pass);
  const reason = Object.values(reads).find((found) => found !== true) ?? (problem && `${pass.subject} ${problem}`);
  return reason === undefined
    ? { verdict: 'holds', exercised, reads }
    : { verdict: 'vacuous', exercised, reads, reason };
}

const allow = (name: string): string => `if that is expected, add { optional: ['${name}'] }`;

function readsOf({ subject, sources, audit, answer, optional }: Pass): Reads {
  const effects = sources
    .filter(({ kind }) => kind === 'effects')
    .map(({ name, entries }) => ({
      key: `effect ${name}`,
      name,
      absence: entries.length > 0 ? undefined : `the effect "${name}", which no process recorded`,
    }));
  const tables = Object.entries(answer?.tables ?? {}).map(([name, hasRows]) => ({
    key: `table ${name}`,
    name,
    absence: hasRows ? undefined : `the table "${name}", which has no committed row`,
  }));
  const data = [...effects, ...tables, ...audit.fields()]
    .filter(({ name }) => !optional.includes(name))
    .map(({ key, name, absence }) => [key, absence === undefined || `${subject} reads ${absence}; ${allow(name)}`]);
  const predicates = [...audit.callbacks.predicates].map(([call, hasResult]) => [
    call,
    hasResult ||
      `${subject} has a callback that never returns a result: ${clipped(call.replaceAll(/\s+/g, ' '), MAX_CALL_LENGTH)}; return true or false`,
  ]);
  return Object.fromEntries([...data, ...predicates]) as Reads;
}

function whyUntested({ hasDecided, sources, audit, answer, optional }: Pass): string | undefined {
  if (answer !== undefined && !sources.some(({ kind }) => kind === 'rows')) return 'did not read "rows"';
  const scansNothing =
    answer?.rows.length === 0 && answer.tables !== undefined && Object.keys(answer.tables).length === 0;
  if (scansNothing && !optional.includes('rows'))
    return `has a query that scans no table and returns no row; ${allow('rows')}`;
  // An empty result from `failed()` or `final()` is still meaningful, unless the check tried to examine its items.
  const isEmpty = ({ kind, name, entries }: Source): boolean =>
    kind === 'final' || kind === 'failed' ? audit.emptyLists.has(nounOf(kind, name)) : entries.length === 0;
  const [first] = sources;
  if (first === undefined) return 'read no operation, effect or row';
  const mayBeEmpty = sources.some(({ name }) => optional.includes(name || 'rows'));
  if (!mayBeEmpty && sources.every(isEmpty))
    return `read only empty lists, such as ${first.kind}('${first.name}'); ${allow(first.name)}`;
  if (!mayBeEmpty && audit.callbacks.isEveryEmpty === true)
    return `called every() only on empty lists; ${allow(first.name || 'rows')}`;
  return hasDecided
    ? undefined
    : 'returned nothing, and made no node:assert assertion; return the condition, or end the check with "return true"';
}
