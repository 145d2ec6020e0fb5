import { IsolationError } from '../checkers/isolation/level.ts';
import { HistoryError } from '../history/history-error.ts';
import { ResultsFileError } from '../search/campaign/results-lock.ts';
import { CaseError } from '../search/cases/case-file.ts';
import { QueueError } from '../search/executors/bullmq/redis-url.ts';
import { ScenarioError } from '../search/plans/scenario-file.ts';
import { ModuleError, UsageError } from '../support/errors.ts';
import { UnknownNameError } from '../support/unknown-name-error.ts';
import { causeOfFailure, WriteError } from '../support/write-atomically.ts';

/** Whether an error was caused by the user's input rather than by a bug. */
export function isAboutInput(error: unknown): boolean {
  const files = [HistoryError, CaseError, ModuleError, ScenarioError, ResultsFileError, WriteError];
  const kinds = [UsageError, UnknownNameError, IsolationError, QueueError, ...files];
  return kinds.some((kind) => error instanceof kind) || isFileSystemError(error);
}

function isFileSystemError(error: unknown): boolean {
  return error instanceof Error && 'syscall' in error && ('path' in error || causeOfFailure(error) !== undefined);
}
