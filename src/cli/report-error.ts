import { type Command, CommanderError } from 'commander';
import { IsolationError } from '../checkers/isolation/level.ts';
import { HistoryError } from '../history/history-error.ts';
import { ResultsFileError } from '../search/campaign/results-lock.ts';
import { CaseError } from '../search/case-file.ts';
import { EngineError, redactPasswords } from '../search/engine/bullmq/redis.ts';
import { ModuleError, placeInOwnCode } from '../search/own-code.ts';
import { ScenarioError } from '../search/scenario-file.ts';
import { StoreError } from '../live/store.ts';
import { troubleOf, WriteError } from '../write-whole.ts';
import { UnknownNameError } from '../unknown-name-error.ts';
import { UsageError } from './arguments.ts';
import { EXIT_INTERNAL, EXIT_USAGE, type Terminal } from './terminal.ts';

/**
 * Reports an error on standard error, and returns the exit code. In a module of its own, which imports all error
 * classes and is loaded only after an error.
 */
export function reportError(error: unknown, program: Command, argv: readonly string[], terminal: Terminal): number {
  const told = error instanceof CommanderError ? explain(error, program, argv) : error;
  const message = told instanceof Error ? told.message : String(told);
  terminal.err(`capcheck: ${redactPasswords(message + placeInOwnCode(told), argv)}\n`);
  const isBadInput = isAboutInput(told) || placeInOwnCode(told) !== '';
  return isBadInput ? EXIT_USAGE : EXIT_INTERNAL;
}

/** Whether an error is the fault of what was given, not of this program. */
export function isAboutInput(error: unknown): boolean {
  const files = [HistoryError, CaseError, ModuleError, ScenarioError, ResultsFileError, WriteError];
  const kinds = [UsageError, UnknownNameError, StoreError, IsolationError, EngineError, ...files];
  return kinds.some((kind) => error instanceof kind) || isFileSystemError(error);
}

function isFileSystemError(error: unknown): boolean {
  return error instanceof Error && 'syscall' in error && ('path' in error || troubleOf(error) !== undefined);
}

/** Replaces an error of the parser by one with this program's wording. */
function explain(error: CommanderError, program: Command, argv: readonly string[]): Error {
  const [, quoted = ''] = /'([^']*)'/.exec(error.message) ?? [];
  const command = program.commands.find((known) => known.name() === argv[0]);
  const commands = program.commands.map((known) => known.name());
  if (error.code === 'commander.unknownCommand') return new UnknownNameError('command', quoted, commands);
  if (error.code === 'commander.unknownOption') {
    const options = (command ?? program).options.map(({ long, short }) => long ?? short ?? '');
    const where = command === undefined ? 'capcheck' : `capcheck ${command.name()}`;
    return new UnknownNameError(`option of ${where}`, quoted, [...options, '--help']);
  }
  return new UsageError(`${error.message.replace(/^error: |\.$/g, '')}.`);
}
