import { verdictOnCheck } from '../../src/actions/check/check.ts';
import { checkGuarantees } from '../../src/checkers/core/claims/check-claim.ts';
import { labelFindings, labelSource } from '../../src/checkers/core/claims/labels.ts';
import { measureProgress } from '../../src/checkers/progress/measure-progress.ts';
import { chooseCheck } from '../../src/cli/check/choose-check.ts';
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
  const notes: string[] = [];
  const catalog = { systems, defaults: [], variants: new Map(), modules: [] };
  const check = await chooseCheck(options, () => Promise.resolve(catalog), {
    onAssumedTimeUnit({ unit, isConventional }) {
      if (!isConventional || (options.maxStaleness ?? options.ttl) !== undefined)
        notes.push(`Assumed that times are in ${unit}.`);
    },
  });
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
    const guarantees = labelFindings(checkGuarantees(history, check.claim), labelSource(history));
    const verdict = verdictOnCheck(check, guarantees);
    report({ text: `Verdict: ${verdict}. Drawing the page` });
    const { spec, claim, rejections } = check;
    const command = commandLine({}, ['check', shellWord(file.name), ...flagsOf(options)]);
    const progress = measureProgress(history, { operations: claim.operations, expectedErrors: rejections });
    const checked = { name: file.name, history, verdict, guarantees, claim, progress, command, ...(spec && { spec }) };
    const hints = guarantees.flatMap((one) => (one.verdict.verdict === 'violated' ? (one.verdict.hints ?? []) : []));
    return {
      verdict,
      guarantees: guarantees.map((one) => ({ name: one.name, verdict: one.verdict.verdict })),
      operations: history.invocations.length,
      notes: [...notes, ...[...new Set(hints)].map((hint) => `Hint: ${hint}`)],
      html: await htmlOf(historyContent(checked)),
      name: file.name,
    };
  } catch (error) {
    const line = error instanceof HistoryError ? lines[error.place.operation ?? -1] : undefined;
    throw locate(error, { file: file.name, ...(line !== undefined && { line }) });
  }
}

async function* chunksOf(file: File, report: (progress: JobProgress) => void): AsyncGenerator<Uint8Array> {
  const isCompressed = file.name.endsWith('.gz');
  const reader = (
    isCompressed ? file.stream().pipeThrough(new DecompressionStream('gzip')) : file.stream()
  ).getReader();
  for (let bytes = 0; ;) {
    const { value } = await reader.read().catch(() => {
      // Browsers give no usable reason.
      throw new HistoryError(
        isCompressed ? 'is not valid gzip data' : 'cannot be read: it is a folder, or has changed since it was chosen',
      );
    });
    if (value === undefined) return;
    bytes += value.length;
    report({ text: `Reading ${file.name}`, ...(!isCompressed && { share: bytes / file.size }) });
    yield value;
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
