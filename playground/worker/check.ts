import { checkedHistory, resultOfCheck, underGuesses } from '../../src/actions/check/check.ts';
import { formatResult } from '../../src/actions/check/findings-text.ts';
import { checkGuarantees } from '../../src/checkers/core/claims/check-claim.ts';
import { labelFindings, labelSource } from '../../src/checkers/core/claims/labels.ts';
import { prepareJob } from '../../src/cli/check/prepare-job.ts';
import type { System } from '../../src/definition/systems/system.ts';
import { History } from '../../src/history/history.ts';
import { HistoryError, locate } from '../../src/history/history-error.ts';
import { inputOf, openChunks, visitOperations } from '../../src/history/input.ts';
import type { Operation } from '../../src/history/operation.generated.ts';
import { countOf, flagOf } from '../../src/history/text/plain-text.ts';
import { commandLine } from '../../src/report/command-line.ts';
import { historyContent } from '../../src/report/html/case/case-page.tsx';
import { shellWord } from '../../src/support/shell-words.ts';
import type { HistoryOptions, JobProgress, Outcome } from '../messages.ts';
import { htmlOf } from './page.ts';
import { chunksOf } from './read-file.ts';

/**
 * `capcheck check FILE --out DIR`, for a file that the user has given to the page.
 *
 * @throws HistoryError with file and line; UsageError or UnknownNameError for invalid options
 */
export async function checkFile(
  file: File,
  options: HistoryOptions,
  systems: readonly System[],
  report: (progress: JobProgress) => void,
): Promise<Outcome> {
  const catalog = { systems, defaults: [], variants: new Map(), modules: [] };
  const check = await prepareJob(file.name, options, () => Promise.resolve(catalog));
  const operations: Operation[] = [];
  const lines: number[] = [];
  try {
    const input = await inputOf(await openChunks(chunksOf(file, report)), check.read);
    // The line scanner needs Node's Buffer, so a browser parses every line.
    const { hasRealTime } = await visitOperations({ ...input, lines: undefined }, check.read, (one, line) => {
      operations.push(one);
      lines.push(line);
    });
    const history = new History(operations, { approximateTime: true, hasRealTime });
    report({ text: `Checking ${countOf(history.invocations.length, 'operation')}` });
    const asRead = labelFindings(checkGuarantees(history, check.claim), labelSource(history));
    const guarantees = underGuesses(check, history, asRead);
    const result = resultOfCheck(check, guarantees);
    const { verdict } = result;
    report({ text: `Verdict: ${verdict}. Drawing the page` });
    const command = commandLine({}, ['check', shellWord(file.name), ...flagsOf(options)]);
    return {
      verdict,
      guarantees: guarantees.map((one) => ({ name: one.name, verdict: one.verdict.verdict })),
      operations: history.invocations.length,
      notes: [],
      output: formatResult(result),
      html: await htmlOf(historyContent({ ...checkedHistory(check, history, guarantees), command })),
      name: file.name,
    };
  } catch (error) {
    const line = error instanceof HistoryError ? lines[error.place.operation ?? -1] : undefined;
    throw locate(error, { file: file.name, ...(line !== undefined && { line }) });
  }
}

function flagsOf(options: HistoryOptions): readonly string[] {
  return Object.entries(options).flatMap(([name, value]) => {
    const flag = flagOf(name);
    if (typeof value === 'boolean') return value ? flag : [];
    if (typeof value !== 'string') return value.map((one) => `${flag} ${shellWord(one)}`);
    // `shellWord` would take a negative number for a path.
    return /^-[\d.]+$/.test(value) ? `${flag}=${value}` : `${flag} ${shellWord(value)}`;
  });
}
