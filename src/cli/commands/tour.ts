import { DEFAULT_DIRECTORY } from '../../actions/folders.ts';
import { tour } from '../../actions/tour.ts';
import type { CommandDefinition } from '../command.ts';

/** The command that `npm start` runs. */
export const TOUR: CommandDefinition<'out'> = {
  description:
    'Demonstrates the checks for linearizability, external consistency, exactly-once effects and convergence. First, it finds a deliberately injected bug with each, and writes a report for a small example of it. ' +
    'Then it checks the correct systems for the same properties, their other guarantees and their CAP choice, and shows what each gives up.',
  options: ['out', 'seeds', 'workers', 'module'],
  defaults: { out: DEFAULT_DIRECTORY },
  help: { seeds: 'inclusive range of seeds for the correct systems (default: until each claim is tested)' },
  examples: ['capcheck tour --out first-look'],
  run: async ({ flags, load, terminal }) => tour(await load(), flags, terminal),
};
