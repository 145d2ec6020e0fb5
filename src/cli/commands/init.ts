import { existsSync, writeFileSync } from 'node:fs';
import { adviseOn } from '../../actions/init/advice.ts';
import { planFirstTest } from '../../actions/init/first-test.ts';
import { formatTest } from '../../actions/init/format-test.ts';
import { whyNoHosts } from '../../hosts/linux/availability.ts';
import { UsageError } from '../../support/usage-error.ts';
import type { CommandDefinition } from '../command.ts';

const FILE = 'capcheck.ts';

export const INIT: CommandDefinition = {
  description:
    `Writes ${FILE} for the service in the current folder: its nodes, migrations and health check, and the outline of a test of atomicity. ` +
    'It reads compose files, Dockerfiles, Procfiles, templates of .env and lists of dependencies, and runs none of them. What they do not declare becomes a blank to fill in.',
  argument: ['[service]', 'its folder or main file (default: the most likely one)'],
  options: ['port', 'path'],
  examples: ['capcheck init', 'capcheck init backend', 'capcheck init src/server.ts --port 8080 --path /health'],
  run({ args: [entry], flags: { port, path }, terminal }) {
    if (existsSync(FILE)) throw new UsageError(`${FILE} already exists; remove it to write a new one.`);
    const test = planFirstTest('.', { entry, port, path });
    writeFileSync(FILE, formatTest(test));
    const lines = [
      `Wrote ${FILE} for the service in ${test.cwd === '.' ? 'this folder' : test.cwd}. Check the lines that are marked as a guess.`,
      ...test.notes.map((note) => `note: ${note}`),
      ...adviseOn(test, FILE, { name: process.platform, whyNoHosts }),
    ];
    terminal.out(`${lines.join('\n')}\n`);
    return Promise.resolve(0);
  },
};
