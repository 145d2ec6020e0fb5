import {
  checkedHistory,
  fullClaim,
  progressFindings,
  resultOfCheck,
  underGuesses,
} from '../../src/actions/check/check.ts';
import { explainFindings } from '../../src/actions/check/circumstances.ts';
import { formatResult } from '../../src/actions/check/findings-text.ts';
import { RecentEntries } from '../../src/actions/check/recent-entries.ts';
import { checkGuarantees } from '../../src/checkers/core/claims/check-claim.ts';
import { labelFindings, labelSource } from '../../src/checkers/core/claims/labels.ts';
import { adviseOnFile, suggestReadings, withFileAdvice } from '../../src/cli/check/advise.ts';
import { checkCommand, type CheckOptions } from '../../src/cli/check/check-options.ts';
import { prepareJob } from '../../src/cli/check/prepare-job.ts';
import { FileReadings } from '../../src/cli/check/readings.ts';
import type { System } from '../../src/definition/systems/system.ts';
import { History } from '../../src/history/history.ts';
import { HistoryError } from '../../src/history/history-error.ts';
import { inputOf, openChunks, visitOperations } from '../../src/history/input.ts';
import { countOf } from '../../src/history/text/plain-text.ts';
import { historyContent } from '../../src/report/html/case/case-page.tsx';
import { formatTable } from '../../src/report/reporters/text/table.ts';
import type { Answer, HistoryOptions, JobProgress, Outcome, Suggestion } from '../messages.ts';
import { htmlOf } from './page.ts';
import { chunksOf } from './read-file.ts';

/**
 * `capcheck check FILE --out DIR`, for a file that the user has given to the page.
 *
 * @throws UsageError or UnknownNameError for invalid options
 */
export async function checkFile(
  file: File,
  options: HistoryOptions,
  systems: readonly System[],
  report: (progress: JobProgress) => void,
): Promise<Answer> {
  const catalogue = { systems, defaults: [], variants: new Map(), modules: [] };
  const load = () => Promise.resolve(catalogue);
  const prepare = (flags: CheckOptions) => prepareJob(file.name, flags, load);
  const open = (encoding: string | undefined) => openChunks(chunksOf(file, report), encoding);
  const readings = new FileReadings({ open, prepare });
  const check = await prepareJob(file.name, options, load, { readings: () => Promise.resolve(readings) });
  const suggest = async (isRefused: boolean): Promise<readonly Suggestion[]> => {
    const { shown } = await suggestReadings(readings, options, isRefused);
    return shown.map((reading) => ({ command: checkCommand(file.name, reading.options), options: reading.options }));
  };
  const entries = new RecentEntries();
  try {
    const input = await inputOf(await open(check.read.encoding), check.read);
    // The line scanner needs Node's Buffer, so a browser parses every line.
    const { hasRealTime } = await visitOperations({ ...input, lines: undefined }, check.read, (one, line) =>
      entries.push(one, line),
    );
    const history = new History(entries.operations, { approximateTime: true, hasRealTime });
    report({ text: `Checking ${countOf(history.invocations.length, 'operation')}` });
    const checked = [...checkGuarantees(history, check.claim), ...progressFindings(check)];
    const asRead = await underGuesses(check, labelFindings(checked, labelSource(history)));
    const { findings: guarantees, headline } = await explainFindings(asRead, fullClaim(check), entries);
    const result = resultOfCheck(check, guarantees);
    const { verdict } = result;
    report({ text: `Verdict: ${verdict}. Drawing the page` });
    const advice =
      verdict === 'unknown' && check.doubts().length > 0 ? await adviseOnFile(file.name, readings, options) : [];
    const command = checkCommand(file.name, options);
    const outcome: Outcome = {
      verdict,
      guarantees: guarantees.map((one) => ({ name: one.name, verdict: one.verdict.verdict })),
      operations: history.invocations.length,
      notes: [],
      output:
        formatResult(result, headline, options.progress === true ? formatTable : undefined) +
        advice.map((line) => `${line}\n`).join(''),
      html: await htmlOf(historyContent({ ...checkedHistory(check, history, guarantees), command })),
      name: file.name,
      suggestions: advice.length === 0 ? [] : await suggest(false),
    };
    return { kind: 'done', outcome };
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    const line = entries.lines[error.place.operation ?? -1];
    const located = error.within({ file: file.name, ...(line !== undefined && { line }) });
    const advised = await withFileAdvice(readings, options, located);
    return { kind: 'failed', message: advised.message, suggestions: advised === located ? [] : await suggest(true) };
  }
}
