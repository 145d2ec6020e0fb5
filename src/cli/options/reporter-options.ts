import { dirname } from 'node:path';
import { type ReporterName, REPORTERS } from '../../report/reporters/reporter.ts';
import type { CampaignSummary } from '../../search/campaign/summary.ts';
import { makeFolderFor, writeAtomically } from '../../support/write-atomically.ts';
import { type Terminal, withoutControls } from '../output/terminal.ts';
import { parseName, UsageError } from './arguments.ts';
import { prepareDirectory } from './campaign-options.ts';
import type { Flags } from './table.ts';

const NAMES: readonly ReporterName[] = ['console', 'json', 'junit', 'github'];

/** Reporters that produce a document, and so cannot share standard output. */
const DOCUMENTS: readonly ReporterName[] = ['json', 'junit'];

/** A reporter and its output file; undefined for standard output. */
export interface ChosenReporter {
  readonly name: ReporterName;
  readonly file: string | undefined;
  readonly isVerbose: boolean;
}

/**
 * @throws UnknownNameError for an unknown reporter; UsageError for reporters that cannot share standard output, or
 *   unwritable files
 */
export function chooseReporters({ reporter = [], json, verbose }: Flags): readonly ChosenReporter[] {
  const chosen = [...reporter, ...(json === true ? ['json'] : [])].map(parseReporter);
  const shown = chosen.filter(({ file }) => file === undefined).map(({ name }) => name);
  const [document] = shown.filter((name) => DOCUMENTS.includes(name));
  if (document !== undefined && shown.length > 1)
    throw new UsageError(
      `${shown.join(' and ')} cannot share standard output; redirect one to a file, as in --reporter ${document}=${document}.out.`,
    );
  for (const { file } of chosen) if (file !== undefined) prepareDirectory(dirname(file), '--reporter');
  return (chosen.length === 0 ? [parseReporter('console')] : chosen).map((one) => ({
    ...one,
    isVerbose: verbose === true,
  }));
}

function parseReporter(given: string): Pick<ChosenReporter, 'name' | 'file'> {
  const [name = '', ...path] = given.split('=');
  const file = path.length === 0 ? undefined : path.join('=');
  if (file === '')
    throw new UsageError(`invalid --reporter "${given}": missing file name; omit the "=" to use standard output.`);
  return { name: parseName('reporter', name, NAMES), file };
}

/** Runs all reporters on the summary of a campaign. Those with a file come last, since writing may fail. */
export function runReporters(summary: CampaignSummary, reporters: readonly ChosenReporter[], terminal: Terminal): void {
  const last = ({ file }: ChosenReporter): number => (file === undefined ? 0 : 1);
  for (const { name, file, isVerbose } of reporters.toSorted((a, b) => last(a) - last(b))) {
    const text = REPORTERS[name](summary, { isVerbose });
    if (file === undefined) (name === 'github' ? terminal.annotate : terminal.out)(text);
    else {
      makeFolderFor(file);
      writeAtomically(file, name === 'console' ? withoutControls(text) : text);
    }
  }
}
