import { execFile, spawn, spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { attempt } from '../../support/attempt.ts';
import { optionalCacheFolder } from '../../support/build-cache.ts';
import { entryFile } from '../../support/package-files.ts';
import { SERVICE_PROGRAMS } from './programs.ts';

/**
 * Returns a command prefix that makes the kernel signal a child program when this process exits, for whatever reason.
 * If this process has already exited, the program doesn't start.
 */
export function endWithThisProcess(signal: NodeJS.Signals = 'SIGKILL'): readonly string[] {
  return ['setpriv', '--pdeathsig', signal, 'sh', '-c', '[ "$PPID" = "$0" ] && exec "$@"', String(process.pid)];
}

/**
 * Like `endWithThisProcess`, but works on any Unix. A watchdog shell kills the given processes when its stdin closes,
 * which happens when this process exits. Returns a function that cancels the watchdog.
 * @param pids process ids, negative for process groups
 * @param warning a signal to send one second before the kill
 */
export function killAfterThisProcess(pids: readonly number[], warning?: NodeJS.Signals): () => void {
  const send = (signal: string): string => `kill -s ${signal.replace('SIG', '')} -- "$@"`;
  const steps = ['read -r _ && exit', ...(warning ? [send(warning), send('CONT'), 'sleep 1'] : []), send('KILL')];
  const args = ['-c', steps.join('; '), 'sh', ...pids.map(String)];
  const { stdin } = spawn('/bin/sh', args, { detached: true, stdio: ['pipe', 'ignore', 'ignore'] });
  stdin.on('error', () => undefined);
  return () => void stdin.end('\n');
}

/**
 * Returns the command line that runs a file with the current Node binary. Adds a TypeScript loader if `file` or any of
 * `imported` needs it.
 */
export function nodeArgv(file: string, ...imported: readonly string[]): readonly string[] {
  const hasTypeScript = [file, ...imported].some((path) => /\.[cm]?tsx?$/.test(path));
  if (!hasTypeScript) return [process.execPath, file];
  const loader = new URL(entryFile(SERVICE_PROGRAMS.jitiRegister));
  const cache = optionalCacheFolder('services');
  if (cache !== undefined) loader.searchParams.set('cache', cache);
  return [process.execPath, '--import', loader.href, file];
}

/**
 * Runs a program to its end, and returns its output.
 *
 * @throws Error with its error output, if it fails
 */
export function runProgram([program = '', ...args]: readonly string[], input: string | Buffer = ''): Promise<string> {
  return new Promise((resolve, reject) => {
    const { stdin } = execFile(program, args, (error, stdout, stderr) =>
      error === null ? resolve(stdout) : reject(new Error(stderr.trim() || error.message)),
    );
    stdin?.on('error', () => undefined).end(input);
  });
}

/** Calls `listener` for each line of a stream that is not empty. */
export function onEachLine(input: Readable, listener: (line: string) => void): void {
  createInterface({ input, crlfDelay: Infinity }).on('line', (line) => line !== '' && listener(line));
}

/** Returns the pids of a process and all its descendants. Without /proc or `ps`, descendants can't be found. */
export function treeOf(pid: number): readonly number[] {
  return existsSync(`/proc/self/task/${process.pid}/children`) ? treeFromProc(pid) : treeFromPs(pid);
}

export function treeFromPs(root: number): readonly number[] {
  const { stdout } = spawnSync('ps', ['-A', '-o', 'pid=', '-o', 'ppid='], { encoding: 'utf8' });
  const rows = [...(stdout ?? '').matchAll(/(\d+) +(\d+)/g)];
  const tree = new Set([root]);
  for (const known of tree) for (const [, pid, parent] of rows) if (Number(parent) === known) tree.add(Number(pid));
  return [...tree];
}

function treeFromProc(pid: number): readonly number[] {
  const threads = attempt(() => readdirSync(`/proc/${pid}/task`));
  if (threads === undefined) return [];
  const children = threads.map((id) => attempt(() => readFileSync(`/proc/${pid}/task/${id}/children`, 'utf8')));
  return [pid, ...(children.join(' ').match(/\d+/g) ?? []).flatMap((child) => treeFromProc(Number(child)))];
}

/** The processes whose environment has this text, including those that have lost their parents. Empty without /proc. */
export function processesWith(text: string): readonly number[] {
  const pids = (existsSync('/proc') ? readdirSync('/proc') : []).map(Number).filter(Number.isInteger);
  return pids.filter((pid) => attempt(() => readFileSync(`/proc/${pid}/environ`))?.includes(text) === true);
}

/** Whether a thread of a process is running or waits for the disk. Always false without /proc. */
export function isBusy(pid: number): boolean {
  const stateOf = (id: string): string => attempt(() => readFileSync(`/proc/${pid}/task/${id}/stat`, 'utf8')) ?? '';
  return (attempt(() => readdirSync(`/proc/${pid}/task`)) ?? []).some((id) => /\) [RD] [^)]*$/.test(stateOf(id)));
}
