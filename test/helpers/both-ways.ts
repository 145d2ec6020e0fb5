// Runs one program under the real Node and in the simulation. The real output is the expectation.
import { execFile } from 'node:child_process';
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { isDeepStrictEqual, promisify } from 'node:util';
import { runHosts } from './service-run.ts';

const END = 'end of results';
const HOUR_MS = 3_600_000;

interface Options {
  readonly seed?: number;
  /** Further files in the program's working directory, by their relative paths. */
  readonly files?: Readonly<Record<string, string>>;
}

/** One result for each input. The simulated list is shorter if the program hangs or exits there. */
export type BothResults = Readonly<Record<'real' | 'simulated', readonly unknown[]>>;

/**
 * Calls a function with one input after the other, in a single process each way, since a process costs far more than a
 * call. Inputs and results are JSON. The result of a call that throws is `{ thrown: code or message }`.
 *
 * @param program a CommonJS module that exports `async (input, index) => result`, and prints nothing to stdout
 */
async function runBothWays(
  program: string,
  inputs: readonly unknown[],
  { seed = 1, files = {} }: Options = {},
): Promise<BothResults> {
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), 'capcheck-both-')));
  const all = { ...files, 'main.cjs': MAIN, 'program.cjs': program, 'inputs.json': JSON.stringify(inputs) };
  const entry = join(cwd, 'main.cjs');
  try {
    for (const [name, text] of Object.entries(all)) {
      mkdirSync(dirname(join(cwd, name)), { recursive: true });
      writeFileSync(join(cwd, name), text);
    }
    // The simulation goes first, because it leaves the real folder as it is.
    const { output } = await runHosts(
      { app: { boot: (machine) => void machine.spawn({ entry, cwd, onExit: () => undefined }) } },
      { seed, untilMs: HOUR_MS, untilLine: END },
    );
    const { stdout } = await promisify(execFile)(process.execPath, [entry], { cwd, env: {}, maxBuffer: Infinity });
    return { real: resultsOf(stdout.split('\n')), simulated: resultsOf(output['app']!) };
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

/** The inputs for which the two results differ, shortest first. */
export async function differencesOf(program: string, inputs: readonly unknown[]): Promise<Record<string, string>[]> {
  const { real, simulated } = await runBothWays(program, inputs);
  const { stringify } = JSON;
  return inputs
    .map((input, i) => ({ input: stringify(input), real: stringify(real[i]), simulated: stringify(simulated[i]) }))
    .filter((_, i) => !isDeepStrictEqual(real[i], simulated[i]))
    .sort((a, b) => a.input.length - b.input.length);
}

/** Runs named bodies of asynchronous functions, which may use `require`, and returns their results by name. */
export async function runSnippetsBothWays(
  snippets: Readonly<Record<string, string>>,
  { prelude = '', ...options }: Options & { readonly prelude?: string } = {},
): Promise<Record<keyof BothResults, Record<string, unknown>>> {
  const names = Object.keys(snippets);
  const functions = Object.values(snippets).map((body) => `async () => {${body}\n}`);
  const program = `${prelude}\nmodule.exports = (_, index) => [${functions.join()}][index]();`;
  const { real, simulated } = await runBothWays(program, names, options);
  const byName = (results: readonly unknown[]): Record<string, unknown> =>
    Object.fromEntries(results.map((result, index) => [names[index]!, result]));
  return { real: byName(real), simulated: byName(simulated) };
}

const MAIN = `
  const run = require('./program.cjs');
  // A real process whose call never settles runs out of work, and must not look successful.
  process.exitCode = 1;
  (async () => {
    for (const [index, input] of require('./inputs.json').entries()) {
      const result = await (async () => run(input, index))().catch((error) => ({ thrown: error.code ?? error.message }));
      console.log('result ' + JSON.stringify(result ?? null));
    }
    process.stdout.write('${END}\\n', () => process.exit(0));
  })();`;

function resultsOf(lines: readonly string[]): unknown[] {
  return lines.filter((line) => line.startsWith('result ')).map((line): unknown => JSON.parse(line.slice(7)));
}
