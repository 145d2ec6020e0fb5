import { forEachKey } from '../checkers/each-key.ts';
import { INDEPENDENT_HINT, looksIndependent } from '../checkers/linearizability/advice.ts';
import { checkGuarantees } from '../claims/check-claim.ts';
import { columnsOf } from '../history/columns.ts';
import { History } from '../history/history.ts';
import type { Operation } from '../history/operation.generated.ts';
import type { ReadOptions } from '../history/input.ts';
import type { CatalogueEntry, WorkloadOptions } from '../workloads/catalogue/catalogue.ts';
import { parseDuration, parseJson, parseName, UsageError } from './arguments.ts';
import type { Check, CheckOptions, Finding } from './check-types.ts';
import { requireDeclared } from './require-declared.ts';
import { MICROS_PER_MILLI } from '../units.ts';
import { INVARIANTS } from '../checkers/invariants.ts';

/** The options of `capcheck check` that {@link workloadCheck} uses for an entry. */
export function workloadFlags({ options = [], keys }: CatalogueEntry): readonly (keyof CheckOptions)[] {
  return ['only', ...options, ...(keys === undefined ? [] : (['independent'] as const))];
}

/**
 * Checks the guarantees of a workload. The check throws a HistoryError for an operation that the workload does not declare.
 *
 * @throws UsageError, UnknownNameError or IsolationError for options that do not fit the workload
 */
export function workloadCheck(entry: CatalogueEntry, given: CheckOptions, read: ReadOptions): Check {
  const options = parseOptions(entry, given);
  const single = entry.create(options);
  const { only, independent = false } = given;
  const isPerKey = entry.keys === 'separately';
  const workload = isPerKey && independent ? { ...single, guarantees: single.guarantees.map(forEachKey) } : single;
  for (const f of only ?? []) parseName(`${entry.name} operation`, f, Object.keys(workload.operations));
  const isKept = ({ process, f }: Operation): boolean => typeof process === 'string' || only?.includes(f) !== false;
  const requireKnown = (invoke: Operation): void =>
    requireDeclared(workload, invoke, 'or select the operations to check with --only');
  const admits = (operation: Operation): boolean => {
    if (!isKept(operation)) return false;
    if (operation.type === 'invoke' && typeof operation.process === 'number') requireKnown(operation);
    return true;
  };
  const mayLackKeys = isPerKey && !independent;
  const isOnline = workload.guarantees.every(({ online }) => online !== undefined);
  return {
    read: { ...read, independent },
    claim: workload,
    ...(isOnline && {
      online: { guarantees: [...workload.guarantees, INVARIANTS], admits, ...(mayLackKeys && { withHint }) },
    }),
    evaluate(all) {
      if (options.maxStaleness !== undefined && 'micros' in options.maxStaleness && !all.hasTimes)
        throw new UsageError('the history has no timestamps; specify --max-staleness as a number of versions.');
      const history = only === undefined ? all : new History(all.operations.filter(isKept), { approximateTime: true });
      for (const { invoke } of history.invocations) requireKnown(invoke);
      const findings = checkGuarantees(history, workload);
      return mayLackKeys ? findings.map((finding) => withHint(finding, history)) : findings;
    },
  };
}

function parseOptions({ name, options = [] }: CatalogueEntry, given: CheckOptions): WorkloadOptions {
  const { initial, maxStaleness } = given;
  if (maxStaleness === undefined && options.includes('maxStaleness'))
    throw new UsageError(`${name} requires --max-staleness: a duration such as 500ms, or a number of versions.`);
  const parsed = {
    ...given,
    ...(initial !== undefined && { initial: parseJson('--initial', initial) }),
    ...(maxStaleness !== undefined && {
      maxStaleness: /^\d+$/.test(maxStaleness)
        ? { versions: Number(maxStaleness) }
        : { micros: parseDuration('--max-staleness', maxStaleness) * MICROS_PER_MILLI },
    }),
  };
  return Object.fromEntries(options.flatMap((option) => (option in parsed ? [[option, parsed[option]]] : [])));
}

function withHint(finding: Finding, history: History): Finding {
  const { verdict } = finding;
  if (verdict.verdict !== 'violated' || !looksIndependent(columnsOf(history))) return finding;
  return { ...finding, verdict: { ...verdict, hints: [...(verdict.hints ?? []), INDEPENDENT_HINT] } };
}
