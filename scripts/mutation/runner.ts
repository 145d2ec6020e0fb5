import { createHash, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { appendFileSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { Worker } from 'node:worker_threads';
import { build } from 'esbuild';
import { applyMutant, type Mutant } from './inject-mutants.ts';
import type { Job, Result } from './runtime.ts';
import { type Site, withSwitches } from './targeted/site.ts';

export const CACHE = 'node_modules/.cache/mutants';
/** Two levels deep, like the chunks of `dist`, so that a program finds the package's files, such as its stack sampler. */
const PROGRAMS = '.bundled/mutants';

/** Runs one job at a time. Results are kept on disk for as long as the code is unchanged. */
export class Runner {
  readonly #program = resolve(PROGRAMS, `${randomUUID()}.mjs`);
  readonly #path: string;
  readonly #results: Map<string, Result>;
  #worker: Worker | undefined;

  constructor(code: string) {
    this.#path = resolve(CACHE, createHash('sha256').update(code).digest('hex').slice(0, 16));
    for (const folder of [CACHE, PROGRAMS]) mkdirSync(folder, { recursive: true });
    writeFileSync(this.#program, code);
    const lines = existsSync(`${this.#path}.jsonl`) ? readFileSync(`${this.#path}.jsonl`, 'utf8').split('\n') : [];
    // A killed process may have left a partial line.
    const complete = lines.filter((line) => line.endsWith('}]'));
    this.#results = new Map(complete.map((line) => JSON.parse(line) as [string, Result]));
  }

  async run(job: Job): Promise<Result> {
    const key = JSON.stringify(job);
    const known = this.#results.get(key);
    if (known !== undefined) return known;
    const result = await this.#execute(job);
    this.#results.set(key, result);
    appendFileSync(`${this.#path}.jsonl`, `\n${JSON.stringify([key, result])}`);
    return result;
  }

  async close(): Promise<void> {
    await this.#worker?.terminate();
    rmSync(this.#program);
  }

  async #execute(job: Job): Promise<Result> {
    const resourceLimits = { maxOldGenerationSizeMb: 1_024, maxYoungGenerationSizeMb: 192 };
    this.#worker ??= new Worker(this.#program, { resourceLimits });
    this.#worker.postMessage(job, []);
    try {
      return (await once(this.#worker, 'message'))[0] as Result;
    } catch (error) {
      // The error has ended the thread.
      this.#worker = undefined;
      return { outcome: 'error', cause: String(error) };
    }
  }
}

/** Returns the new source of a file of the models, given its absolute path. */
type Edit = (source: string, path: string) => string;

export function inject(mutant: Mutant): Edit {
  return (source, path) => (path === resolve(mutant.file) ? applyMutant(source, mutant) : source);
}

/** With switches, one thread can try many mutants. */
export function addSwitches(sites: readonly Site[]): Edit {
  return (source, path) =>
    withSwitches(
      source,
      sites.filter(({ file }) => resolve(file) === path),
    );
}

/** Calls a function with a runner of the edited models, and then ends its thread. */
export async function withRunner<T>(edit: Edit | undefined, use: (runner: Runner) => Promise<T>): Promise<T> {
  const runner = new Runner(await bundle(edit));
  try {
    return await use(runner);
  } finally {
    await runner.close();
  }
}

export function isViolation({ outcome }: Result): boolean {
  return outcome === 'black-box' || outcome === 'white-box';
}

async function bundle(edit: Edit = (source) => source): Promise<string> {
  const { outputFiles } = await build({
    entryPoints: ['scripts/mutation/runtime.ts'],
    write: false,
    bundle: true,
    platform: 'node',
    format: 'esm',
    packages: 'external',
    logLevel: 'error',
    plugins: [
      {
        name: 'edit',
        setup({ onLoad }) {
          onLoad({ filter: /models.*\.ts$/ }, ({ path }) => ({
            contents: edit(readFileSync(path, 'utf8'), path),
            loader: 'ts',
          }));
        },
      },
    ],
  });
  return outputFiles[0]!.text;
}
