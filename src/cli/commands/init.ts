import { existsSync, writeFileSync } from 'node:fs';
import { UsageError } from '../../support/usage-error.ts';
import type { CommandDefinition } from '../command.ts';
import { composeFirstTest } from '../init/first-test.ts';
import { run } from './run.ts';

const FILE = 'capcheck.ts';

export const INIT: CommandDefinition<'port' | 'path' | 'seeds'> = {
  description:
    `Writes ${FILE} for the Node service in the current folder, with the stores that its package.json suggests, ` +
    'and runs it. The test checks that the service answers again after crashes, pauses and network faults.',
  argument: ['[entry]', "the service's main module (default: from package.json, or a usual name such as server.js)"],
  options: ['port', 'path', 'seeds'],
  defaults: { port: '3000', path: '/', seeds: '1..10' },
  examples: ['capcheck init', 'capcheck init src/server.ts --port 8080 --path /health'],
  run(input) {
    const {
      args: [entry],
      flags: { port, path, seeds },
      terminal,
    } = input;
    if (existsSync(FILE)) throw new UsageError(`${FILE} already exists; run it with: npx capcheck run ${FILE}`);
    const { text, notes } = composeFirstTest('.', { entry, port, path });
    writeFileSync(FILE, text);
    for (const note of notes) terminal.err(`note: ${note}\n`);
    terminal.err(`wrote ${FILE}; running: npx capcheck run ${FILE} --seeds ${seeds.first}..${seeds.last}\n`);
    return run({ ...input, args: [], flags: { seeds, workers: 1 }, load: () => input.load({ file: FILE }) });
  },
};
