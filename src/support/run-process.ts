import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';

/** The result of a process that has exited. */
export interface EndedProcess {
  /** Null if the process was killed by a signal. */
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

export interface RunProcessOptions {
  readonly environment?: Readonly<Record<string, string | undefined>>;
  /** Content of its standard input. */
  readonly input?: string;
  /** Receives each line of its standard output, which is then not part of the result. */
  readonly onLine?: (line: string) => void;
  /** Receives each line of its standard error, which stays part of the result. */
  readonly onErrorLine?: ((line: string) => void) | undefined;
  /** Sends it SIGTERM. Its result is still awaited. */
  readonly signal?: AbortSignal | undefined;
}

/**
 * Runs a program until it ends.
 *
 * @throws Error when it cannot be started
 */
export function runProcess(
  program: string,
  args: readonly string[],
  { environment, input, onLine, onErrorLine, signal }: RunProcessOptions = {},
): Promise<EndedProcess> {
  return new Promise((resolve, reject) => {
    const child = spawn(program, args, { env: { ...process.env, ...environment } });
    const out: Buffer[] = [];
    const err: Buffer[] = [];
    if (onLine) createInterface(child.stdout).on('line', onLine);
    else child.stdout.on('data', (chunk: Buffer) => out.push(chunk));
    child.stderr.on('data', (chunk: Buffer) => err.push(chunk));
    if (onErrorLine) createInterface(child.stderr).on('line', onErrorLine);
    const stop = (): void => void child.kill();
    if (signal?.aborted === true) stop();
    signal?.addEventListener('abort', stop);
    child.on('error', reject);
    child.on('close', (code) => {
      signal?.removeEventListener('abort', stop);
      resolve({ code, out: Buffer.concat(out).toString(), err: Buffer.concat(err).toString() });
    });
    // A process that exits early closes its input; the reason is on its standard error.
    child.stdin.on('error', () => undefined);
    child.stdin.end(input);
  });
}
