import { availableParallelism } from 'node:os';
import type { HistoryFile } from '../../checkers/core/guarantee.ts';
import type { ReadOptions } from '../../history/input.ts';
import { readColumns, readHistory, readOperations } from '../../history/read.ts';
import { isRegularFile } from '../../history/source.ts';
import { checkInParts } from './check-in-parts.ts';

/** The file at a path, for `Guarantee.checkFile`. By default there is one thread for each processor. */
export function historyFile(path: string, read: ReadOptions, threads: number = availableParallelism()): HistoryFile {
  return {
    isRegular: isRegularFile(path),
    history: () => readHistory(path, read),
    columns: (independent) => readColumns(path, independent ? { ...read, independent } : read),
    operations: (visit) => readOperations(path, read, visit),
    checkInParts: (columns, options) => checkInParts(columns, options, threads),
  };
}
