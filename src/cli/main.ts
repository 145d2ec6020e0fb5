#!/usr/bin/env node
import { packageVersion } from '../search/code-version.ts';
import { redactPasswords } from '../search/engine/bullmq/redis.ts';
import { OVERVIEW } from './overview.generated.ts';
import { EXIT_INTERNAL, processTerminal } from './terminal.ts';

const argv = process.argv.slice(2);
const terminal = processTerminal();
// By default, Node exits with 1 after an uncaught error, which would mean a violated guarantee.
process.on('uncaughtException', (error) => {
  terminal.err(`capcheck: ${redactPasswords(error.stack ?? error.message, argv)}\n`);
  process.exit(EXIT_INTERNAL);
});
// The parser of the command line takes longer to load than these take to answer.
if (argv.length === 1 && ['--version', '-V'].includes(argv[0]!)) terminal.out(`${packageVersion()}\n`);
else if (argv.length === 1 && argv[0] === 'list' && !process.env['CAPCHECK_MODULE']) terminal.out(OVERVIEW);
else {
  const { runCli } = await import('./run-cli.ts');
  process.exitCode = await runCli(argv, terminal);
  // Clients of real stores may have left connections open, which would keep this process alive.
  if (argv[0] === 'live') setImmediate(() => process.exit());
}
