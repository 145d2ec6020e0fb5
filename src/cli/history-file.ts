import { availableParallelism } from 'node:os';
import { readColumns, readHistory, readOperations } from '../history/read.ts';
import { isRegularFile } from '../history/source.ts';
import { checkInParts } from '../search/check-in-parts.ts';
import type { HistoryFile } from './check-types.ts';

/** The file at a path, for `Check.checkFile`. */
export function historyFile(path: string): HistoryFile {
  return {
    get isRegular() {
      return isRegularFile(path);
    },
    history: (read) => readHistory(path, read),
    columns: (read) => readColumns(path, read),
    operations: (read, visit) => readOperations(path, read, visit),
    checkInParts: (columns, options, threads = availableParallelism()) => checkInParts(columns, options, threads),
  };
}
