import { Worker } from 'node:worker_threads';

const INTERVAL_MILLIS = 10_000;

/** A worker's own `process.stderr` goes through the main thread, which is busy. */
const PROGRAM = `
  const { text, intervalMillis } = process.getBuiltinModule('node:worker_threads').workerData;
  const began = Date.now();
  setInterval(() => {
    const seconds = Math.round((Date.now() - began) / 1000);
    process.getBuiltinModule('node:fs').writeSync(2, 'after ' + seconds + ' s: ' + text + '\\n');
  }, intervalMillis);`;

/** Runs work that blocks this thread, while another thread writes a line to standard error at intervals. */
export async function withProgressLines<T>(
  text: string,
  work: () => Promise<T>,
  intervalMillis: number = INTERVAL_MILLIS,
): Promise<T> {
  const worker = new Worker(PROGRAM, { eval: true, workerData: { text, intervalMillis } });
  // A closed or full standard error ends the lines, not the work.
  worker.on('error', () => undefined);
  try {
    return await work();
  } finally {
    await worker.terminate();
  }
}
