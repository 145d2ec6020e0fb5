import { PROPERTIES } from '../../checkers/core/claims/properties.ts';
import { countOf, listText } from '../../history/text/plain-text.ts';
import { DEFAULT_DIRECTORY } from '../../actions/folders.ts';
import { wrapLine } from '../../report/reporters/text/table.ts';
import { reportProblems, summarize } from '../../actions/run/finish.ts';
import { runWithProgress } from '../../actions/run/run-with-progress.ts';
import { EXIT_INTERRUPTED, type Terminal } from '../../report/terminal.ts';
import type { Catalog } from '../../runners/catalog.ts';
import { composeHead } from '../../search/campaign/compose-head.ts';
import { MemoryResults } from '../../search/campaign/memory-results.ts';
import { chooseWorkers, localEngine } from '../../search/engine/choose-engine.ts';
import { tuneV8ForFewRuns } from '../../search/engine/engine.ts';
import { prepareDirectory } from '../../support/prepare-directory.ts';
import type { CommandDefinition, CommandInput } from '../command.ts';
import { chooseTourSettings, describeSystems } from '../tour/correct-systems.ts';
import { findInjectedBugs } from '../tour/injected-bugs.ts';

const CHECKS = listText(PROPERTIES.map(({ title }) => title));

/** The command that `npm start` runs. */
export const TOUR: CommandDefinition<'out' | 'seeds'> = {
  description:
    `Shows the checks of ${CHECKS}. First they find injected bugs, which are shrunk and get a page each. ` +
    'Then the correct systems are checked for these properties, their other guarantees and their CAP choice.',
  options: ['out', 'seeds', 'workers', 'module'],
  defaults: { out: DEFAULT_DIRECTORY, seeds: '1..7' },
  examples: ['capcheck tour --out first-look'],
  run: async ({ flags, load, terminal }) => tour(await load(), flags, wrapping(terminal)),
};

async function tour(
  catalog: Catalog,
  flags: CommandInput<'out' | 'seeds'>['flags'],
  terminal: Terminal,
): Promise<number> {
  const workers = chooseWorkers(flags);
  const { seeds, out: directory } = flags;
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

/** Wraps a terminal so that long lines break between words. A command stays whole, so that it can be copied. */
function wrapping(terminal: Terminal): Terminal {
  const { columns = Infinity } = terminal;
  const wrap = (line: string): readonly string[] =>
    line.includes('npx capcheck') ? [line] : wrapLine(line, columns, line.search(/\S|$/) + 2);
  return {
    ...terminal,
    out: (text) => {
      terminal.out(text.split('\n').flatMap(wrap).join('\n'));
    },
  };
}
