import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { build } from 'esbuild';
import type { PlanRequest } from '../../src/definition/plan.ts';
import { applyMutant, type Mutant } from './inject-mutants.ts';
import type { Outcome } from './run-mutant.ts';

/** CPU and heap limits beyond which a few dozen runs of 50 ms each count as non-terminating. */
export const MAX_SECONDS = 20;
const MAX_MEGABYTES = 1_024;

/** Programs are written here so that they can resolve the project's packages. */
export const CACHE = 'node_modules/.cache/mutants';

/**
 * Runs requests against mutated or unmutated code until one fails. Uses a separate process, since a mutant may never
 * terminate.
 *
 * @param name the program's name, which must be unique among concurrent calls
 * @param until `black-box` continues after runs that violate only white-box guarantees, and `end` after all
 */
export async function tryMutant(
  mutant: Mutant | undefined,
  requests: readonly PlanRequest[],
  name: string,
  maxSeconds: number = MAX_SECONDS,
  until: 'any' | 'black-box' | 'end' = 'any',
): Promise<readonly Outcome[]> {
  const program = `${CACHE}/${name}.mjs`;
  await bundleWith(mutant, program);
  const limited = `ulimit -t ${maxSeconds}; exec "$0" --max-old-space-size=${MAX_MEGABYTES} "$@"`;
  const args = ['-c', limited, process.execPath, program, JSON.stringify(requests), until];
  const child = spawn('sh', args, { stdio: ['ignore', 'pipe', 'ignore'] });
  let output = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => (output += text));
  const [code, signal] = await new Promise<readonly [number | null, string | null]>((end, fail) => {
    child.on('error', fail).on('close', (...how) => end(how));
  });
  const lines = output.split('\n').slice(0, -1);
  const outcomes = lines.map((line) => JSON.parse(line) as Outcome);
  if (code === 0) return outcomes;
  return [...outcomes, { digest: '', broken: signal === null ? 'error: the program exited' : 'error: timed out' }];
}

async function bundleWith(mutant: Mutant | undefined, program: string): Promise<void> {
  await build({
    entryPoints: ['scripts/mutation/run-mutant.ts'],
    outfile: program,
    bundle: true,
    platform: 'node',
    format: 'esm',
    packages: 'external',
    logLevel: 'error',
    plugins: [
      {
        name: 'mutant',
        setup({ onLoad }) {
          if (mutant === undefined) return;
          // Each file that passes the filter costs a round trip to esbuild's process.
          onLoad({ filter: new RegExp(`${basename(mutant.file)}$`) }, (loaded) => {
            if (loaded.path !== resolve(mutant.file)) return undefined;
            return { contents: applyMutant(readFileSync(loaded.path, 'utf8'), mutant), loader: 'ts' };
          });
        },
      },
    ],
  });
}
