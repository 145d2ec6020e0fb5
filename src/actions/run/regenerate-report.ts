import { basename } from 'node:path';
import { capabilitiesOf } from '../../definition/runners/runner-of.ts';
import type { System } from '../../definition/systems/system.ts';
import type { FailureCase } from '../../report/html/report-view.ts';
import { writeReport } from '../../report/html/write-report.ts';
import { type Terminal, EXIT_USAGE } from '../../report/terminal.ts';
import { RESULTS_FILE } from '../../search/campaign/stored-results.ts';
import { hasRecording } from '../../search/cases/case-file.ts';
import type { OpenedCase } from '../../search/cases/recorded-case.ts';
import { CASE_FILE } from '../../search/cases/saved-run.ts';
import { explanationBeside, explanationPath } from '../../search/explain/explanation.ts';
import { prepareDirectory } from '../../support/prepare-directory.ts';
import { UsageError } from '../../support/usage-error.ts';
import { diagnose } from '../cases/diagnose.ts';
import { isAboutInput } from '../input-errors.ts';
import { loadFailureCase } from './load-failure.ts';
import { caseFilesIn, readMeasured, readOther, storedResults, type Tolerance } from './stored-files.ts';

interface RegenerateOptions {
  readonly systems: readonly System[];
  /** Reads a case file and loads the system under test, using the options saved in the file. */
  readonly openCase: (path: string) => Promise<OpenedCase>;
  /** The report's folder. Default: the results folder. */
  readonly out?: string;
  /** A directory of results to compare against. */
  readonly compare?: string;
}

/** Rebuilds the report from stored results and cases, skipping damaged files with a warning. Returns the exit code. */
export async function regenerateReport(
  directory: string,
  options: RegenerateOptions,
  terminal: Terminal,
): Promise<number> {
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
  const systems = new Map(options.systems.map((system) => [system.name, system]));
  const failures: FailureCase[] = [];
  for (const path of caseFilesIn(directory, stored))
    await unlessDamaged(path, async () => {
      const opened = await options.openCase(path);
      // Skip duplicates: with --save, a run of supervised processes is saved twice.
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
      failures.push(diagnose(system, failure));
    });
  const results = stored?.results ?? failures.map(({ result }) => result);
  if (results.length === 0 && failures.length === 0 && damaged.length > 0) return EXIT_USAGE;
  if (failures.length + results.length === 0)
    throw new UsageError(
      `${directory} has neither ${RESULTS_FILE} nor case files; expected the output of \`capcheck run --out\`.`,
    );
  const { out = directory, compare } = options;
  const measured = {
    ...(await readMeasured(directory, unlessDamaged)),
    incomplete: stored?.incomplete,
    ...(compare === undefined ? {} : { other: readOther(compare) }),
  };
  prepareDirectory(out);
  const { index } = await writeReport(out, [...systems.values()], results, failures, measured);
  terminal.out(`overview: ${index}\n`);
  if (damaged.length === 0) return 0;
  terminal.err(`capcheck: the report omits ${damaged.join(', ')}.\n`);
  return EXIT_USAGE;
}
