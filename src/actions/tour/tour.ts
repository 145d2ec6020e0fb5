import { PROPERTIES } from '../../checkers/core/claims/properties.ts';
import type { Catalog } from '../../definition/catalog.ts';
import { countOf, listText } from '../../history/text/plain-text.ts';
import { EXIT_INTERRUPTED, type Terminal } from '../../report/terminal.ts';
import { composeHead } from '../../search/campaign/compose-head.ts';
import { MemoryResults } from '../../search/campaign/memory-results.ts';
import { chooseWorkers, localEngine } from '../../search/engine/choose-engine.ts';
import { tuneV8ForFewRuns } from '../../search/engine/engine.ts';
import { prepareDirectory } from '../../support/prepare-directory.ts';
import { refuseForeignReport, reportProblems, summarize } from '../run/finish.ts';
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
  refuseForeignReport(directory);
  tuneV8ForFewRuns();
  // Both parts of the tour share the same threads, since recompiling the systems would take as long as running one
  // part.
  const engine = localEngine(catalog, workers, Infinity);
  terminal.out(
    `capcheck tests distributed systems. This tour simulates small models of ${countOf(catalog.defaults.length, 'system')}, injects faults such as crashes and network partitions, and checks what the clients see for ${CHECKS}.\n\n` +
      'Part 1: do the checks catch bugs?\nEach "variant" below is a model with one deliberate bug. capcheck tries random runs until a check fails, and then shrinks the failing run to a small example. Every run is generated from a seed, so you can reproduce it exactly. To make rare bugs easier to hit, the models exaggerate settings such as delays and clock errors.\n',
  );
  const injected = await findInjectedBugs(catalog.defaults, directory, { engine, workers }, terminal);
  if (terminal.signal.aborted) {
    await engine.close();
    terminal.err('capcheck: interrupted.\n');
    return EXIT_INTERRUPTED;
  }
  terminal.out(
    '\nPart 2: do the systems pass without those bugs?\nThe correct models now face a long network partition, and a random mix of all the faults that they claim to tolerate.\n\n',
  );
  const results = new MemoryResults(composeHead(catalog, settings, seeds));
  const ended = await runWithProgress(results, engine, {}, terminal);
  const reported = { systems: catalog.systems, results, ended, directory, isReportWanted: true, injected };
  const summary = await summarize(reported, terminal);
  terminal.out(describeSystems(catalog, summary));
  return reportProblems(summary, terminal);
}
