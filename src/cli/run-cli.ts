import { CommanderError } from 'commander';
import { buildProgram } from './program.ts';
import { EXIT_USAGE, type Terminal } from './terminal.ts';

/**
 * Runs one command line and returns its exit code. Reports errors on standard error.
 *
 * @param bundled the module that exports the bundled systems. Only commands that need systems load it.
 */
export async function runCli(argv: readonly string[], terminal: Terminal, bundled: URL): Promise<number> {
  let code = 0;
  const program = await buildProgram(argv[0], terminal, bundled, (chosen) => {
    code = chosen;
  });
  try {
    await program.parseAsync(argv, { from: 'user' });
    return code;
  } catch (error) {
    if (error instanceof CommanderError && error.exitCode === 0) return 0;
    if (error instanceof CommanderError && error.code === 'commander.help') return EXIT_USAGE;
    const { reportError } = await import('./report-error.ts');
    return reportError(error, program, argv, terminal);
  }
}
