import { DEFAULT_DIRECTORY } from '../../actions/folders.ts';
import { CHECKS, tour } from '../../actions/tour.ts';
import { wrapLine } from '../../report/reporters/text/table.ts';
import type { Terminal } from '../../report/terminal.ts';
import type { CommandDefinition } from '../command.ts';

/** The command that `npm start` runs. */
export const TOUR: CommandDefinition<'out'> = {
  description:
    `Demonstrates the checks for ${CHECKS}. First, it finds deliberately injected bugs, and writes a report for a small example of each. ` +
    'Then it checks the correct systems for the same properties, their other guarantees and their CAP choice, and shows what each gives up.',
  options: ['out', 'seeds', 'workers', 'module'],
  defaults: { out: DEFAULT_DIRECTORY },
  help: { seeds: 'inclusive range of seeds for the correct systems (default: until each claim is tested)' },
  examples: ['capcheck tour --out first-look'],
  run: async ({ flags, load, terminal }) => tour(await load(), flags, wrapping(terminal)),
};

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
