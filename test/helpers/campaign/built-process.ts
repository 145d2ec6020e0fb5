import { type ChildProcess, spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';

/** A running command of the built program. */
export interface BuiltProcess {
  readonly child: ChildProcess;
  /** Its standard error so far. */
  readonly err: () => string;
  /** Resolves when standard error contains a text. Rejects if the process exits first. */
  readonly says: (text: string) => Promise<void>;
  /** Its exit code; null if it was killed by a signal. */
  readonly ended: Promise<number | null>;
}

/** The built CLI of this working tree. */
export const BUILT_MAIN: string = fileURLToPath(new URL('../../../dist/cli/main.js', import.meta.url));

/** Starts a command of the built program, or of another installation of it. */
export function startBuilt(
  args: readonly string[],
  cwd: string,
  main: string = BUILT_MAIN,
  env: NodeJS.ProcessEnv = {},
): BuiltProcess {
  const child = spawn(process.execPath, [main, ...args], { cwd, env: { ...process.env, NO_COLOR: '1', ...env } });
  let err = '';
  let listen = (): void => undefined;
  child.stderr.on('data', (chunk: Buffer) => {
    err += chunk.toString();
    listen();
  });
  child.stdout.resume();
  const ended = new Promise<number | null>((resolve) => {
    child.on('close', resolve);
  });
  return {
    child,
    err: () => err,
    says: (text) =>
      new Promise((resolve, reject) => {
        listen = () => {
          if (err.includes(text)) resolve();
        };
        listen();
        child.on('close', () => {
          reject(new Error(`it ended without saying "${text}": ${err}`));
        });
      }),
    ended,
  };
}
