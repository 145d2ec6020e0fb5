// Mutates histories at random and passes them to the readers and checkers. None may crash or hang, and checkers of the
// same property must agree, even when all integers exceed 2^53.
// Run: npm run soak -- input [files] [first seed] [threads] [folder of more histories]
import { availableParallelism } from 'node:os';
import { Piscina } from 'piscina';
import type { InputsTried, InputTask } from './input-worker.ts';

const BATCH = 2000;
const MAX_MILLIS = 600_000;

const [files = '1000000', firstSeed = '1', threads = String(availableParallelism()), corpora] = process.argv.slice(2);
const end = Number(firstSeed) + Number(files);
const pool = new Piscina<InputTask, InputsTried>({
  filename: new URL('./input-worker.js', import.meta.url).href,
  minThreads: Number(threads),
  maxThreads: Number(threads),
});

let next = Number(firstSeed);
let done = 0;
let offenders = 0;
// A soak that resumes, or repeats one seed, has already checked the corpus.
if (next === 1) show('the corpus, unchanged', await perform({ corpora }));
const sum: InputsTried['tally'] = {};
await Promise.all(Array.from({ length: Number(threads) }, work));
await pool.close();
show('mutated files', sum);
console.log(`${done} files, ${offenders} failed`);
if (offenders > 0) process.exitCode = 1;

async function work(): Promise<void> {
  while (next < end) {
    const seeds = { from: next, count: Math.min(BATCH, end - next) };
    next += seeds.count;
    const tally = await perform({ seeds, corpora });
    done += seeds.count;
    for (const [what, times] of Object.entries(tally)) sum[what] = (sum[what] ?? 0) + times;
    const rest = [end - next, next, threads, corpora].join(' ').trimEnd();
    console.error(`${done} files, ${offenders} failed; to resume: npm run soak -- input ${rest}`);
  }
}

async function perform(task: InputTask): Promise<InputsTried['tally']> {
  // A stuck thread is terminated and its batch reported; rerun the files individually to find the cause.
  const { tally, problems } = await pool
    .run(task, { signal: AbortSignal.timeout(MAX_MILLIS) })
    .catch((error: unknown) => ({ tally: {}, problems: [`no result for ${JSON.stringify(task)}: ${String(error)}`] }));
  offenders += problems.length;
  for (const problem of problems) console.error(problem);
  return tally;
}

function show(title: string, tally: InputsTried['tally']): void {
  console.log(title);
  for (const what of Object.keys(tally).sort()) console.log(`  ${what}: ${tally[what]}`);
}
