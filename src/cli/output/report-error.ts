import { type Command, CommanderError } from 'commander';
import { isAboutInput } from '../../actions/input-errors.ts';
import { EXIT_INCOMPLETE, EXIT_INTERNAL, EXIT_INTERRUPTED, EXIT_USAGE, type Terminal } from '../../report/terminal.ts';
import { redactPasswords } from '../../search/executors/bullmq/redis-url.ts';
import { UsageError } from '../../support/errors.ts';
import { placeInUserCode } from '../../support/stack-frames.ts';
import { StoppedError } from '../../support/stop.ts';
import { UnknownNameError } from '../../support/unknown-name-error.ts';

/**
 * Prints an error to standard error and returns the exit code. A separate, lazily loaded module, because it imports
 * every error class.
 */
export function reportError(error: unknown, program: Command, argv: readonly string[], terminal: Terminal): number {
  const reported = error instanceof CommanderError ? explain(error, program, argv) : error;
  const message = reported instanceof Error ? reported.message : String(reported);
  terminal.err(`capcheck: ${redactPasswords(message + placeInUserCode(reported), argv)}\n`);
  if (error instanceof StoppedError) return error.isInterrupt ? EXIT_INTERRUPTED : EXIT_INCOMPLETE;
  const isBadInput = isAboutInput(reported) || placeInUserCode(reported) !== '';
  return isBadInput ? EXIT_USAGE : EXIT_INTERNAL;
}

/** Rewords a parser error to match this program's messages. */
function explain(error: CommanderError, program: Command, argv: readonly string[]): Error {
  const [, quoted = ''] = /'([^']*)'/.exec(error.message) ?? [];
  const command = program.commands.find((known) => known.name() === argv[0]);
  const commands = program.commands.map((known) => known.name());
  if (error.code === 'commander.unknownCommand') return new UnknownNameError('command', quoted, commands);
  if (error.code === 'commander.unknownOption') {
    const options = (command ?? program).options.map(({ long, short }) => long ?? short ?? '');
    return new UnknownNameError('option', quoted, [...options, '--help']);
  }
  return new UsageError(`${error.message.replace(/^error: |\.$/g, '')}.`);
}
