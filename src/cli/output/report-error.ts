import { type Command, CommanderError } from 'commander';
import { IsolationError } from '../../checkers/isolation/level.ts';
import { HistoryError } from '../../history/history-error.ts';
import { EXIT_INTERNAL, EXIT_USAGE, type Terminal } from '../../report/terminal.ts';
import { ResultsFileError } from '../../search/campaign/results-lock.ts';
import { CaseError } from '../../search/cases/case-file.ts';
import { EngineError, redactPasswords } from '../../search/engine/bullmq/redis.ts';
import { ScenarioError } from '../../search/plans/scenario-file.ts';
import { ModuleError } from '../../support/module-error.ts';
import { placeInUserCode } from '../../support/stack-frames.ts';
import { UnknownNameError } from '../../support/unknown-name-error.ts';
import { UsageError } from '../../support/usage-error.ts';
import { causeOfFailure, WriteError } from '../../support/write-atomically.ts';

/**
 * Prints an error to standard error and returns the exit code. A separate, lazily loaded module, because it imports
 * every error class.
 */
export function reportError(error: unknown, program: Command, argv: readonly string[], terminal: Terminal): number {
  const reported = error instanceof CommanderError ? explain(error, program, argv) : error;
  const message = reported instanceof Error ? reported.message : String(reported);
  terminal.err(`capcheck: ${redactPasswords(message + placeInUserCode(reported), argv)}\n`);
  const isBadInput = isAboutInput(reported) || placeInUserCode(reported) !== '';
  return isBadInput ? EXIT_USAGE : EXIT_INTERNAL;
}

/** Whether an error was caused by the user's input rather than by a bug. */
export function isAboutInput(error: unknown): boolean {
  const files = [HistoryError, CaseError, ModuleError, ScenarioError, ResultsFileError, WriteError];
  const kinds = [UsageError, UnknownNameError, IsolationError, EngineError, ...files];
  return kinds.some((kind) => error instanceof kind) || isFileSystemError(error);
}

function isFileSystemError(error: unknown): boolean {
  return error instanceof Error && 'syscall' in error && ('path' in error || causeOfFailure(error) !== undefined);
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
