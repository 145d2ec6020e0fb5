import { readFileSync } from 'node:fs';
import { validateResultsLine } from './campaign/results-line.ts';
import { CaseError } from './case-file.ts';
import type { RunResult } from './run-result.ts';
import { writeAtomically } from '../write-atomically.ts';

/** Name of the results file beside a report. */
export const RESULTS_FILE = 'results.jsonl';

/** A line of stored results. A campaign's file also has a head and broken runs. */
interface StoredLine extends RunResult {
  readonly kind: 'result' | 'campaign' | 'broken';
}

/** Writes the results of all runs beside a report, one per line, so that the report can be generated again. */
export function writeResults(path: string, results: readonly RunResult[]): void {
  writeAtomically(path, results.map((result) => `${JSON.stringify({ kind: 'result', ...result })}\n`).join(''));
}

/**
 * Reads a file of `writeResults`, or the results file of a campaign.
 *
 * @throws CaseError for an invalid line; the message has the file and the line
 */
export function readResults(path: string): readonly RunResult[] {
  return readFileSync(path, 'utf8')
    .split('\n')
    .flatMap((line, i) => (line === '' ? [] : parseResult(path, line, i + 1)));
}

function parseResult(path: string, line: string, number: number): readonly RunResult[] {
  let parsed: unknown;
  try {
    parsed = JSON.parse(line);
  } catch {
    throw new CaseError(path, `line ${number} is not valid JSON; expected the result of a run.`);
  }
  const { kind, ...result } = (typeof parsed === 'object' && parsed !== null ? parsed : {}) as Partial<StoredLine>;
  if (kind === 'campaign' || kind === 'broken') return [];
  // Only campaigns need the requested number of operations.
  const checked = validateResultsLine({ kind, operations: 1, ...result });
  if ('problem' in checked) throw new CaseError(path, `line ${number} is not a valid run result: ${checked.problem}.`);
  return [result as RunResult];
}
