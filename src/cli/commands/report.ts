import { basename } from 'node:path';
import type { FailureCase } from '../../report/html/report-view.ts';
import { writeReport } from '../../report/html/write-report.ts';
import { loadFailureCase } from '../../actions/run/load-failure.ts';
import {
  CAMPAIGN_FILE,
  caseFilesIn,
  readMeasured,
  readOther,
  storedResults,
  type Tolerance,
} from '../../actions/run/stored-files.ts';
import { EXIT_USAGE } from '../../report/terminal.ts';
import { capabilitiesOf } from '../../runners/runner-of.ts';
import { RESULTS_FILE } from '../../search/campaign/stored-results.ts';
import { hasRecording } from '../../search/cases/case-file.ts';
import { CASE_FILE } from '../../search/cases/saved-run.ts';
import { explanationBeside, explanationPath } from '../../search/explain/explanation.ts';
import { prepareDirectory } from '../../support/prepare-directory.ts';
import { UsageError } from '../../support/usage-error.ts';
import type { CommandDefinition, CommandInput } from '../command.ts';
import { openCase } from '../options/open-case.ts';
import { TEST_NAMES } from '../options/table.ts';
import { isAboutInput } from '../output/report-error.ts';

export const REPORT: CommandDefinition = {
  description:
    `Reads ${RESULTS_FILE} or ${CAMPAIGN_FILE} and the cases under DIR, replays each exact case with tracing, and ` +
    'writes an index plus one page per system and per case, to --out or DIR. DIR may also contain only case files.',
  argument: ['<dir>', 'output directory of `capcheck run --out DIR`, or a directory of case files'],
  options: ['out', 'compare', ...TEST_NAMES],
  examples: ['capcheck report reports --compare last-week'],
  run: report,
};

async function report(input: CommandInput): Promise<number> {
  const {
    args: [directory = ''],
    flags,
    load,
    terminal,
  } = input;
  const damaged: string[] = [];
  const unlessDamaged: Tolerance = async (path, read) => {
    try {
      return await read();
    } catch (error) {
      if (!(error instanceof Error) || !isAboutInput(error)) throw error;
      damaged.push(path);
      terminal.err(`capcheck: ${error.message.includes(path) ? '' : `${path}: `}${error.message}\n`);
      return undefined;
    }
  };
  const stored = storedResults(directory);
  const systems = new Map((await load()).systems.map((system) => [system.name, system]));
  const failures: FailureCase[] = [];
  for (const path of caseFilesIn(directory, stored))
    await unlessDamaged(path, async () => {
      const opened = await openCase(input, path);
      // With --save, a run of supervised processes is saved twice.
      if (
        capabilitiesOf(opened.system).mayDiverge &&
        basename(path) === CASE_FILE &&
        failures.some(({ result }) => result.digest === opened.recorded.digest)
      )
        return;
      const failure = await loadFailureCase(
        opened,
        (await unlessDamaged(explanationPath(path), () => explanationBeside(path))) ?? {},
      );
      const { system, recorded } = opened;
      if (hasRecording(recorded) && failure.result.digest !== recorded.digest)
        terminal.err(
          `capcheck: ${path} no longer reproduces its recording; it was recorded by code version ${recorded.codeVersion}.\n`,
        );
      systems.set(system.name, system);
      failures.push(failure);
    });
  const results = stored?.results ?? failures.map(({ result }) => result);
  if (results.length === 0 && failures.length === 0 && damaged.length > 0) return EXIT_USAGE;
  if (failures.length + results.length === 0)
    throw new UsageError(
      `${directory} has neither ${RESULTS_FILE} nor case files; expected the output of \`capcheck run --out\`.`,
    );
  const { out = directory, compare } = flags;
  const measured = {
    ...(await readMeasured(directory, unlessDamaged)),
    incomplete: stored?.incomplete,
    ...(compare === undefined ? {} : { other: readOther(compare) }),
  };
  prepareDirectory(out);
  const { index } = await writeReport(out, [...systems.values()], results, failures, measured);
  terminal.out(`report: ${index}\n`);
  if (damaged.length === 0) return 0;
  terminal.err(`capcheck: the report omits ${damaged.join(', ')}.\n`);
  return EXIT_USAGE;
}
