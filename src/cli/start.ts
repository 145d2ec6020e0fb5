import { redactPasswords } from '../search/engine/bullmq/redis.ts';
import { entryFile } from '../support/package-files.ts';
import { EXIT_INTERNAL, exitCodeOf, processTerminal } from './output/terminal.ts';

const argv = process.argv.slice(2);
const terminal = processTerminal();
// By default, Node exits with 1 after an uncaught error, which would mean a violated guarantee.
process.on('uncaughtException', (error) => {
  terminal.err(`capcheck: ${redactPasswords(error.stack ?? error.message, argv)}\n`);
  process.exit(EXIT_INTERNAL);
});
// An early exit with the code of a verdict would pass for that verdict.
let isFinished = false;
process.on('exit', (code) => {
  if (isFinished || code > exitCodeOf('unknown')) return;
  terminal.err(
    `capcheck: the code under test or a checker called process.exit(${code}) before the command had finished${code === 0 ? ', or waits for a promise that never settles' : ''}.\n`,
  );
  process.exitCode = EXIT_INTERNAL;
});
// Imported after the handlers above, which also cover errors of loading.
const { runCli } = await import('./run-cli.ts');
process.exitCode = await runCli(argv, terminal, entryFile('models/index'));
isFinished = true;
