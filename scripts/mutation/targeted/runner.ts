import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { appendFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { Worker } from 'node:worker_threads';
import { build } from 'esbuild';
import { CACHE } from '../try-mutant.ts';
import type { Job, Result } from './runtime.ts';
import { type Site, withSwitches } from './site.ts';

/** Runs one job at a time. Results are kept on disk for as long as the code is unchanged. */
export class Runner {
  readonly #path: string;
  readonly #results: Map<string, Result>;
  #worker: Worker | undefined;

  constructor(code: string) {
    this.#path = resolve(CACHE, createHash('sha256').update(code).digest('hex').slice(0, 16));
    mkdirSync(CACHE, { recursive: true });
    writeFileSync(`${this.#path}.mjs`, code);
    const lines = existsSync(`${this.#path}.jsonl`) ? readFileSync(`${this.#path}.jsonl`, 'utf8').split('\n') : [];
    // A killed process may have left a partial line.
    const complete = lines.filter((line) => line.endsWith('}]'));
    this.#results = new Map(complete.map((line) => JSON.parse(line) as [string, Result]));
  }

  async run(job: Job): Promise<Result> {
    const key = `${job.system} ${job.seed} ${job.mutant}`;
    const known = this.#results.get(key);
    if (known !== undefined) return known;
    const result = await this.#execute(job);
    this.#results.set(key, result);
    appendFileSync(`${this.#path}.jsonl`, `\n${JSON.stringify([key, result])}`);
    return result;
  }

  async close(): Promise<void> {
    await this.#worker?.terminate();
    this.#worker = undefined;
  }

  async #execute(job: Job): Promise<Result> {
    const resourceLimits = { maxOldGenerationSizeMb: 1_024, maxYoungGenerationSizeMb: 192 };
    this.#worker ??= new Worker(`${this.#path}.mjs`, { resourceLimits });
    this.#worker.postMessage(job, []);
    try {
      return (await once(this.#worker, 'message'))[0] as Result;
    } catch (error) {
      await this.close();
      return { outcome: 'error', cause: String(error) };
    }
  }
}

/** The code of the thread, with a switch at each site. */
export async function bundle(sites: readonly Site[]): Promise<string> {
  const { outputFiles } = await build({
    entryPoints: ['scripts/mutation/targeted/runtime.ts'],
    write: false,
    bundle: true,
    platform: 'node',
    format: 'esm',
    packages: 'external',
    logLevel: 'error',
    plugins: [
      {
        name: 'switches',
        setup({ onLoad }) {
          onLoad({ filter: /models.*\.ts$/ }, ({ path }) => {
            const own = sites.filter(({ file }) => resolve(file) === path);
            return { contents: withSwitches(readFileSync(path, 'utf8'), own), loader: 'ts' };
          });
        },
      },
    ],
  });
  return outputFiles[0]!.text;
}
