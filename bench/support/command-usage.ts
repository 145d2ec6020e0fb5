import { spawnSync } from 'node:child_process';

/** The resources that a command used, in all its threads. */
export interface CommandUsage {
  /** Undefined if the command was stopped at the CPU limit, or crashed. */
  readonly used: { readonly seconds: number; readonly mebibytes: number } | undefined;
  readonly isStopped: boolean;
  readonly output: string;
}

/** Preloaded into a command to write its CPU seconds and peak memory to file descriptor 3. */
const REPORT_USAGE = `data:text/javascript,${encodeURIComponent(`
  const { isMainThread } = process.getBuiltinModule('node:worker_threads');
  if (isMainThread) process.on('exit', () => {
    const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage();
    const used = { seconds: (userCPUTime + systemCPUTime) / 1e6, mebibytes: maxRSS / 1024 };
    process.getBuiltinModule('node:fs').writeSync(3, JSON.stringify(used));
  });`)}`;

/**
 * Runs a Node.js script, and stops it after `limit` CPU seconds. Requires a POSIX shell. Child processes are not
 * counted: use `runCapcheck` for a command that starts some.
 *
 * @param input a shell command whose output is piped to the script; its resources are not counted
 */
export function measureScript(args: readonly string[], limit: number, input = 'true'): CommandUsage {
  const script = `${input} | (ulimit -c 0; ulimit -t ${limit}; exec "$@")`;
  const { status, output } = spawnSync(
    'sh',
    ['-c', script, 'sh', process.execPath, '--import', REPORT_USAGE, ...args],
    {
      stdio: ['ignore', 'pipe', 'ignore', 'pipe'],
      // Otherwise a large file is checked in a child process.
      env: { ...process.env, CAPCHECK_HEAP_GUARDED: '1' },
      encoding: 'utf8',
      maxBuffer: Infinity,
    },
  );
  const report = output[3] ?? '';
  return {
    used: report === '' ? undefined : (JSON.parse(report) as CommandUsage['used']),
    // The shell adds 128 to the signal: SIGKILL on Linux, SIGXCPU on macOS.
    isStopped: status === 137 || status === 152,
    output: output[1] ?? '',
  };
}
