// The process in which `runTest` runs a test. It reads a `TestJob` from standard input.
import { json } from 'node:stream/consumers';
import { DEFAULT_DIRECTORY } from '../../actions/folders.ts';
import { guardExitCode } from '../../actions/guard-exit-code.ts';
import { finish } from '../../actions/run/finish.ts';
import { performRuns } from '../../actions/run/perform-runs.ts';
import type { TestJob } from '../../actions/run/run-test.ts';
import { faultListName } from '../../nemesis/fault-separator.ts';
import type { ChosenReporter } from '../../report/reporters/run-reporters.ts';
import { EXIT_USAGE, processTerminal, type Terminal } from '../../report/terminal.ts';
import { settingsThatClaim } from '../../search/campaign/choose-guarantees.ts';
import { affordableSeeds, chooseSettings, defaultSeedsOf, systemsOf } from '../../search/campaign/choose-settings.ts';
import { composeHead } from '../../search/campaign/compose-head.ts';
import { MemoryResults } from '../../search/campaign/memory-results.ts';
import { savingLogs } from '../../search/cases/logs.ts';
import { loadCatalogue } from '../../services/load-catalogue.ts';
import { deadlineIn } from '../../support/deadline.ts';
import { entryFile } from '../../support/package-files.ts';
import { prepareDirectory } from '../../support/prepare-directory.ts';
import { mapStackTraces } from '../../support/source-positions.ts';
import { placeInUserCode } from '../../support/stack-frames.ts';
import { stopAt } from '../../support/stop.ts';
import { tuneV8 } from '../../support/v8-flags.ts';
import { choosingEngines, type WithEngines } from '../options/choose-engines.ts';
import { findModules, isSourceFile } from '../options/find-modules.ts';
import { holdingPrints, redactPrint, redactPrints } from '../output/redact-prints.ts';

async function runJob(job: TestJob, terminal: Terminal, withEngines: WithEngines): Promise<number> {
  const { name, resultFile, live = false, seeds, faults, timeLimitMillis, maxTimeMillis, ...options } = job;
  const deadline = deadlineIn(maxTimeMillis);
  using _ = stopAt(deadline);
  const file = isSourceFile(name) ? name : undefined;
  const code = {
    bundled: entryFile('models/index'),
    file,
    names: [name],
    needsAll: (job.scenario ?? job.guarantee) !== undefined,
  };
  const modules = findModules(code, {
    isLive: live,
    overrides: timeLimitMillis === undefined ? {} : { timeLimitMillis },
    options: { ...(live && { live }), ...(timeLimitMillis !== undefined && { timeLimit: `${timeLimitMillis}ms` }) },
  });
  const catalogue = await holdingPrints(() => loadCatalogue(withEngines(modules)));
  if (options.out !== undefined) prepareDirectory(options.out);
  const first = seeds?.[0] ?? 1;
  const preset = faults && { faults: faultListName(faults.join() || 'none') };
  const chosen = chooseSettings(catalogue, [name], { ...options, ...preset }, first, deadline);
  const settings = settingsThatClaim(catalogue, chosen, options.guarantee);
  const systems = systemsOf(catalogue, settings);
  const last = seeds?.[1] ?? affordableSeeds(systems, settings) ?? defaultSeedsOf(systems, settings);
  const results = new MemoryResults(
    composeHead(catalogue, settings, { first, last }, { hasDefaultSeeds: seeds === undefined }),
  );
  const { shrink = systems.some(({ expectedVerdict }) => expectedVerdict !== 'violated') } = options;
  const finished = await performRuns(catalogue, results, { ...options, shrink, deadline, bail: 1 }, terminal);
  const reporters: readonly ChosenReporter[] = [
    { name: 'console', file: undefined, isVerbose: false },
    { name: 'json', file: resultFile, isVerbose: false },
  ];
  return (await finish(finished, reporters, terminal)).code;
}

mapStackTraces();
tuneV8();
const terminal = processTerminal();
redactPrints();
await guardExitCode({ err: (text) => terminal.err(redactPrint(text)) }, [], async () => {
  try {
    const job = (await json(process.stdin)) as TestJob;
    return await savingLogs(job.out ?? DEFAULT_DIRECTORY, () =>
      choosingEngines(terminal, (withEngines) => runJob(job, terminal, withEngines)),
    );
  } catch (error) {
    terminal.err(`capcheck: ${error instanceof Error ? error.message : String(error)}${placeInUserCode(error)}\n`);
    return EXIT_USAGE;
  }
});
