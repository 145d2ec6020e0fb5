import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { build } from 'esbuild';
import type { PlanRequest } from '../src/search/plan.ts';
import type { Outcome } from './judge-mutant.ts';
import { applyMutant, type Mutant } from './plant-mutants.ts';

/** CPU time and heap after which some dozens of runs, which take 50 ms each, count as endless. */
export const MOST_SECONDS = 20;
const MOST_MEGABYTES = 1_024;

/** Programs are written here, where they find the packages that they need. */
export const CACHE = 'node_modules/.cache/mutants';

/**
 * Runs requests with a mistake in the code, or without any, until a run shows something wrong. That happens in a process of
 * its own, since a mutant may never end.
 *
 * @param name of the program: two at a time need two
 */
export async function tryMutant(
  mutant: Mutant | undefined,
  requests: readonly PlanRequest[],
  name: string,
  mostSeconds: number = MOST_SECONDS,
): Promise<readonly Outcome[]> {
  const program = `${CACHE}/${name}.mjs`;
  await bundleWith(mutant, program);
  const limited = `ulimit -t ${mostSeconds}; exec "$0" --max-old-space-size=${MOST_MEGABYTES} "$@"`;
  const args = ['-c', limited, process.execPath, program, JSON.stringify(requests)];
  const child = spawn('sh', args, { stdio: ['ignore', 'pipe', 'ignore'] });
  let output = '';
  child.stdout.setEncoding('utf8').on('data', (text: string) => (output += text));
  const [code, signal] = await new Promise<readonly [number | null, string | null]>((end, fail) => {
    child.on('error', fail).on('close', (...how) => end(how));
  });
  const lines = output.split('\n').slice(0, -1);
  const outcomes = lines.map((line) => JSON.parse(line) as Outcome);
  if (code === 0) return outcomes;
  return [...outcomes, { digest: '', broken: signal === null ? 'error: the program ended' : 'error: no end' }];
}

async function bundleWith(mutant: Mutant | undefined, program: string): Promise<void> {
  await build({
    entryPoints: ['scripts/judge-mutant.ts'],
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
