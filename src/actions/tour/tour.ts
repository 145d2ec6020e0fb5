import { PROPERTIES } from '../../checkers/core/claims/properties.ts';
import { countOf, listText } from '../../history/text/plain-text.ts';
import { EXIT_INTERRUPTED, type Terminal } from '../../report/terminal.ts';
import type { Catalog } from '../../runners/catalog.ts';
import { composeHead } from '../../search/campaign/compose-head.ts';
import { MemoryResults } from '../../search/campaign/memory-results.ts';
import { chooseWorkers, localEngine } from '../../search/engine/choose-engine.ts';
import { tuneV8ForFewRuns } from '../../search/engine/engine.ts';
import { prepareDirectory } from '../../support/prepare-directory.ts';
import { reportProblems, summarize } from '../run/finish.ts';
import { runWithProgress } from '../run/run-with-progress.ts';
import { chooseTourSettings, describeSystems } from './correct-systems.ts';
import { findInjectedBugs } from './injected-bugs.ts';

/** The properties that the tour demonstrates, as a phrase. */
export const CHECKS: string = listText(PROPERTIES.map(({ title }) => title));

interface TourOptions {
  readonly seeds: { readonly first: number; readonly last: number };
  /** The directory of the report. */
  readonly out: string;
  readonly workers?: number;
}

/** Finds the injected bugs, then checks the correct systems, and writes one report of both. Returns the exit code. */
export async function tour(catalog: Catalog, options: TourOptions, terminal: Terminal): Promise<number> {
  const workers = chooseWorkers(options);
  const { seeds, out: directory } = options;
  const settings = chooseTourSettings(catalog);
  prepareDirectory(directory);
  tuneV8ForFewRuns();
  // Both parts share their threads, since compiling the systems again would cost as much as a part.
  const engine = localEngine(catalog, workers, Infinity);
  terminal.out(
    `capcheck simulates ${countOf(catalog.defaults.length, 'system')} under faults, and checks ${CHECKS}.\n` +
      'Do the checks catch bugs? Each bug below is injected on purpose, found in random runs, and shrunk to a small case.\n',
  );
  const injected = await findInjectedBugs(catalog.defaults, directory, { engine, workers }, terminal);
  if (terminal.signal.aborted) {
    await engine.close();
    terminal.err('capcheck: interrupted.\n');
    return EXIT_INTERRUPTED;
  }
  terminal.out('\nWithout those bugs, do the systems pass, in a long partition and under a mix of all faults?\n\n');
  const results = new MemoryResults(composeHead(catalog, settings, seeds));
  const ended = await runWithProgress(results, engine, {}, terminal);
  const reported = { systems: catalog.systems, results, ended, directory, isReportWanted: true, injected };
  const summary = await summarize(reported, terminal);
  terminal.out(describeSystems(catalog, summary));
  return reportProblems(summary, terminal);
}
