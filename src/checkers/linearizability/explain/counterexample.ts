import { canonicalText } from '../../../history/canonical.ts';
import type { Columns } from '../../../history/columns.ts';
import { cite, sentence, type Sentence } from '../../../history/text/sentence.ts';
import type { StepBudget } from '../../core/graph/path.ts';
import type { Anomaly } from '../../core/verdict.ts';
import type { BrokenBound } from '../bounds.ts';
import { type CallTable, NEVER, NONE } from '../call-table.ts';
import type { Core, CoreOperation } from '../certificate.ts';
import { fNameAt, recordedIndexAt } from '../events.ts';
import type { FastViolation } from '../fast/fast-checker.ts';
import type { Partition } from '../partition.ts';
import type { Refutation } from '../search/decision.ts';
import type { MemoizedModel } from '../search/memoized-model.ts';
import { citeAt, citeState, onKey } from './cite-call.ts';
import { describeBound, explainCore, rowCiter } from './explanation.ts';
import { minimize } from './minimize.ts';
import { describeLoss, findLoss, nameViolation } from './name-violation.ts';
import { Oracle } from './oracle.ts';
import { cutAt, type Subhistory, type SubhistoryCall, subhistoryOf } from './subhistory.ts';

// Minimising a counterexample may take up to `ORACLE_STEPS`, plus `ORACLE_FACTOR` times the steps that it took to find
// the violation. These steps come from a budget that all objects share. Each object also gets a small allowance of its
// own, which grows with its number of calls.
const ORACLE_STEPS = 8_000_000;
const ORACLE_FACTOR = 30;
const OWN_STEPS = 1_000;
const OWN_STEPS_A_CALL = 20;
/** Replaces `ORACLE_STEPS` for a broken bound, which explains the violation even if the counterexample stays long. */
const BOUND_STEPS = 100_000;

/** How an object was found not to be linearizable: by a polynomial checker, a search or a bound. */
export type Disproof = FastViolation | Refutation | BrokenBound;

/** A violation, with a minimal counterexample unless none was requested. */
export interface FoundViolation {
  readonly anomaly: Anomaly;
  readonly core?: Core;
}

const MAX_NAMED = 5;

/** A counterexample with the information that describes it. */
interface DescribedCore {
  readonly kind: string;
  readonly core: Subhistory;
  /** The call that can't be explained. */
  readonly failing: SubhistoryCall;
  /** The call that made it impossible. */
  readonly refutedBy: SubhistoryCall | undefined;
  readonly columns: Columns;
  /** All calls on the object, as recorded. */
  readonly table: CallTable;
  /** Positions of operations outside of the core that contribute to the anomaly: a write that failed or came too late. */
  readonly outside: readonly number[];
  /** Numbers of the values that are wrong in the failing call's result. */
  readonly values: readonly number[];
  /** Whether no later read shows the update that a stale read missed. */
  readonly mayBeLost: boolean;
}

/**
 * Finds and explains a minimal counterexample for a non-linearizable object.
 *
 * @param budget shared by all objects' counterexamples. The steps used are deducted from it.
 */
export function proveViolation(
  columns: Columns,
  partition: Partition,
  model: MemoizedModel,
  found: Disproof,
  budget: StepBudget,
  bytes: number,
): FoundViolation {
  const { calls, key } = partition;
  const proof = 'steps' in found ? found : { steps: 0 };
  const fast = 'anomaly' in found ? found : undefined;
  const bound = 'limit' in found ? found : undefined;
  const shared = bound === undefined ? ORACLE_STEPS + ORACLE_FACTOR * proof.steps : BOUND_STEPS;
  const own = OWN_STEPS + OWN_STEPS_A_CALL * calls.length;
  const steps = own + Math.max(0, Math.min(budget.stepsLeft, shared));
  const oracle = new Oracle(steps, bytes);
  const core = minimize(startOf(model, calls, found, oracle), oracle, proof);
  budget.stepsLeft -= Math.max(0, steps - oracle.stepsLeft - own);
  const explanation = explainCore(core, columns, calls, bound === undefined ? budget : { stepsLeft: BOUND_STEPS });
  const operations = core.calls.map((call) => coreOperation(columns, calls, model, call));
  const { failing, refutedBy } = explanation;
  const { kind, outside } = nameViolation(columns, partition, model, failing, fast?.anomaly);
  const alike = fast?.alike;
  const { row } = failing;
  const missed = refutedBy?.row;
  const isCas = model.callOfClass(failing.klass).f === 'cas';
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
  // Minimising may have found an earlier violation than the bound's.
  const broken = bound?.failing === row ? bound : undefined;
  const outOfBounds = broken && describeBound(broken, rowCiter(columns, calls, model));
  // If the counterexample is too long to explain step by step, the bound's calls are the shorter proof.
  const isProof = broken !== undefined && explanation.steps.length === 0;
  const rows = isProof ? [row, ...broken.changing] : core.calls.map((call) => call.row);
  const named = [...rows, missed ?? NONE, broken?.anchor ?? NONE].filter((one) => one !== NONE);
  const cited = new Set([...named.map((one) => calls.startOf(one)), ...outside]);
  return {
    anomaly: {
      kind,
      ...onKey(columns.keys[key], lost ?? outOfBounds ?? plain ?? explanation.summary),
      operations: [...cited].map((position) => recordedIndexAt(columns, position)).sort((a, b) => a - b),
      ...(isCas &&
        kind === 'thin-air-read' && {
          headline: sentence`A compare-and-set replaced a value that no operation had written.`,
        }),
      ...(lost && { headline: sentence`An acknowledged write was lost.` }),
      steps: explanation.steps,
      occurrences: (alike?.rows ?? [row]).flatMap((one) =>
        calls.hasReturned(one) ? [recordedIndexAt(columns, calls.endOf(one))] : [],
      ),
    },
    core: {
      ...(key < 0 ? {} : { key: columns.keys[key] }),
      ...(core.overwrite && { overwrite: recordedIndexAt(columns, core.overwrite.call) }),
      begin: core.begin,
      configurations: core.roots.map(({ state, done }) => ({
        state: model.stateOf(state),
        done: done.map((row) => recordedIndexAt(columns, calls.startOf(row))),
      })),
      ...(core.valuesBefore && { values: core.valuesBefore.map((value) => model.values.valueOf(value)) }),
      operations,
    },
  };
}

/** A violation without a counterexample. */
export function briefViolation(columns: Columns, { key, calls }: Partition, found: Disproof): FoundViolation {
  if ('anomaly' in found)
    return {
      anomaly: { kind: found.anomaly, ...onKey(columns.keys[key], sentence`the operations have no valid order`) },
    };
  const position = calls.startOf(found.failing);
  const last = citeAt(columns, position, fNameAt(columns, position));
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
    ...model.callOfClass(klass),
    index: recordedIndexAt(columns, calls.startOf(row)),
    call,
    ret: ret === NEVER ? undefined : ret,
    ...(skippable ? { skippable } : {}),
  };
}

/** The starting point for minimisation: the smallest subhistory that `found` shows to be non-linearizable. */
function startOf(model: MemoizedModel, calls: CallTable, found: Disproof, oracle: Oracle): Subhistory {
  if ('limit' in found) return cutAt(subhistoryOf(model, calls), calls.endOf(found.failing));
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

/** Describes the violation in one sentence; `undefined` for kinds that need a longer argument. */
function describePlainly(violation: DescribedCore): Sentence | undefined {
  const { kind, core, failing: wrong, refutedBy, columns, table, outside, values, mayBeLost } = violation;
  const { model, calls } = core;
  const citeRow = rowCiter(columns, table, model);
  const name = ({ row }: SubhistoryCall): Sentence => citeRow(row);
  const fOf = ({ klass }: SubhistoryCall): string => model.callOfClass(klass).f;
  const updates = calls
    .filter(
      (call) => call !== wrong && call.ret !== NEVER && call.ret < wrong.call && model.readOnly[call.klass] !== true,
    )
    .sort((a, b) => b.ret - a.ret);
  const [latest] = updates;
  const others = calls.filter((call) => call !== wrong);
  const [source] = outside.map((position) => citeAt(columns, position, fNameAt(columns, position)));
  const missing = cite.list(
    values.map((id) => citeState(model.values.valueOf(id))),
    MAX_NAMED,
  );
  switch (kind) {
    case 'thin-air-read':
      return fOf(wrong) === 'cas'
        ? sentence`${name(wrong)} replaced a value that no operation had written`
        : sentence`${name(wrong)} returned a value that no operation had written`;
    case 'aborted-read':
      return source && sentence`${name(wrong)} returned the value of ${source}, which is recorded as failed`;
    case 'future-read':
      return source && sentence`${name(wrong)} returned the value of ${source}, which was invoked only later`;
    case 'lost-item':
      return (
        latest &&
        sentence`${name(wrong)} is missing ${missing}: ${name(latest)} had completed before it began, and no later read has it`
      );
    case 'stale-read': {
      if (refutedBy === undefined) return undefined;
      const problem = values.length > 0 ? sentence`is missing ${missing}` : sentence`is stale`;
      const isRead = model.readOnly[refutedBy.klass] === true;
      if (values.length === 0 && isRead)
        return sentence`${name(wrong)} ${problem}: ${name(refutedBy)} had seen a newer value before it began`;
      const stale = sentence`${name(wrong)} ${problem}: ${name(refutedBy)} had completed before it began`;
      return mayBeLost ? sentence`${stale}; no later read shows that write, so it may be lost` : stale;
    }
    case 'duplicate':
    case 'duplicate-id': {
      const { result } = model.callOfClass(model.classAt(table, wrong.row));
      const [repeated] = Array.isArray(result) ? repeatedIn(result) : [];
      if (repeated !== undefined) return sentence`${name(wrong)} contains ${citeState(repeated)} twice`;
      const other = others.find((call) => fOf(call) === fOf(wrong));
      return other && sentence`${name(other)} and ${name(wrong)} returned the same item, which existed only once`;
    }
    case 'empty-read':
      return latest && sentence`${name(wrong)} found nothing, although ${name(latest)} had completed before it began`;
    case 'lost-update': {
      const twin = fOf(wrong).includes('-and-') ? others.find(({ klass }) => klass === wrong.klass) : undefined;
      if (twin) return sentence`${name(twin)} and ${name(wrong)} returned the same sum, so one increment was lost`;
      const rival = others.find((call) => fOf(call) === 'cas' || fOf(call) === 'swap');
      return rival && sentence`${name(rival)} and ${name(wrong)} both replaced the same value, so one update was lost`;
    }
    case 'out-of-order': {
      const above = updates.find((call) => fOf(call) === 'push');
      if (above !== undefined)
        return sentence`${name(wrong)} is out of order: the item from ${name(above)} was still above it`;
      const first = updates.findLast((call) => fOf(call) === 'enqueue');
      return first && sentence`${name(wrong)} is out of order: the item from ${name(first)} was still ahead of it`;
    }
    case 'release-without-hold':
      return sentence`${name(wrong)} was acknowledged, although its client did not hold the lock`;
    default:
      if (fOf(wrong) !== 'acquire' || latest === undefined || fOf(latest) !== 'acquire') return undefined;
      return model.spec.name === 'semaphore'
        ? sentence`${name(wrong)} was granted, although no permit was left after ${name(latest)}`
        : sentence`${name(wrong)} was granted, although ${name(latest)} still held the lock`;
  }
}

/** The items of a list that equal an earlier one. */
function repeatedIn(items: readonly unknown[]): readonly unknown[] {
  const seen = new Set<string>();
  return items.filter((item) => seen.size === seen.add(canonicalText(item)).size);
}
