import type { Worker } from 'node:worker_threads';
import { onLongSearch } from '../checkers/long-search.ts';

const INTERVAL_MILLIS = 10_000;

/** A worker's own `process.stderr` goes through the main thread, which is busy. */
const PROGRAM = `
  const { text, intervalMillis } = process.getBuiltinModule('node:worker_threads').workerData;
  const began = Date.now();
  setInterval(() => {
    const seconds = Math.round((Date.now() - began) / 1000);
    process.getBuiltinModule('node:fs').writeSync(2, 'after ' + seconds + ' s: ' + text + '\\n');
  }, intervalMillis);`;

interface ProgressLines {
  readonly text: string;
  /** Whether the work may be long even without a long search. If not, the thread starts only with one. */
  readonly isLarge: boolean;
  readonly intervalMillis?: number;
}

/**
 * Runs work that blocks this thread, while another thread writes a line to standard error at intervals. To start that
 * thread takes longer than most small checks do.
 */
export async function withProgressLines<T>(
  { text, isLarge, intervalMillis = INTERVAL_MILLIS }: ProgressLines,
  work: () => Promise<T>,
): Promise<T> {
  let worker: Worker | undefined;
  const start = (): void => {
    const threads = process.getBuiltinModule('node:worker_threads');
    worker = new threads.Worker(PROGRAM, { eval: true, workerData: { text, intervalMillis } });
    // A closed or full standard error ends the lines, not the work.
    worker.on('error', () => undefined);
  };
  if (isLarge) start();
  else onLongSearch(start);
  try {
    return await work();
  } finally {
    onLongSearch(undefined);
    await worker?.terminate();
  }
}
