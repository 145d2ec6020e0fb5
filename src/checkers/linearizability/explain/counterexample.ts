import type { Columns } from '../../../history/columns.ts';
import { sentence } from '../../../history/text/sentence.ts';
import type { StepBudget } from '../../core/graph/path.ts';
import type { Anomaly } from '../../core/verdict.ts';
import { type CallTable, NEVER } from '../call-table.ts';
import type { Core, CoreOperation } from '../certificate.ts';
import type { Refutation } from '../engine/decision.ts';
import type { MemoizedModel } from '../engine/memoized-model.ts';
import type { FastViolation } from '../fast/fast-checker.ts';
import type { Partition } from '../partition.ts';
import { citeAt, onKey } from './cite-call.ts';
import { describePlainly } from './describe-plainly.ts';
import { explainCore, rowCiter } from './explanation.ts';
import { describeLoss, findLoss } from './lost-write.ts';
import { minimize } from './minimize.ts';
import { nameViolation } from './name-violation.ts';
import { Oracle } from './oracle.ts';
import { cutAt, type Subhistory, subhistoryOf } from './subhistory.ts';

// Minimising a counterexample may take up to `ORACLE_STEPS`, plus `ORACLE_FACTOR` times the steps that it took to find
// the violation. These steps come from a budget that all objects share. Each object also gets a small allowance of its
// own, which grows with its number of calls.
const ORACLE_STEPS = 8_000_000;
const ORACLE_FACTOR = 30;
const OWN_STEPS = 1_000;
const OWN_STEPS_A_CALL = 20;

/** A violation, with a minimal counterexample unless none was requested. */
export interface FoundViolation {
  readonly anomaly: Anomaly;
  readonly core?: Core;
}

/**
 * Finds and explains a minimal counterexample for a non-linearizable object.
 *
 * @param found the violation found by the polynomial checker or the search
 * @param budget shared by all objects' counterexamples. The steps used are deducted from it.
 */
export function proveViolation(
  columns: Columns,
  partition: Partition,
  model: MemoizedModel,
  found: FastViolation | Refutation,
  budget: StepBudget,
  bytes: number,
): FoundViolation {
  const { calls, key } = partition;
  const [proof, fast] = 'failing' in found ? [found, undefined] : [{ steps: 0 }, found];
  const own = OWN_STEPS + OWN_STEPS_A_CALL * calls.length;
  const steps = own + Math.max(0, Math.min(budget.stepsLeft, ORACLE_STEPS + ORACLE_FACTOR * proof.steps));
  const oracle = new Oracle(steps, bytes);
  const core = minimize(startOf(model, calls, found, oracle), oracle, proof);
  budget.stepsLeft -= Math.max(0, steps - oracle.stepsLeft - own);
  const explanation = explainCore(core, columns, calls, budget);
  const operations = core.calls.map((call) => coreOperation(columns, calls, model, call));
  const { failing, refutedBy } = explanation;
  const { kind, outside } = nameViolation(columns, partition, model, core, failing, fast?.anomaly);
  const alike = fast?.alike;
  const row = core.calls[failing]!.row;
  const missed = refutedBy?.row;
  const isCas = operations[failing]!.f === 'cas';
  const isMiss = missed !== undefined && (kind === 'stale-read' || (isCas && kind === 'non-linearizable'));
  const loss = isMiss ? findLoss(model, calls, row, missed) : undefined;
  const lost = loss && describeLoss(loss, rowCiter(columns, calls, model), row, missed!);
  const plain = describePlainly({
    kind,
    core,
    failing,
    refutedBy,
    columns,
    table: calls,
    outside,
    values: alike?.values ?? [],
    mayBeLost: loss !== undefined,
  });
  const cited = new Set([...[...core.calls, refutedBy ?? []].flat().map(({ call }) => call), ...outside]);
  return {
    anomaly: {
      kind,
      ...onKey(columns.keys[key], lost ?? plain ?? explanation.summary),
      operations: [...cited].map((position) => columns.index[position]!).sort((a, b) => a - b),
      ...(isCas &&
        kind === 'thin-air-read' && {
          headline: sentence`A compare-and-set replaced a value that no operation had written.`,
        }),
      ...(lost && { headline: sentence`An acknowledged write was lost.` }),
      steps: explanation.steps,
      occurrences: (alike?.rows ?? [row]).flatMap((one) => columns.index[calls.ret[one]!] ?? []),
    },
    core: {
      ...(key < 0 ? {} : { key: columns.keys[key] }),
      ...(core.overwrite && { overwrite: columns.index[core.overwrite.call]! }),
      begin: core.begin,
      configurations: core.roots.map(({ state, done }) => ({
        state: model.states[state],
        done: done.map((row) => columns.index[calls.call[row]!]!),
      })),
      ...(core.valuesBefore && { values: core.valuesBefore.map((value) => model.values.valueOf(value)) }),
      operations,
    },
  };
}

/** A violation without a counterexample. */
export function briefViolation(
  columns: Columns,
  { key, calls }: Partition,
  found: FastViolation | Refutation,
): FoundViolation {
  if (!('failing' in found))
    return {
      anomaly: { kind: found.anomaly, ...onKey(columns.keys[key], sentence`the operations have no valid order`) },
    };
  const position = calls.call[found.failing]!;
  const last = citeAt(columns, position, columns.fNames[columns.f[position]!]!);
  const summary = sentence`the operations that were invoked before ${last} returned have no valid order`;
  return { anomaly: { kind: 'non-linearizable', ...onKey(columns.keys[key], summary) } };
}

function coreOperation(
  columns: Columns,
  calls: CallTable,
  model: MemoizedModel,
  { row, klass, call, ret, skippable }: Subhistory['calls'][number],
): CoreOperation {
  return {
    ...model.calls[klass]!,
    index: columns.index[calls.call[row]!]!,
    call,
    ret: ret === NEVER ? undefined : ret,
    ...(skippable ? { skippable } : {}),
  };
}

/** The starting point for minimisation: the smallest subhistory that `found` shows to be non-linearizable. */
function startOf(
  model: MemoizedModel,
  calls: CallTable,
  found: FastViolation | Refutation,
  oracle: Oracle,
): Subhistory {
  if ('failing' in found) {
    const whole = subhistoryOf(model, calls);
    return found.end === NEVER ? whole : cutAt(whole, found.end);
  }
  const values = new Set(found.values);
  const reads = new Set(found.reads);
  const smaller = subhistoryOf(model, calls, (value) => !values.has(value));
  const named = {
    ...smaller,
    calls: smaller.calls.filter(({ row, klass }) => model.omittable[klass] !== true || reads.has(row)),
  };
  return oracle.isNotLinearizable(named, ORACLE_STEPS) ? named : subhistoryOf(model, calls);
}
