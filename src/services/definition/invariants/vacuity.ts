import type { Holds, Reads, Vacuous } from '../../../checkers/core/verdict.ts';
import type { History } from '../../../history/history.ts';
import { clipped } from '../../../history/text/plain-text.ts';
import type { QueryRows } from '../nodes/node-implementation.ts';
import type { Audit, Origin } from './audit.ts';
import { type InvariantContext, operationsNamed, type Source } from './invariant-context.ts';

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

/** The noun that messages use for a context function's result. */
function nounOf(kind: Source['kind'], name: string): string {
  return kind === 'final' ? `output of ${name}` : `item of ${kind}('${name}')`;
}

/** Wraps a context so that its values report reads to an audit. */
export function audited(context: InvariantContext, history: History, audit: Audit): InvariantContext {
  const inputs = (name: string): Origin => ({
    noun: `input of ${name}`,
    values: () => operationsNamed(history, name).map(({ invoke }) => invoke.value),
  });
  const outputs = (name: string): Origin => ({
    noun: nounOf('final', name),
    values: () =>
      operationsNamed(history, name).flatMap(({ outcome, completion }) =>
        outcome === 'ok' ? [completion!.value] : [],
      ),
  });
  const whole = <T>(value: T, noun: string, parts: Origin['parts'] = {}): T =>
    audit.watch(value, { noun, values: () => [value], parts });
  const operations = <T>(list: T, kind: Source['kind'], name: string): T =>
    whole(list, nounOf(kind, name), { input: inputs(name), output: outputs(name) });
  return {
    ok: (name) => operations(context.ok(name), 'ok', name),
    possible: (name) => operations(context.possible(name), 'possible', name),
    failed: (name) => operations(context.failed(name), 'failed', name),
    final: (name) => audit.watch(context.final(name), outputs(name)),
    effects: (name) =>
      whole(context.effects(name), 'effect', {
        value: {
          noun: `value of the effect ${name}`,
          values: () => context.effects(name).map(({ value }): unknown => value),
        },
      }),
    get rows() {
      return whole(context.rows, 'row');
    },
    get setup() {
      return whole(context.setup, 'result of setup');
    },
  };
}
