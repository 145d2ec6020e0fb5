import type { Worker } from 'node:worker_threads';
import { onLongSearch } from '../../checkers/core/long-search.ts';
import { postponeTurboFan, tuneV8 } from '../../support/v8-flags.ts';

const INTERVAL_MILLIS = 10_000;

/** A worker's own `process.stderr` goes through the main thread, which is busy. */
const PROGRAM = `
  const { text, intervalMillis, shared } = process.getBuiltinModule('node:worker_threads').workerData;
  const began = Date.now();
  setInterval(() => {
    const seconds = Math.round((Date.now() - began) / 1000);
    const [isWaiting, entries] = shared;
    const read = entries === 0 ? '' : entries + (entries === 1 ? ' entry' : ' entries') + ' read; ';
    const line = 'after ' + seconds + ' s: ' + read + (isWaiting ? 'waiting for input' : text);
    process.getBuiltinModule('node:fs').writeSync(2, line + '\\n');
  }, intervalMillis);`;

/** The state of work that reads a live input, shared with the thread that prints it. */
export class ProgressStatus {
  readonly shared: Float64Array = new Float64Array(new SharedArrayBuffer(2 * Float64Array.BYTES_PER_ELEMENT));

  /** Sets whether the work is blocked on its input. */
  setWaiting(isWaiting: boolean): void {
    this.shared[0] = Number(isWaiting);
  }

  countEntry(): void {
    this.shared[1]!++;
  }
}

interface ProgressLines {
  readonly text: string;
  /**
   * Whether the work may be slow even without a long search. Otherwise the thread starts only when a long search does.
   */
  readonly isLarge: boolean;
  readonly intervalMillis?: number;
}

/**
 * Runs blocking work while another thread prints progress to standard error. The thread is started, and V8 is tuned,
 * only for long work, since both take longer than most small checks.
 */
export async function withProgressLines<T>(
  { text, isLarge, intervalMillis = INTERVAL_MILLIS }: ProgressLines,
  work: (status: ProgressStatus) => Promise<T>,
): Promise<T> {
  const status = new ProgressStatus();
  let worker: Worker | undefined;
  const resumeTurboFan = isLarge ? undefined : postponeTurboFan();
  const start = (): void => {
    resumeTurboFan?.();
    const threads = process.getBuiltinModule('node:worker_threads');
    worker = new threads.Worker(PROGRAM, { eval: true, workerData: { text, intervalMillis, shared: status.shared } });
    // If standard error is closed or full, stop printing but keep working.
    worker.on('error', () => undefined);
    tuneV8();
  };
  if (isLarge) start();
  else onLongSearch(start);
  try {
    return await work(status);
  } finally {
    onLongSearch(undefined);
    resumeTurboFan?.();
    await worker?.terminate();
  }
}
