import { EXIT_INTERNAL, exitCodeOf, type Terminal } from '../report/terminal.ts';
import { redactPasswords } from '../search/executors/bullmq/redis-url.ts';

/**
 * Sets the exit code of the process to the result of `main`. Any other end is an internal error, and never a verdict.
 *
 * @param argv arguments whose passwords must not be printed
 */
export async function guardExitCode(
  terminal: Pick<Terminal, 'err'>,
  argv: readonly string[],
  main: () => Promise<number>,
): Promise<void> {
  // By default, Node exits with 1 after an uncaught error, which would mean a violated guarantee.
  process.on('uncaughtException', (error) => {
    terminal.err(`capcheck: ${redactPasswords(error.stack ?? error.message, argv)}\n`);
    process.exit(EXIT_INTERNAL);
  });
  // An early exit with a verdict's exit code would be mistaken for that verdict.
  let isFinished = false;
  process.on('exit', (code) => {
    if (isFinished || code > exitCodeOf('unknown')) return;
    terminal.err(
      `capcheck: the code under test or a checker called process.exit(${code}) before the command finished${code === 0 ? ', or is waiting for a promise that never settles' : ''}.\n`,
    );
    process.exitCode = EXIT_INTERNAL;
  });
  process.exitCode = await main();
  isFinished = true;
}
