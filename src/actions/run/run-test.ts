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
import { checkOptions, is, type Schema } from '../../support/options.ts';

/** Options for `runTest`. They mirror the flags of `capcheck run`. */
export interface TestOptions {
  /** The test to run, in kebab case: a named export, or a test's name in an array. Default: the default export. */
  readonly variant?: string;
  /** Runs the nodes as real processes. */
  readonly live?: boolean;
  /** First and last seed, inclusive. Default: 1 to 30; with simulated commands, 1 to 10; for a live run, only 1. */
  readonly seeds?: readonly [first: number, last: number];
  /** A preset or a list of fault kinds. An empty list disables faults. Default: the test's `faults`. */
  readonly faults?: readonly string[];
  /** Path of a scenario file, which replaces `faults`. */
  readonly scenario?: string;
  /** The names of the guarantees to consider. Default: all. */
  readonly guarantee?: readonly string[];
  /** How long each run performs operations and injects faults. Default: the test's own time limit. */
  readonly timeLimitMillis?: number;
  /** The real time after which the search stops, like `--max-time`. Default: no limit. */
  readonly maxTimeMillis?: number;
  /** Whether to shrink a failing run. Default: true, unless the test expects a violation. */
  readonly shrink?: boolean;
  /** The number of threads that simulate. Default: one for each core. */
  readonly workers?: number;
  /** Folder for cases and HTML reports. Default: `reports`, written only for failing or live runs. */
  readonly out?: string;
  /** Aborts the test. Runs that have already finished are still reported. */
  readonly signal?: AbortSignal;
  /** Receives the lines of progress that the command writes to standard error. */
  readonly onProgress?: (line: string) => void;
}

/** The result of `runTest`: the output of `capcheck run --json`, plus the console text and the exit code. */
export interface TestResult extends RunDocument {
  readonly text: string;
  readonly exitCode: number;
}

/** The input of the process that runs a test. */
export interface TestJob extends Omit<TestOptions, 'signal' | 'onProgress'> {
  /** The path of a test file, or the name of a system or a store. */
  readonly name: string;
  /** The file that the process writes its `RunDocument` to. */
  readonly resultFile: string;
}

const OPTIONS: Schema<TestOptions> = {
  variant: is.string,
  live: is.boolean,
  seeds: is.listOf(is.anything),
  faults: is.strings,
  scenario: is.string,
  guarantee: is.strings,
  timeLimitMillis: is.anything,
  maxTimeMillis: is.anything,
  shrink: is.boolean,
  workers: is.positiveInteger,
  out: is.string,
  signal: is.object,
  onProgress: is.function,
};

/**
 * Runs a test until its first violation, like `capcheck run --bail`. The test runs in a child process, so it doesn't
 * block the caller. Violations are returned in the result, not thrown.
 *
 * @param source the path or URL of a test file, or the name of a reference system or bundled store
 * @throws Error with the CLI's message if the file or an option is invalid, or if a run ends without a verdict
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
  checkOptions('runTest()', options, OPTIONS);
  const { signal, onProgress, ...others } = options;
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
      onErrorLine: onProgress,
    });
    if (code === null || code >= EXIT_USAGE || !existsSync(file)) throw new Error(err.trim());
    return { ...(JSON.parse(readFileSync(file, 'utf8')) as RunDocument), text: out, exitCode: code };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

function checkValues({ seeds, timeLimitMillis, maxTimeMillis }: TestOptions): void {
  if (
    seeds &&
    !(seeds.length === 2 && isBetween(seeds[0], 0, Infinity) && isBetween(seeds[1], seeds[0], seeds[0] + MAX_SEEDS - 1))
  )
    throw new RangeError(`runTest(): invalid "seeds" [${seeds.join(', ')}]: expected [first, last], such as [1, 300].`);
  for (const [name, millis] of Object.entries({ timeLimitMillis, maxTimeMillis }))
    if (millis !== undefined && !isBetween(millis, 1, MAX_DURATION_MILLIS))
      throw new RangeError(
        `runTest(): invalid "${name}" ${millis}: expected an integer from 1 to ${MAX_DURATION_MILLIS}.`,
      );
}

function isBetween(value: number, min: number, max: number): boolean {
  return Number.isSafeInteger(value) && value >= min && value <= max;
}

/** Returns a test's name or path in the form that the CLI accepts. */
export function pathOfTest(source: string | URL): string {
  return typeof source === 'string' ? source : `.${sep}${relative('.', fileURLToPath(source))}`;
}
