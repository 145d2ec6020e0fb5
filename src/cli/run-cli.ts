import { CommanderError } from 'commander';
import { EXIT_USAGE, type Terminal } from '../report/terminal.ts';
import { buildProgram } from './program.ts';

/**
 * Runs one command line and returns its exit code. Reports errors on standard error.
 *
 * @param bundled the module that exports the bundled systems. Only commands that need systems load it.
 */
export async function runCli(argv: readonly string[], terminal: Terminal, bundled: URL): Promise<number> {
  let code = 0;
  const [own, programArgs] = splitArguments(argv);
  const program = await buildProgram(argv[0], terminal, bundled, (chosen) => void (code = chosen), programArgs);
  try {
    await program.parseAsync(own, { from: 'user' });
    return code;
  } catch (error) {
    if (error instanceof CommanderError && error.exitCode === 0) return 0;
    if (error instanceof CommanderError && error.code === 'commander.help') return EXIT_USAGE;
    const { reportError } = await import('./output/report-error.ts');
    return reportError(error, program, argv, terminal);
  }
}

/** After `--bin`, the arguments that follow `--` are the program's. */
function splitArguments(argv: readonly string[]): readonly [own: readonly string[], program: readonly string[]] {
  const end = argv.indexOf('--');
  const hasProgram = end >= 0 && argv.slice(0, end).some((arg) => /^--bin(?:=|$)/.test(arg));
  return hasProgram ? [argv.slice(0, end), argv.slice(end + 1)] : [argv, []];
}
