import { isPromise } from 'node:util/types';
import type { Guarantee } from '../../../checkers/core/guarantee.ts';
import { type Holds, type Reads, type Vacuous, type Verdict, verdictOf } from '../../../checkers/core/verdict.ts';
import { announce } from '../../../definition/unused-guarantees.ts';
import { declarationsOf } from '../../../history/declarations.ts';
import { effectF } from '../../../history/effects.ts';
import type { History, Invocation } from '../../../history/history.ts';
import { show } from '../../../history/history-error.ts';
import { BROKEN_INVARIANT } from '../../../history/observations.ts';
import { clipped, countOf } from '../../../history/text/plain-text.ts';
import { watchAssertions } from '../../../support/assertions.ts';
import { InvalidTestError } from '../../../support/errors.ts';
import { checkOptions, is } from '../../../support/options.ts';
import type { UntypedCalls } from '../../../workloads/workload.ts';
import type { QueryResult, QueryRows } from '../nodes/node-implementation.ts';
import type { TestGuarantee, WorkloadCalls } from '../tests/call-types.ts';
import { type FinalQuery, findAnswer } from '../tests/final-queries.ts';
import { isAssertionError } from './assertion.ts';
import { Audit, type ValueOrigin } from './audit.ts';
import { explainViolation, findCounterexamples, placeOf, type Positions } from './explain-violation.ts';
import {
  type HistoryQuery,
  type InvariantContext,
  type InvariantOptions,
  operationsNamed,
  Reading,
  type View,
} from './invariant-context.ts';

type Check = (context: InvariantContext) => unknown;

/** One call of a check. */
interface Evaluation {
  readonly reading: Reading;
  readonly result: 'passed' | 'failed' | 'invalid';
  readonly error?: unknown;
  /** Whether the check returned a boolean or made an assertion. */
  readonly hasDecided?: boolean;
}

/**
 * A failed check is retried with some unknown outcomes treated as successes. The retries assume up to this many
 * successes, and also that all of them succeeded.
 */
const MAX_ASSUMED = 20;

const MAX_CALL_LENGTH = 80;

/**
 * Creates a guarantee from a predicate or assertion about a finished run. The invariant is violated if `check` returns
 * `false`, or if a `node:assert` or `expect` assertion fails. Any other error, or an invalid result, is a test error.
 *
 * The invariant is vacuous, and the test does not pass, if `check` neither returns `true` nor calls `node:assert`, or
 * if it reads a field, effect or table that is missing from every run (see the `optional` option).
 *
 * @param name a plain-language statement. Converted to kebab case, it becomes the guarantee's name.
 * @param check must be synchronous and deterministic, since it is called several times
 * @throws TypeError for an invalid argument, or UnknownNameError for an unknown option
 *
 * @example
 * ```ts
 * import { invariant } from 'capcheck';
 *
 * const guarantees = [
 *   invariant('no note is lost', ({ ok, final }) =>
 *     ok('create').every(({ output }) => final('list').some(({ id }) => id === output.id)),
 *   ),
 * ];
 * ```
 */
export function invariant<Calls = UntypedCalls, Setup = unknown>(
  name: string,
  check: (context: InvariantContext<NoInfer<WorkloadCalls<Calls>>, NoInfer<Setup>>) => boolean | void,
  options: InvariantOptions = {},
): TestGuarantee<Calls, Setup> {
  const words = typeof name === 'string' ? name.toLowerCase().match(/[a-z0-9]+/g) : null;
  if (words === null || typeof check !== 'function')
    throw new TypeError(`invariant() takes a name and a function, as in invariant('no note is lost', ({ ok }) => …).`);
  checkOptions('invariant()', options, { sql: is.anything, node: is.string, optional: is.strings });
  const { sql, node, optional = [] } = options;
  if (sql === undefined ? node !== undefined : typeof sql !== 'string' || sql.trim() === '')
    throw new TypeError(`invariant "${name}": "sql" must be a query.`);
  const query = sql === undefined ? undefined : { sql, ...(node !== undefined && { node }) };
  const subject = { name, check: check as unknown as Check, query, optional, place: placeOf(new Error()) };
  const guarantee: Guarantee & { readonly query?: FinalQuery } = {
    name: words.join('-'),
    promise: `${name[0]!.toUpperCase()}${name.slice(1)}.`,
    evidence: query === undefined ? 'black-box' : 'white-box',
    fields: ['final?'],
    isRequired: true,
    anomalies: { [BROKEN_INVARIANT]: `The invariant "${name}" was broken.` },
    check: (history) => decide(subject, history),
    ...(query && { query }),
  };
  announce(guarantee.name, subject.place);
  return guarantee as TestGuarantee<Calls, Setup>;
}

interface Subject {
  readonly name: string;
  readonly check: Check;
  readonly query: FinalQuery | undefined;
  readonly optional: readonly string[];
  /** The file and line where the invariant is defined. */
  readonly place: string | undefined;
}

function decide({ name, check, query, optional, place }: Subject, history: History): Verdict {
  const describe = (where = place): string => `invariant "${name}"${where === undefined ? '' : ` (${where})`}`;
  const invalid = (problem: string, where?: string): Error => new InvalidTestError(`${describe(where)}: ${problem}`);
  const rows = query && findAnswer(history, query);
  const answer = rows?.value as QueryResult | undefined;
  if (answer !== undefined && 'invalid' in answer) throw invalid(`its query is invalid: ${answer.invalid}`);
  if (query !== undefined && (answer === undefined || 'failure' in answer))
    return {
      verdict: 'unknown',
      exercised: {},
      reason: `its query had no result: ${answer?.failure ?? 'it never ran'}`,
    };

  const audit = new Audit();
  const sources: HistoryQuery[] = [];
  let hasDecided = false;
  let rounds = 1;
  for (let round = 0; round < rounds; round++) {
    const view = { round, rows, isOk: ({ outcome }: Invocation) => outcome === 'ok' };
    const evaluation = evaluate(check, history, view);
    const { reading, result, error } = evaluation;
    if (reading.missing !== undefined) return { verdict: 'unknown', exercised: {}, reason: reading.missing };
    if (result === 'invalid') throw invalid(String(error), placeOf(error));
    audit.run(() => check(audited(new Reading(history, view).context(), history, audit)));
    if (result === 'failed' && !passesBeforeFinalWrites(check, history, view, reading)) {
      const exercised = { evaluations: round + 1 };
      const doubt = findDoubt(check, history, view, reading);
      if (doubt?.isExcuse === true) return { verdict: 'unknown', exercised, reason: doubt.text };
      const resultWith = (only: Positions): Evaluation['result'] => {
        const other = evaluate(check, history, { ...view, only });
        // A different assertion failing (say, that a list is not empty) does not reproduce this failure.
        return other.result === 'failed' && placeOf(other.error) !== placeOf(error) ? 'passed' : other.result;
      };
      const failure = {
        history,
        counterexamples: findCounterexamples(reading.sources, resultWith),
        fields: audit.fields().map((field) => field.name),
        sources: [...reading.sources.values()],
        error,
        place: placeOf(error) ?? place,
        note: describeOtherEffects(history, reading) ?? describeAbsentField(audit, optional) ?? doubt?.text,
      };
      return verdictOf([explainViolation(name, failure)], exercised);
    }
    rounds = Math.max(rounds, reading.rounds);
    sources.push(...reading.sources.values());
    hasDecided ||= result === 'failed' || evaluation.hasDecided === true;
  }
  if (audit.callbacks.lostResult !== undefined) throw invalid(audit.callbacks.lostResult);
  return verdictOfPass({
    subject: describe(),
    evaluations: rounds,
    hasDecided,
    sources,
    audit,
    optional,
    answer: answer as QueryRows | undefined,
  });
}

function evaluate(check: Check, history: History, view: View): Evaluation {
  const reading = new Reading(history, view);
  try {
    const { result: returned, hasAsserted } = watchAssertions(() => check(reading.context()));
    if (returned === undefined) return { reading, result: 'passed', hasDecided: hasAsserted };
    if (typeof returned === 'boolean') return { reading, result: returned ? 'passed' : 'failed', hasDecided: true };
    // An unhandled rejection would end the process before the error below is shown.
    if (isPromise(returned)) returned.catch(() => undefined);
    const error = isPromise(returned)
      ? 'it returned a promise; a check must be synchronous. To read from the service, use a final operation or "sql"'
      : `it returned ${show(returned)}; return true or false, or use assertions and return nothing`;
    return { reading, result: 'invalid', error };
  } catch (error) {
    return { reading, result: isAssertionError(error) ? 'failed' : 'invalid', error };
  }
}

function describeAbsentField(audit: Audit, optional: readonly string[]): string | undefined {
  const field = audit.fields().find(({ name, absence }) => absence !== undefined && !optional.includes(name));
  return field && `It reads ${field.absence}.`;
}

/**
 * If the check read an effect that was never recorded, lists the run's other effects, in case the name is misspelled.
 */
function describeOtherEffects({ operations }: History, { sources }: Reading): string | undefined {
  if (![...sources.values()].some(({ kind, entries }) => kind === 'effects' && entries.length === 0)) return undefined;
  const prefix = effectF('');
  const names = new Set(operations.flatMap(({ f }) => (f.startsWith(prefix) ? [f.slice(prefix.length)] : [])));
  const others = [...names].filter((name) => !sources.has(`effects ${name}`));
  return others.length === 0 ? undefined : `The run has other effects: ${others.join(', ')}.`;
}

/**
 * Whether the check passes once writes that completed after its final reads began are ignored. Clients run their final
 * operations concurrently, so a final read may miss another client's final write.
 */
function passesBeforeFinalWrites(check: Check, history: History, view: View, { sources }: Reading): boolean {
  const reads = [...sources.values()].flatMap(({ kind, entries }) =>
    kind === 'final' ? (entries as Invocation[]) : [],
  );
  const start = Math.min(...reads.map(({ invoke }) => invoke.index));
  const isLate = (one: Invocation): boolean =>
    view.isOk(one) && isWrite(history, one) && one.completion!.index > start && !reads.includes(one);
  if (!history.invocations.some(isLate)) return false;
  return evaluate(check, history, { ...view, isOk: (one) => view.isOk(one) && !isLate(one) }).result === 'passed';
}

function isWrite(history: History, { invoke }: Invocation): boolean {
  return declarationsOf(history)?.[invoke.f]?.access !== 'read';
}

/**
 * A check that reads only successful writes overlooks attempts with unknown outcomes. If it passes once those count as
 * successes, the run does not prove a violation.
 */
function findDoubt(
  check: Check,
  history: History,
  view: View,
  { sources }: Reading,
): { readonly text: string; readonly isExcuse: boolean } | undefined {
  const forgotten = [...sources.values()]
    .filter(({ kind, name }) => kind === 'ok' && !sources.has(`possible ${name}`))
    .map(({ name }) => ({
      name,
      operations: operationsNamed(history, name).filter((one) => one.outcome === 'info' && isWrite(history, one)),
    }))
    .filter(({ operations }) => operations.length > 0);
  if (forgotten.length === 0) return undefined;
  const all = forgotten.flatMap(({ operations }) => operations);
  const advice = forgotten.map(({ name }) => `possible('${name}')`).join(' and ');
  const guesses = forgotten.flatMap(({ operations }) => [
    ...operations.slice(1, MAX_ASSUMED + 1).map((_, i) => operations.slice(0, i + 1)),
    operations,
  ]);
  const excuse = [...guesses, all].find(
    (guess) =>
      evaluate(check, history, { ...view, isOk: (one) => view.isOk(one) || guess.includes(one) }).result === 'passed',
  );
  const operations = `${countOf((excuse ?? all).length, 'operation')} of unknown outcome`;
  return excuse === undefined
    ? { isExcuse: false, text: `The check ignored ${operations}; if they matter, use ${advice}.` }
    : {
        isExcuse: true,
        text: `violated, unless ${operations} took effect; use ${advice} to include operations that may have happened`,
      };
}

/** The record of a check's calls in a run that it passed. */
interface Pass {
  /** The invariant's name and location, for use as the subject of a sentence. */
  readonly subject: string;
  readonly evaluations: number;
  /** Whether some call returned `true` or made an assertion. */
  readonly hasDecided: boolean;
  readonly sources: readonly HistoryQuery[];
  readonly audit: Audit;
  readonly answer: QueryRows | undefined;
  readonly optional: readonly string[];
}

/** The verdict for a passing check: `vacuous` if it had no data or no assertion, and so could never have failed. */
function verdictOfPass(pass: Pass): Holds | Vacuous {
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
  const isEmpty = ({ kind, name, entries }: HistoryQuery): boolean =>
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
function nounOf(kind: HistoryQuery['kind'], name: string): string {
  return kind === 'final' ? `output of ${name}` : `item of ${kind}('${name}')`;
}

/** Wraps a context so that its values report reads to an audit. */
function audited(context: InvariantContext, history: History, audit: Audit): InvariantContext {
  const inputs = (name: string): ValueOrigin => ({
    noun: `input of ${name}`,
    values: () => operationsNamed(history, name).map(({ invoke }) => invoke.value),
  });
  const outputs = (name: string): ValueOrigin => ({
    noun: nounOf('final', name),
    values: () =>
      operationsNamed(history, name).flatMap(({ outcome, completion }) =>
        outcome === 'ok' ? [completion!.value] : [],
      ),
  });
  const whole = <T>(value: T, noun: string, parts: ValueOrigin['parts'] = {}): T =>
    audit.watch(value, { noun, values: () => [value], parts });
  const operations = <T>(list: T, kind: HistoryQuery['kind'], name: string): T =>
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
