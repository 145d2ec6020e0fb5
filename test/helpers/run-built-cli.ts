import { spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';

/** The exit code and output of a command. */
export interface Finished {
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

/** The build of this work tree, unless the environment names another, such as that of an installed package. */
const MAIN = process.env['CAPCHECK_MAIN'] ?? fileURLToPath(new URL('../../dist/cli/main.js', import.meta.url));

/** Runs the built command line in a process of its own. `onOutput` and `onError` see what it writes as it grows. */
export function runBuiltCli(
  args: readonly string[],
  options: {
    readonly cwd: string;
    readonly env?: NodeJS.ProcessEnv;
    /** User and group to run as, for a test that is run by root. */
    readonly uid?: number;
    /** Kills it, for example when a test times out. */
    readonly signal?: AbortSignal;
    readonly onOutput?: (out: string, interrupt: () => void) => void;
    readonly onError?: (err: string, interrupt: () => void) => void;
  },
): Promise<Finished> {
  return new Promise((resolve, reject) => {
    const child = spawn(process.execPath, [MAIN, ...args], {
      cwd: options.cwd,
      env: { ...process.env, NO_COLOR: '1', ...options.env },
      ...(options.signal === undefined ? {} : { signal: options.signal, killSignal: 'SIGKILL' }),
      ...(options.uid === undefined ? {} : { uid: options.uid, gid: options.uid }),
    });
    // A second Ctrl-C would end the command before it has reported.
    const interrupt = (): void => void (child.killed || child.kill('SIGINT'));
    let out = '';
    let err = '';
    child.stdout.on('data', (chunk: Buffer) => {
      out += chunk.toString();
      options.onOutput?.(out, interrupt);
    });
    child.stderr.on('data', (chunk: Buffer) => {
      err += chunk.toString();
      options.onError?.(err, interrupt);
    });
    child.on('error', reject);
    child.on('close', (code) => {
      resolve({ code, out, err });
    });
  });
}

/** Removes lines such as `starting db (3 s)`, which the command prints only when the machine is slow. */
export function withoutProgress(err: string): string {
  return err.replaceAll(/^.* \(\d+ s\)\n/gm, '');
}
