// Injects each bug of listed-bugs.ts in turn, and prints the first seeds of `everything` that detect it, and a tally.
// Run: npx tsx scripts/try-listed-bugs.ts [--seeds 300] [--hits 1] [--write] [part of a system or a bug …]
import { readFileSync, writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { format, resolveConfig } from 'prettier';
import type { PlanRequest } from '../src/search/plan.ts';
import { LISTED_BUGS, type ListedBug, mutantOf, titleOf } from './listed-bugs.ts';
import { type Hit, rowOf, TABLE_HEAD, tallyOf, type Trial } from './listed-bugs/table.ts';
import { tryMutant } from './try-mutant.ts';

const BATCH = 100;

/** CPU time for a batch. A single run takes many seconds if a stuck message is repeated for hours. */
const MAX_SECONDS = 300;

const PAGE = 'docs/internals/mutants.md';
const MEASURED = /(?<=<!-- measured -->).*(?=<!-- end of measured -->)/s;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    seeds: { type: 'string', default: '300' },
    hits: { type: 'string', default: '1' },
    write: { type: 'boolean', default: false },
  },
});
const seeds = Number(values.seeds);
if (values.write && positionals.length > 0) throw new Error(`--write applies to all bugs; remove ${positionals[0]}`);

async function hitsOf(listed: ListedBug): Promise<readonly Hit[]> {
  const { system } = listed;
  const [variant, mutant] = 'variant' in listed ? [listed.variant, undefined] : [null, mutantOf(listed)];
  const hits: Hit[] = [];
  for (let done = 0; done < seeds && hits.length < Number(values.hits);) {
    const requests = Array.from({ length: Math.min(BATCH, seeds - done) }, (_, at): PlanRequest => {
      return { system, variant, seed: done + at + 1, preset: 'everything', pastContract: null, operations: 200 };
    });
    const outcomes = await tryMutant(mutant, requests, `listed-${system}`, MAX_SECONDS);
    done += outcomes.length;
    const broken = outcomes.at(-1)?.broken ?? null;
    // An error may mean that the edit no longer fits the surrounding code, so it does not count as a detection.
    if (broken?.startsWith('error: ') === true) console.error(`${titleOf(listed)}: seed ${done}: ${broken}`);
    else if (broken !== null) hits.push({ seed: done, guarantee: broken });
  }
  return hits;
}

const trials: Trial[] = [];
console.log(TABLE_HEAD);
for (const listed of LISTED_BUGS) {
  if (positionals.length > 0 && !positionals.some((part) => titleOf(listed).includes(part))) continue;
  const trial = { listed, hits: await hitsOf(listed) };
  trials.push(trial);
  console.log(rowOf(trial));
}
const { text, isMet } = tallyOf(trials, seeds);
console.log(`\n${text}`);
if (values.write) {
  const measured = ['', '', TABLE_HEAD, ...trials.map(rowOf), '', text, '', ''].join('\n');
  const page = readFileSync(PAGE, 'utf8').replace(MEASURED, () => measured);
  writeFileSync(PAGE, await format(page, { ...(await resolveConfig(PAGE)), filepath: PAGE }));
}
if (!isMet) process.exitCode = 1;
