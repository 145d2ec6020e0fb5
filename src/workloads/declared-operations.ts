import { withAssumptions } from '../checkers/core/assumptions.ts';
import type { Guarantee, HistoryFile } from '../checkers/core/guarantee.ts';
import { type IncrementalCheck, overriding } from '../checkers/core/online/incremental-check.ts';
import { adviceOnName } from '../checkers/core/operations/names.ts';
import type { Verdict } from '../checkers/core/verdict.ts';
import { specsWith } from '../checkers/linearizability/specs/catalogue.ts';
import { assume } from '../history/assumption.ts';
import { History } from '../history/history.ts';
import { HistoryError, show } from '../history/history-error.ts';
import type { Operation } from '../history/operation.generated.ts';
import { withLongestCalls } from '../history/time-order.ts';
import { UnknownNameError } from '../support/unknown-name-error.ts';
import type { Workload } from './workload.ts';

export interface Selection {
  /** The names of the operations to check. Default: all. */
  readonly fs: readonly string[] | undefined;
  /** The names of operations that are checked although the workload does not declare them. */
  readonly alsoChecks?: readonly string[] | undefined;
  /** Whether an invocation is checked although the workload does not declare it. */
  readonly accepts: ((invoke: Operation) => boolean) | undefined;
  /** Advice on an unknown operation, besides renaming it. */
  readonly alternative: string;
  /** Whether the guarantees depend on real time, which a history without invocations lacks. */
  readonly assumesOrder: boolean;
}

/**
 * Wraps a workload so that its guarantees throw a `HistoryError` for undeclared operations. Silently skipping an
 * update, such as a set's `remove`, would make a correct history look like a violation.
 *
 * @throws UnknownNameError if `fs` has an unknown operation
 */
export function withDeclaredOperations(workload: Workload, selection: Selection): Workload {
  const { fs, alsoChecks = [], accepts, alternative, assumesOrder } = selection;
  const known = [...Object.keys(workload.operations), ...alsoChecks];
  const unknown = accepts === undefined ? fs?.find((f) => !known.includes(f)) : undefined;
  if (unknown !== undefined) throw new UnknownNameError(`${workload.name} operation`, unknown, known);

  /** Whether an entry is checked. */
  const admits = (entry: Operation): boolean => {
    const { process, type, f, index } = entry;
    if (typeof process === 'string') return true;
    if (fs?.includes(f) === false) return false;
    if (type !== 'invoke' || known.includes(f) || accepts?.(entry) === true) return true;
    const specs = specsWith([f]).map((name) => `--spec ${name}`);
    const elsewhere = specs.length === 0 ? [] : `It is an operation of ${specs.join(', ')}.`;
    const advice = [adviceOnName(f, known) ?? elsewhere, alternative].flat();
    throw new HistoryError(
      `unknown operation ${show(f)} in workload ${workload.name}, which has ${known.join(', ')}. ${advice.join(' ')}`,
      { operation: index, field: 'f' },
    );
  };
  const select = (all: History): { readonly history: History; readonly assumed: readonly string[] } => {
    const { operations, invocations, hasRealTime } = all;
    const excluded = new Set(invocations.filter(({ invoke }) => !admits(invoke)).map(({ invoke }) => invoke.f));
    return {
      history:
        excluded.size === 0 ? all : new History(operations.filter(admits), { approximateTime: true, hasRealTime }),
      assumed: describeExcluded(excluded),
    };
  };
  const validating = (file: HistoryFile): HistoryFile => ({
    ...file,
    history: async () => select(await file.history()).history,
    operations: (visit) => file.operations((entry) => admits(entry) && visit(entry)),
  });
  const restrict = ({ check, checkFile, online, ...guarantee }: Guarantee): Guarantee => ({
    ...guarantee,
    check(all) {
      const { history, assumed } = all.view(select);
      const verdict = withAssumptions(check(history), assume.declaredBy(selection, 'fs', ...assumed));
      return assumesOrder && !history.hasRealTime ? withoutRealTime(verdict, history, check) : verdict;
    },
    ...(checkFile && fs === undefined && { checkFile: (file) => checkFile(validating(file)) }),
    ...(online && { online: { ...online, start: () => filterCalls(online.start(), admits, selection) } }),
  });
  return { ...workload, guarantees: workload.guarantees.map(restrict) };
}

/**
 * A history without invocations is read as if its operations ran one at a time. What holds even then would hold for longer
 * calls too, but a violation may be nothing but an overlap.
 */
function withoutRealTime(verdict: Verdict, history: History, check: Guarantee['check']): Verdict {
  const clients = new Set(history.invocations.map(({ invoke }) => invoke['client'] ?? `client ${invoke.process}`));
  const mayBeOverlap = verdict.verdict === 'violated' && clients.size > 1;
  const guess = assume.guessed(
    'the operations, which have no invocations, ran one at a time',
    'Record the invocations, or declare the order of the file with --file-order (`sorted: false`)',
    mayBeOverlap ? check(withLongestCalls(history)).verdict : verdict.verdict,
  );
  return withAssumptions(verdict, [guess]);
}

function describeExcluded(names: ReadonlySet<string>): readonly string[] {
  return [...names].map((f) => `the excluded operation ${f} changed nothing`);
}

function filterCalls(
  check: IncrementalCheck,
  admits: (invoke: Operation) => boolean,
  selection: Selection,
): IncrementalCheck {
  const excluded = new Set<string>();
  const invoke: IncrementalCheck['invoke'] = (call) =>
    admits(call.invoke) ? check.invoke(call) : void excluded.add(call.invoke.f);
  return overriding(check, { invoke }, (verdict) =>
    withAssumptions(verdict, assume.declaredBy(selection, 'fs', ...describeExcluded(excluded))),
  );
}
