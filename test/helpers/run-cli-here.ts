import { runCli } from '../../src/cli/run-cli.ts';
import type { Terminal } from '../../src/report/terminal.ts';

/** Runs a command line in this process: its exit code, and what it wrote. */
export function runCliHere(...argv: readonly string[]): Promise<CliResult> {
  return startCliHere(...argv).ended;
}

interface CliResult {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

interface RunningCli {
  readonly ended: Promise<CliResult>;
  /** Resolves when the command next writes to standard error. */
  readonly nextNote: () => Promise<string>;
  /** Has the effect of Ctrl-C. */
  readonly interrupt: () => void;
}

/** Starts a command line in this process. */
export function startCliHere(...argv: readonly string[]): RunningCli {
  let out = '';
  let err = '';
  let onNote = (_: string): void => undefined;
  const controller = new AbortController();
  const terminal: Terminal = {
    out: (text) => (out += text),
    err(text) {
      err += text;
      onNote(text);
    },
    annotate: (text) => (out += text),
    isInteractive: false,
    signal: controller.signal,
  };
  const running = runCli(argv, terminal, new URL('../../src/models/index.ts', import.meta.url));
  return {
    ended: running.then((code) => ({ code, out, err })),
    nextNote: () => new Promise((resolve) => (onNote = resolve)),
    interrupt: () => controller.abort(),
  };
}

/**
 * Like `runCliHere`, in a working directory. For the e2e tier only, since a thread can't change its directory. A command
 * that simulates needs `--workers 1`, since worker threads can't load the sources.
 */
export async function runCliIn(cwd: string, argv: readonly string[]): ReturnType<typeof runCliHere> {
  const before = process.cwd();
  process.chdir(cwd);
  try {
    return await runCliHere(...argv);
  } finally {
    process.chdir(before);
  }
}
