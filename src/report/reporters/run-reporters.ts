import type { System } from '../../definition/systems/system.ts';
import type { CampaignSummary } from '../../search/campaign/summary.ts';
import { makeFolderFor, writeAtomically } from '../../support/write-atomically.ts';
import { type Terminal, withoutControls } from '../terminal.ts';
import { type ReporterOptions, reportOnConsole } from './console.ts';
import { reportToGithub } from './github.ts';
import { reportAsJson } from './json.ts';
import { reportAsJunit } from './junit.ts';

/** Formats the summary of a campaign, for standard output or a file. */
type Reporter = (summary: CampaignSummary, options: ReporterOptions) => string;

export type ReporterName = 'console' | 'json' | 'junit' | 'github';

/** All reporters by name. */
const REPORTERS: Readonly<Record<ReporterName, Reporter>> = {
  console: reportOnConsole,
  json: reportAsJson,
  junit: reportAsJunit,
  github: reportToGithub,
};

/** A reporter and its output file; undefined for standard output. */
export interface ChosenReporter {
  readonly name: ReporterName;
  readonly file: string | undefined;
  readonly isVerbose: boolean;
}

/** Runs all reporters on a campaign's summary. Reporters that write files go last, since writing may fail. */
export function runReporters(
  summary: CampaignSummary,
  systems: readonly System[],
  reporters: readonly ChosenReporter[],
  terminal: Terminal,
): void {
  const last = ({ file }: ChosenReporter): number => (file === undefined ? 0 : 1);
  for (const { name, file, isVerbose } of reporters.toSorted((a, b) => last(a) - last(b))) {
    const text = REPORTERS[name](summary, { isVerbose, systems });
    if (file === undefined) (name === 'github' ? terminal.annotate : terminal.out)(text);
    else {
      makeFolderFor(file);
      writeAtomically(file, name === 'console' ? withoutControls(text) : text);
    }
  }
}
