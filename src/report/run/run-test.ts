import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { EXIT_USAGE } from '../../cli/output/terminal.ts';
import { entryFile, PROGRAMS } from '../../support/package-files.ts';
import { nodeArgv } from '../../support/processes.ts';
import { runProcess } from '../../support/run-process.ts';
import { checkOptions } from '../../support/unknown-name-error.ts';
import type { RunDocument } from '../reporters/json.ts';

/** Options of `runTest`. They are the flags of `capcheck run`. */
export interface TestOptions {
  /** A named export of the test file, in kebab case. Default: its default export. */
  readonly variant?: string;
  /** Runs the nodes as real processes. */
  readonly live?: boolean;
  /** First and last seed, inclusive. Default: 1 to 30; with simulated commands, 1 to 10; for a live run, only 1. */
  readonly seeds?: readonly [first: number, last: number];
  /** A preset, or kinds of faults. An empty list disables faults. Default: the test's. */
  readonly faults?: readonly string[];
  /** Path of a scenario file, which replaces `faults`. */
  readonly scenario?: string;
  /** Duration of the operations and faults in each run. Default: the test's. */
  readonly timeLimitMillis?: number;
  /** Directory for cases and pages. Default: `reports`, written only if a run fails or is live. */
  readonly out?: string;
  /** Stops the runs. Those that have finished are still reported. */
  readonly signal?: AbortSignal;
}

/** The result of `runTest`: the document of `capcheck run --json`, the text for the console, and the exit code. */
export interface TestResult extends RunDocument {
  readonly text: string;
  readonly exitCode: number;
}

const OPTIONS = {
  variant: undefined,
  live: undefined,
  seeds: undefined,
  faults: undefined,
  scenario: undefined,
  timeLimitMillis: undefined,
  out: undefined,
  signal: undefined,
};

/**
 * Runs a test until its first violation, as `capcheck run --bail` does. It uses a child process, so that runs don't block
 * the caller. A violation is part of the result, and not an error.
 *
 * @param source the path or URL of a test file; or the name of a reference system or of a bundled store
 * @throws Error with the command's message, for an invalid file or option and for a run that has no verdict
 */
export async function runTest(source: string | URL, options: TestOptions = {}): Promise<TestResult> {
  checkOptions('runTest', options, OPTIONS);
  const { live = false, seeds, faults, timeLimitMillis, signal, ...named } = options;
  for (const [name, list] of Object.entries({ seeds, faults }))
    if (list !== undefined && !Array.isArray(list)) throw new TypeError(`runTest(): "${name}" must be a list.`);
  const values = {
    ...named,
    seeds: seeds?.join('..'),
    faults: faults && (faults.join() || 'none'),
    'time-limit': timeLimitMillis === undefined ? undefined : `${timeLimitMillis}ms`,
  };
  const flags = Object.entries(values).flatMap(([name, value]) => (value === undefined ? [] : [`--${name}=${value}`]));
  const folder = mkdtempSync(join(tmpdir(), 'capcheck-result-'));
  const file = join(folder, 'result.json');
  const [node = '', ...args] = nodeArgv(fileURLToPath(entryFile(PROGRAMS.command)));
  const reporters = ['--reporter=console', `--reporter=json=${file}`];
  try {
    const command = [...args, live ? 'live' : 'run', pathOfTest(source), '--bail=1', ...flags, ...reporters];
    const { code, out, err } = await runProcess(node, command, { environment: { NO_COLOR: '1' }, signal });
    if (code === null || code >= EXIT_USAGE || !existsSync(file)) throw new Error(err.trim());
    return { ...(JSON.parse(readFileSync(file, 'utf8')) as RunDocument), text: out, exitCode: code };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** The argument of the command for a test. */
export function pathOfTest(source: string | URL): string {
  return typeof source === 'string' ? source : `.${sep}${relative('.', fileURLToPath(source))}`;
}
