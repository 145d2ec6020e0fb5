import { execFile } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { findPackage } from './machine.ts';

/**
 * Prefix of the command line for a program that the kernel must signal when this process ends for any reason. If this
 * process has ended already, the program doesn't start.
 */
export function endWithThisProcess(signal: NodeJS.Signals = 'SIGKILL'): readonly string[] {
  return ['setpriv', '--pdeathsig', signal, 'sh', '-c', '[ "$PPID" = "$0" ] && exec "$@"', String(process.pid)];
}

/** The command line that runs a JavaScript or TypeScript file with this Node, and lets it import these others. */
export function nodeArgv(file: string, ...imported: readonly string[]): readonly string[] {
  const hasTypeScript = [file, ...imported].some((path) => /\.[cm]?tsx?$/.test(path));
  return [process.execPath, ...(hasTypeScript ? ['--import', findPackage('jiti/register')!] : []), file];
}

/**
 * Runs a program to its end, and returns its output.
 *
 * @throws Error with its error output, if it fails
 */
export function execute([program = '', ...args]: readonly string[], input = ''): Promise<string> {
  return new Promise((resolve, reject) => {
    const { stdin } = execFile(program, args, (error, stdout, stderr) =>
      error === null ? resolve(stdout) : reject(new Error(stderr.trim() || error.message)),
    );
    stdin?.on('error', () => undefined).end(input);
  });
}

/** Calls `listener` for each line of a stream that is not empty. */
export function forEachLine(input: Readable, listener: (line: string) => void): void {
  createInterface({ input, crlfDelay: Infinity }).on('line', (line) => line !== '' && listener(line));
}

/** The ids of a process and all its descendants. */
export function treeOf(pid: number): readonly number[] {
  const threads = unlessExited(() => readdirSync(`/proc/${pid}/task`));
  if (threads === undefined) return [];
  const children = threads.map((id) => unlessExited(() => readFileSync(`/proc/${pid}/task/${id}/children`, 'utf8')));
  return [pid, ...(children.join(' ').match(/\d+/g) ?? []).flatMap((child) => treeOf(Number(child)))];
}

/** The result of an access to another process; undefined if that has exited. */
export function unlessExited<T>(access: () => T): T | undefined {
  try {
    return access();
  } catch {
    return undefined;
  }
}
