import { existsSync, writeFileSync } from 'node:fs';
import type { Command } from 'commander';
import type { LoadCatalog } from '../../search/catalog.ts';
import { addOptions, type OptionEntry, parseCount, UsageError } from '../arguments.ts';
import { composeFirstTest } from '../first-test.ts';
import type { Terminal } from '../terminal.ts';
import { run } from './run.ts';

interface InitOptions {
  readonly port: string;
  readonly path: string;
  readonly seeds: string;
}

const FILE = 'capcheck.ts';
const MAX_PORT = 65_535;

const OPTIONS: readonly OptionEntry[] = [
  { flags: '--port <n>', help: 'the port on which the service listens; also passed to it as $PORT', byDefault: '3000' },
  { flags: '--path <path>', help: 'a path to request; best one that uses the database', byDefault: '/' },
  { flags: '--seeds <a..b>', help: 'inclusive range of seeds for the first run', byDefault: '1..10' },
];

export function addInit(program: Command, terminal: Terminal, exit: (code: number) => void, load: LoadCatalog): void {
  const command = program
    .command('init')
    .summary('write and run a first test of a Node service')
    .description(
      `Writes ${FILE} for the Node service in the current folder, with the stores that its package.json suggests, ` +
        'and runs it. The test checks that the service answers again after crashes, pauses and network faults.',
    )
    .argument('[entry]', "the service's main module (default: from package.json, or a usual name such as server.js)");
  addOptions(command, OPTIONS).action(async (entry: string | undefined, { port, path, seeds }: InitOptions) => {
    if (existsSync(FILE)) throw new UsageError(`${FILE} already exists; run it with: npx capcheck run ${FILE}`);
    writeFileSync(FILE, composeFirstTest('.', { entry, port: parseCount('--port', port, MAX_PORT), path }));
    terminal.err(`wrote ${FILE}; running: npx capcheck run ${FILE} --seeds ${seeds}\n`);
    process.env['CAPCHECK_MODULE'] = FILE;
    exit(await run(await load(), [], { seeds, workers: '1' }, terminal));
  });
}
