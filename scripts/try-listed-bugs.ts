// Injects each bug of listed-bugs.ts in turn, and prints the first seed of `everything` that detects it, and a tally.
// With --black-box or --write, the first 100 seeds are also searched with the black-box guarantees alone.
// Run: npx tsx scripts/try-listed-bugs.ts [--seeds 300] [--black-box] [--write] [part of a system or a bug …]
import { readFileSync, writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { format, resolveConfig } from 'prettier';
import type { PlanRequest } from '../src/system/plan.ts';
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
    'black-box': { type: 'boolean', default: false },
    write: { type: 'boolean', default: false },
  },
});
const seeds = Number(values.seeds);
if (values.write && positionals.length > 0) throw new Error(`--write applies to all bugs; remove ${positionals[0]}`);

const isBlackBoxWanted = values.write || values['black-box'];

async function tryBug(listed: ListedBug): Promise<Trial> {
  const { system } = listed;
  const [variant, mutant] = 'variant' in listed ? [listed.variant, undefined] : [null, mutantOf(listed)];
  let first: Hit | undefined;
  let blackBox: Hit | undefined;
  for (let seed = 0; seed < seeds && first === undefined;) {
    const until = isBlackBoxWanted && seed === 0 ? 'black-box' : 'any';
    const requests = Array.from({ length: Math.min(BATCH, seeds - seed) }, (_, at): PlanRequest => {
      return { system, variant, seed: seed + at + 1, preset: 'everything', pastContract: null, operations: 200 };
    });
    for (const outcome of await tryMutant(mutant, requests, `listed-${system}`, MAX_SECONDS, until)) {
      seed++;
      // An error may mean that the edit no longer fits the surrounding code, so it does not count as a detection.
      if (outcome.broken?.startsWith('error: ') === true)
        console.error(`${titleOf(listed)}: seed ${seed}: ${outcome.broken}`);
      else if (outcome.broken !== null) first ??= { seed, guarantee: outcome.broken };
      if (outcome.blackBox !== undefined && seed <= BATCH) blackBox = { seed, guarantee: outcome.blackBox };
    }
  }
  return { listed, first, blackBox };
}

const trials: Trial[] = [];
console.log(TABLE_HEAD);
for (const listed of LISTED_BUGS) {
  if (positionals.length > 0 && !positionals.some((part) => titleOf(listed).includes(part))) continue;
  const trial = await tryBug(listed);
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
