import { Piscina } from 'piscina';
import {
  type LinearizabilityResult,
  judgeColumns,
  verdictOn,
} from '../checkers/linearizability/check-linearizability.ts';
import { partitionCalls } from '../checkers/linearizability/partition.ts';
import { joinFindings, type Part, partsOf } from '../checkers/linearizability/parts.ts';
import { specOf } from '../checkers/linearizability/specs/catalog.ts';
import type { Verdict } from '../checkers/verdict.ts';
import type { Columns } from '../history/columns.ts';
import type { PartRequest, PartsOptions } from './part-request.ts';

const PARTS = 16;
/** Below this size, judging a history takes less time than starting a thread. */
const FEWEST_ROWS = 50_000;

/**
 * `checkLinearizabilityOfColumns` on several threads. Where objects must be searched, divides a large history of several
 * objects into a fixed number of parts with separate budgets. So the verdict doesn't depend on the number of threads.
 *
 * @throws HistoryError for an operation that the spec does not know
 */
export async function checkInParts(columns: Columns, options: PartsOptions, workers: number): Promise<Verdict> {
  const { repeating = {}, fast } = specOf(options.spec);
  const isDrained = columns.fNames.some((name) => Object.hasOwn(repeating, name));
  if (columns.keys.length < 2 || columns.length < FEWEST_ROWS || isDrained)
    return verdictOn(judgeColumns(columns, options), options);
  if (fast !== undefined && options.generic !== true) {
    // The polynomial checkers judge all objects in less time than the division takes. Only searches are worth threads.
    const findings = judgeColumns(columns, { ...options, stepBudget: 0 });
    if (findings.undecided.length === 0) return verdictOn(findings, options);
  }
  // Finds malformed operations before the division, so that errors have positions of the whole history.
  partitionCalls(columns, specOf(options.spec), options.fs);
  const parts = partsOf(columns, PARTS);
  const found =
    workers > 1
      ? await inThreads(parts, options, Math.min(workers, parts.length))
      : parts.map((part) => judgeColumns(part.columns, options));
  return verdictOn(joinFindings(parts, found), options);
}

async function inThreads(
  parts: readonly Part[],
  options: PartsOptions,
  workers: number,
): Promise<readonly LinearizabilityResult[]> {
  const pool = new Piscina<PartRequest, LinearizabilityResult>({
    filename: new URL('./part-worker.js', import.meta.url).href,
    minThreads: workers,
    maxThreads: workers,
  });
  try {
    return await Promise.all(
      parts.map(({ columns }) => pool.run({ columns, options }, { transferList: arraysOf(columns) })),
    );
  } finally {
    await pool.close();
  }
}

/** The buffers of a part, which are transferred to the thread and unusable here afterwards. */
function arraysOf({ type, process, f, value, key, index, pair }: Columns): ArrayBuffer[] {
  return [type, process, f, value, key, index, pair].map(({ buffer }) => buffer as ArrayBuffer);
}
