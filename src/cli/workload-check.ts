import { withAssumptions } from '../checkers/verdict.ts';
import { checkGuarantees } from '../claims/check-claim.ts';
import { History } from '../history/history.ts';
import type { Operation } from '../history/operation.generated.ts';
import type { ReadOptions } from '../history/input.ts';
import type { CatalogueEntry, WorkloadOptions } from '../workloads/catalogue/catalogue.ts';
import { parseDuration, parseJson, parseName, UsageError } from './arguments.ts';
import type { Check, CheckOptions } from './check-types.ts';
import { requireDeclared } from './require-declared.ts';
import { MICROS_PER_MILLI } from '../units.ts';
import { INVARIANTS } from '../checkers/invariants.ts';

/** Leaving out an update, such as the `remove` of a set, would make a correct history a violation. */
const ALTERNATIVES =
  'or, if it changes nothing, list the others with --only. --workload convergence accepts any update, and --spec has further objects';

/** The options of `capcheck check` that {@link workloadCheck} uses for an entry. */
export function workloadFlags({ options = [], pairs }: CatalogueEntry): readonly (keyof CheckOptions)[] {
  const flags = options.map((option) => (option === 'settleMicros' ? 'settle' : option));
  return ['only', ...flags, ...(pairs === undefined ? [] : (['independent'] as const))];
}

/**
 * Checks the guarantees of a workload. The check throws a HistoryError for an operation that the workload does not declare.
 *
 * @throws UsageError, UnknownNameError or IsolationError for options that do not fit the workload
 */
export function workloadCheck(entry: CatalogueEntry, given: CheckOptions, read: ReadOptions): Check {
  const options = parseOptions(entry, given);
  const workload = entry.create(options);
  const { only, independent = false } = given;
  const isOpen = entry.hasAnyOperations === true;
  for (const f of isOpen ? [] : (only ?? [])) parseName(`${entry.name} operation`, f, Object.keys(workload.operations));
  const isKept = ({ process, f }: Operation): boolean => typeof process === 'string' || only?.includes(f) !== false;
  const requireKnown = (invoke: Operation): void => {
    if (!isOpen) requireDeclared(workload, invoke, ALTERNATIVES);
  };
  const admits = (operation: Operation): boolean => {
    if (!isKept(operation)) return false;
    if (operation.type === 'invoke' && typeof operation.process === 'number') requireKnown(operation);
    return true;
  };
  const isOnline = workload.guarantees.every(({ online }) => online !== undefined);
  return {
    read: { ...read, independent },
    claim: workload,
    ...(isOnline && {
      online: { guarantees: [...workload.guarantees, INVARIANTS], admits },
    }),
    evaluate(all) {
      if (options.maxStaleness !== undefined && 'micros' in options.maxStaleness && !all.hasTimes)
        throw new UsageError('the history has no timestamps; specify --max-staleness as a number of versions.');
      const history =
        only === undefined
          ? all
          : new History(all.operations.filter(isKept), { approximateTime: true, hasRealTime: all.hasRealTime });
      for (const { invoke } of history.invocations) requireKnown(invoke);
      const excluded = new Set(all.invocations.flatMap(({ invoke }) => (isKept(invoke) ? [] : [invoke.f])));
      const assumed = [
        ...[...excluded].map((f) => `the excluded operation ${f} changed nothing`),
        ...(all.hasRealTime || 'isolation' in given
          ? []
          : ['the operations ran one at a time in the order of the file, which has no invocations']),
      ];
      return checkGuarantees(history, workload).map((finding) => ({
        ...finding,
        verdict: withAssumptions(finding.verdict, assumed),
      }));
    },
  };
}

function parseOptions({ name, options = [] }: CatalogueEntry, given: CheckOptions): WorkloadOptions {
  const { initial, maxStaleness, settle } = given;
  if (maxStaleness === undefined && options.includes('maxStaleness'))
    throw new UsageError(`${name} requires --max-staleness: a duration such as 500ms, or a number of versions.`);
  const parsed = {
    ...given,
    ...(initial !== undefined && { initial: parseJson('--initial', initial) }),
    ...(settle !== undefined && { settleMicros: parseDuration('--settle', settle) * MICROS_PER_MILLI }),
    ...(maxStaleness !== undefined && {
      maxStaleness: /^\d+$/.test(maxStaleness)
        ? { versions: Number(maxStaleness) }
        : { micros: parseDuration('--max-staleness', maxStaleness) * MICROS_PER_MILLI },
    }),
  };
  return Object.fromEntries(options.flatMap((option) => (option in parsed ? [[option, parsed[option]]] : [])));
}
