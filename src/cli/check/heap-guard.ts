// V8 aborts a process whose heap is full, and nothing inside it can intervene. So a check that may fill the heap runs in
// a child process.
import { once } from 'node:events';
import { existsSync, statSync } from 'node:fs';
import { constants } from 'node:os';
import { getHeapStatistics } from 'node:v8';
import { EXIT_INCOMPLETE, type Terminal } from '../../report/terminal.ts';
import { adviceOnHeap } from '../../support/heap.ts';

/** Set in the child process. */
const GUARDED = 'CAPCHECK_HEAP_GUARDED';

/** Generous bounds on the heap that a check needs: for each byte of a history, and for its search. */
const HEAP_PER_BYTE = 100;
const SEARCH_BYTES = 2 ** 30;
const GZIP_RATIO = 100;

/** The name of a pipe that a shell has opened for `<(command)`. */
const DESCRIPTOR = /^\/(?:dev|proc\/self)\/fd\/(\d+)$/;

/** The first line of V8's report, and the errors of a worker thread and of `readHistory`. */
const OUT_OF_MEMORY = /^<--- Last few GCs --->|heap out of memory/;

/** Whether a command line checks histories that may not fit into the heap. */
export function needsHeapGuard([command, ...words]: readonly string[]): boolean {
  if (command !== 'check' || process.env[GUARDED] !== undefined) return false;
  const needed = SEARCH_BYTES + HEAP_PER_BYTE * words.reduce((sum, word) => sum + bytesOf(word), 0);
  return needed > getHeapStatistics().heap_size_limit;
}

/** The size of the history that a word of the command line may name. A pipe or a followed file has no limit. */
function bytesOf(word: string): number {
  if (word === '-' || word === '--follow') return Infinity;
  const stats = existsSync(word) ? statSync(word) : undefined;
  if (stats === undefined) return 0;
  return stats.isFile() ? stats.size * (word.endsWith('.gz') ? GZIP_RATIO : 1) : Infinity;
}

/** Ends a child process of `runHeapGuarded` if its parent is killed. */
export function endWithGuard(): void {
  if (process.env[GUARDED] === undefined) return;
  process.on('disconnect', () => process.kill(process.pid, 'SIGKILL'));
  process.channel?.unref();
}

/** Runs the command again in a child process, and returns its exit code. If its heap fills, the verdict is `unknown`. */
export async function runHeapGuarded(argv: readonly string[], terminal: Terminal): Promise<number> {
  const { spawn } = await import('node:child_process');
  const { createInterface } = await import('node:readline');
  // The child opens a pipe by the same name, so it must get it under the same number.
  const pipes = argv.flatMap((word) => DESCRIPTOR.exec(word)?.[1] ?? []).map(Number);
  const others = Array.from({ length: Math.max(0, ...pipes) + 1 }, (_, fd) => (pipes.includes(fd) ? fd : 'ignore'));
  const child = spawn(process.execPath, [...process.execArgv, process.argv[1]!, ...argv], {
    stdio: ['inherit', 'inherit', 'pipe', ...others.slice(3), 'ipc'],
    // A live check reports after one Ctrl-C, and ends after two. So it must not also get the terminal's own signal.
    detached: true,
    env: { ...process.env, [GUARDED]: '1' },
  });
  await once(child, 'spawn');
  const closed = once(child, 'close') as Promise<[code: number | null, signal: NodeJS.Signals | null]>;
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT'] as const)
    process.on(signal, () => child.kill(signal));
  let isFull = false;
  for await (const line of createInterface(child.stderr!)) {
    isFull ||= OUT_OF_MEMORY.test(line);
    if (!isFull && line !== '') terminal.err(`${line}\n`);
  }
  const [code, signal] = await closed;
  if (!isFull) return code ?? 128 + constants.signals[signal!];
  const reason = adviceOnHeap();
  const document = JSON.stringify({ verdict: 'unknown', reason, results: [] }, null, 2);
  terminal.out(argv.includes('--json') ? `${document}\n` : `unknown: ${reason}\n`);
  return EXIT_INCOMPLETE;
}
