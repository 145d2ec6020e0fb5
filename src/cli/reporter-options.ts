import { dirname } from 'node:path';
import { type ReporterName, REPORTERS } from '../reporters/reporter.ts';
import type { CampaignSummary } from '../search/campaign/summary.ts';
import { writeWhole, makeFolderFor } from '../write-whole.ts';
import { prepareDirectory } from './campaign-options.ts';
import { type OptionEntry, parseName, UsageError } from './arguments.ts';
import { type Terminal, withoutControls } from './terminal.ts';

/** Options that select the reporters. */
export interface ReporterOptions {
  readonly reporter?: readonly string[];
  readonly json?: true;
}

const NAMES: readonly ReporterName[] = ['console', 'json', 'junit', 'github'];

/** Reporters whose output must be alone on standard output, since it is a document. */
const DOCUMENTS: readonly ReporterName[] = ['json', 'junit'];

export const REPORTER_OPTIONS: readonly OptionEntry[] = [
  {
    flags: '--reporter <name[=file]>',
    help: `tell the results as ${NAMES.join(', ')}; to standard output or a file (default: console; may be given again)`,
    isRepeated: true,
  },
  { flags: '--json', help: 'the same as --reporter json' },
];

/** A reporter and its output file; undefined for standard output. */
export interface ChosenReporter {
  readonly name: ReporterName;
  readonly file: string | undefined;
}

/**
 * @throws UnknownNameError for an unknown reporter; UsageError for reporters that can't share standard output, or
 * unwritable files
 */
export function chooseReporters({ reporter = [], json }: ReporterOptions): readonly ChosenReporter[] {
  const chosen = [...reporter, ...(json === true ? ['json'] : [])].map(parseReporter);
  const shown = chosen.filter(({ file }) => file === undefined).map(({ name }) => name);
  const [document] = shown.filter((name) => DOCUMENTS.includes(name));
  if (document !== undefined && shown.length > 1)
    throw new UsageError(
      `${shown.join(' and ')} can't share standard output; give one a file, as in --reporter ${document}=${document}.out.`,
    );
  for (const { file } of chosen) if (file !== undefined) prepareDirectory(dirname(file), '--reporter');
  return chosen.length === 0 ? [{ name: 'console', file: undefined }] : chosen;
}

function parseReporter(given: string): ChosenReporter {
  const [name = '', ...path] = given.split('=');
  const file = path.length === 0 ? undefined : path.join('=');
  if (file === '') throw new UsageError(`--reporter "${given}" names no file; leave out the "=" for standard output.`);
  return { name: parseName('reporter', name, NAMES), file };
}

/** Runs all reporters. Those with a file run last, since writing may fail. */
export function runReporters(summary: CampaignSummary, reporters: readonly ChosenReporter[], terminal: Terminal): void {
  const last = ({ file }: ChosenReporter): number => (file === undefined ? 0 : 1);
  for (const { name, file } of reporters.toSorted((a, b) => last(a) - last(b))) {
    const text = REPORTERS[name](summary);
    if (file === undefined) (name === 'github' ? terminal.annotate : terminal.out)(text);
    else {
      makeFolderFor(file);
      writeWhole(file, name === 'console' ? withoutControls(text) : text);
    }
  }
}
