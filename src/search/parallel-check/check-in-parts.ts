import { availableParallelism } from 'node:os';
import type { HistoryFile } from '../../checkers/core/guarantee.ts';
import type { Verdict } from '../../checkers/core/verdict.ts';
import { type BudgetOptions, type BudgetShare, budgetsOf } from '../../checkers/linearizability/budgets.ts';
import {
  checkColumns,
  type LinearizabilityOptions,
  verdictOn,
} from '../../checkers/linearizability/check-linearizability.ts';
import type { HistoryPart } from '../../checkers/linearizability/partition.ts';
import { joinFindings, partsOf } from '../../checkers/linearizability/parts.ts';
import type { LinearizabilityResult } from '../../checkers/linearizability/result.ts';
import { type SpecName, specOf } from '../../checkers/linearizability/specs/catalogue.ts';
import type { Columns } from '../../history/columns.ts';
import type { ReadOptions } from '../../history/input.ts';
import { readColumns, readHistory, readOperations } from '../../history/read.ts';
import { isRegularFile } from '../../history/source.ts';
import { entryFile, PROGRAMS } from '../../support/package-files.ts';
import { startThreads } from '../../support/thread-pool.ts';

const PARTS = 16;
/** Below this size, checking a history takes less time than starting a thread. */
const MIN_ROWS = 50_000;
/** A search of this many steps in total finishes faster than threads could start and compile the code. */
const EASY_STEPS = 2_000_000;

/** Options for a check on several threads. They must name the spec, since functions cannot cross threads. */
type PartsOptions = LinearizabilityOptions & { readonly spec: SpecName };

/** A part of a history, to be checked by a thread. */
export interface PartRequest {
  readonly columns: Columns;
  readonly options: PartsOptions;
  readonly share: BudgetShare;
}

/** The file at a path, for `Guarantee.checkFile`. By default there is one thread for each processor. */
export function historyFile(path: string, read: ReadOptions, threads: number = availableParallelism()): HistoryFile {
  return {
    isRegular: isRegularFile(path),
    history: () => readHistory(path, read),
    columns: (independent) => readColumns(path, independent ? { ...read, independent } : read),
    operations: (visit) => readOperations(path, read, visit),
    checkInParts: (columns, options) => checkInParts(columns, options, threads),
  };
}

/**
 * A multi-threaded `checkLinearizabilityOfColumns`. A large history with several objects is split into parts if its
 * searches turn out to be long. The number of parts is fixed and they share the budgets equally, so the verdict doesn't
 * depend on the number of threads.
 * @throws HistoryError for an operation that the spec does not know
 */
export async function checkInParts(columns: Columns, options: PartsOptions, workers: number): Promise<Verdict> {
  const { repeating = {} } = specOf(options.spec);
  const isDrained = columns.fNames.some((name) => Object.hasOwn(repeating, name));
  if (columns.keys.length < 2 || columns.length < MIN_ROWS || isDrained)
    return verdictOn(checkColumns(columns, options), options);
  const budgeted = { ...options, ...budgetsOf(columns, options) };
  // Try a cheap check of the whole history first. This also validates it before splitting, so that errors cite the
  // original positions.
  const easy = checkColumns(columns, { ...options, stepBudget: Math.min(budgeted.stepBudget, EASY_STEPS) });
  if (easy.undecided.length === 0) return verdictOn(easy, options);
  const parts = partsOf(columns, PARTS);
  const share = { steps: 1 / parts.length, bytes: 1 / parts.length };
  const found =
    workers > 1
      ? await inThreads(parts, { options: budgeted, share }, Math.min(workers, parts.length))
      : parts.map((part) => checkColumns(part.columns, budgeted, share));
  return verdictOn(joinFindings(parts, withUndecidedRetried(columns, budgeted, found)), options);
}

/** Retries the undecided parts one at a time, giving each the whole memory budget and a share of the unused steps. */
function withUndecidedRetried(
  columns: Columns,
  options: PartsOptions & Required<BudgetOptions>,
  found: readonly LinearizabilityResult[],
): readonly LinearizabilityResult[] {
  const stepsOf = ({ exercised }: LinearizabilityResult): number => exercised['searchSteps']!;
  let open = found.filter(({ undecided }) => undecided.length > 0).length;
  if (open === 0 || found.some(({ violations }) => violations.length > 0)) return found;
  let stepsLeft = found.reduce((left, findings) => left - stepsOf(findings), options.stepBudget);
  // Split the history again, because the earlier parts' buffers may have been transferred to worker threads.
  const parts = partsOf(columns, PARTS);
  return found.map((first, part) => {
    if (first.undecided.length === 0) return first;
    const steps = stepsLeft / open--;
    if (steps <= stepsOf(first)) return first;
    const second = checkColumns(parts[part]!.columns, options, { steps: steps / options.stepBudget, bytes: 1 });
    stepsLeft -= stepsOf(second);
    return { ...second, exercised: { ...second.exercised, searchSteps: stepsOf(first) + stepsOf(second) } };
  });
}

async function inThreads(
  parts: readonly HistoryPart[],
  request: Omit<PartRequest, 'columns'>,
  workers: number,
): Promise<readonly LinearizabilityResult[]> {
  const pool = startThreads<PartRequest, LinearizabilityResult>(entryFile(PROGRAMS.partWorker), workers);
  try {
    // Piscina's type for the list picks the wrong overload of `postMessage`.
    return await Promise.all(
      parts.map(({ columns }) => pool.run({ ...request, columns }, { transferList: arraysOf(columns) as never })),
    );
  } finally {
    await pool.close();
  }
}

/** The buffers of a part, which are transferred to the thread and unusable here afterwards. */
function arraysOf({ type, process, f, value, key, index, pair }: Columns): ArrayBuffer[] {
  return [type, process, f, value, key, index, pair].map(({ buffer }) => buffer as ArrayBuffer);
}
