import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { RunDocument } from '../../report/reporters/json.ts';
import { EXIT_USAGE } from '../../report/terminal.ts';
import { MAX_SEEDS } from '../../search/plans/setting.ts';
import { entryFile, PROGRAMS } from '../../support/package-files.ts';
import { runProcess } from '../../support/run-process.ts';
import { MAX_DURATION_MILLIS } from '../../support/units.ts';
import { checkOptions } from '../../support/unknown-name-error.ts';

/** Options of `runTest`. They are the flags of `capcheck run`. */
export interface TestOptions {
  /** A named export of the test file, or the name of a test in an array, in kebab case. Default: its default export. */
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
  /** Whether a failure is shrunk. Default: true, unless the test expects a violation. */
  readonly shrink?: boolean;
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

/** The input of the process that runs a test. */
export interface TestJob extends Omit<TestOptions, 'signal'> {
  /** The path of a test file, or the name of a system or a store. */
  readonly name: string;
  /** The file to which it writes the `RunDocument`. */
  readonly resultFile: string;
}

const OPTIONS = {
  variant: undefined,
  live: undefined,
  seeds: undefined,
  faults: undefined,
  scenario: undefined,
  timeLimitMillis: undefined,
  shrink: undefined,
  out: undefined,
  signal: undefined,
};

/**
 * Runs a test until its first violation, as `capcheck run --bail` does. It uses a child process, so that runs don't block
 * the caller. A violation is part of the result, and not an error.
 *
 * @param source the path or URL of a test file; or the name of a reference system or of a bundled store
 * @throws Error with the command's message, for an invalid file or option and for a run that has no verdict
 *
 * @example
 * ```ts
 * import { runTest } from 'capcheck';
 *
 * const { verdict, text } = await runTest('./shop.ts', { seeds: [1, 20], faults: ['partition', 'crash'] });
 * if (verdict !== 'holds') console.error(text);
 * ```
 */
export async function runTest(source: string | URL, options: TestOptions = {}): Promise<TestResult> {
  checkOptions('runTest', options, OPTIONS);
  const { signal, ...others } = options;
  checkValues(others);
  const folder = mkdtempSync(join(tmpdir(), 'capcheck-result-'));
  const file = join(folder, 'result.json');
  const input = JSON.stringify({ ...others, name: pathOfTest(source), resultFile: file } satisfies TestJob);
  const args = [fileURLToPath(entryFile(PROGRAMS.testProcess))];
  try {
    const { code, out, err } = await runProcess(process.execPath, args, {
      environment: { NO_COLOR: '1' },
      input,
      signal,
    });
    if (code === null || code >= EXIT_USAGE || !existsSync(file)) throw new Error(err.trim());
    return { ...(JSON.parse(readFileSync(file, 'utf8')) as RunDocument), text: out, exitCode: code };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function checkValues({ seeds, faults, timeLimitMillis: millis }: TestOptions): void {
  for (const [name, list] of Object.entries({ seeds, faults }))
    if (list !== undefined && !Array.isArray(list)) throw new TypeError(`runTest(): "${name}" must be a list.`);
  if (
    seeds &&
    !(seeds.length === 2 && isBetween(seeds[0], 0, Infinity) && isBetween(seeds[1], seeds[0], seeds[0] + MAX_SEEDS - 1))
  )
    throw new RangeError(`runTest(): invalid "seeds" [${seeds.join(', ')}]: expected [first, last], such as [1, 300].`);
  if (millis !== undefined && !isBetween(millis, 1, MAX_DURATION_MILLIS))
    throw new RangeError(
      `runTest(): invalid "timeLimitMillis" ${millis}: expected an integer from 1 to ${MAX_DURATION_MILLIS}.`,
    );
}

function isBetween(value: number, min: number, max: number): boolean {
  return Number.isSafeInteger(value) && value >= min && value <= max;
}

/** The name or the path of a test, as a command would take it. */
export function pathOfTest(source: string | URL): string {
  return typeof source === 'string' ? source : `.${sep}${relative('.', fileURLToPath(source))}`;
}
