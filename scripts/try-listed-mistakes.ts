// Plants each mistake of listed-mistakes.ts alone, and prints the first seeds of `everything` that detect it.
// Run: npm run mutants:listed -- [--seeds 300] [--hits 3] [part of a system or a mistake …]
import { parseArgs } from 'node:util';
import type { PlanRequest } from '../src/search/plan.ts';
import { LISTED_MISTAKES, mutantOf } from './listed-mistakes.ts';
import { tryMutant } from './try-mutant.ts';

/** So many runs stay well below the time after which a mutant counts as endless. */
const BATCH = 75;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { seeds: { type: 'string', default: '300' }, hits: { type: 'string', default: '3' } },
});
const seeds = Number(values.seeds);

for (const listed of LISTED_MISTAKES) {
  const { system, mistake } = listed;
  const title = `${system}: ${mistake}`;
  if (positionals.length > 0 && !positionals.some((part) => title.includes(part))) continue;
  const hits: string[] = [];
  for (let done = 0; done < seeds && hits.length < Number(values.hits);) {
    const requests = Array.from({ length: Math.min(BATCH, seeds - done) }, (_, at): PlanRequest => {
      return { system, variant: null, seed: done + at + 1, preset: 'everything', pastContract: null, operations: 200 };
    });
    const outcomes = await tryMutant(mutantOf(listed), requests, 'listed');
    done += outcomes.length;
    const broken = outcomes.at(-1)?.broken ?? null;
    if (broken !== null) hits.push(`${done} (${broken})`);
  }
  console.log(`${title}: ${hits.join(', ') || `not detected in ${seeds} seeds`}`);
}
