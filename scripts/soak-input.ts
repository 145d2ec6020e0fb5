// Changes histories at random and hands them to the readers and the checkers: none may crash or go on without end, and those who
// answer the same question must agree, also when all integers are beyond 2^53.
// Run: npm run soak:input -- [files] [first seed] [threads] [folder of more histories]
import { availableParallelism } from 'node:os';
import { Piscina } from 'piscina';
import type { InputsTried, InputTask } from './soak-input-worker.ts';

const BATCH = 2000;
const MOST_MILLIS = 600_000;

const [files = '1000000', firstSeed = '1', threads = String(availableParallelism()), corpora] = process.argv.slice(2);
const end = Number(firstSeed) + Number(files);
const pool = new Piscina<InputTask, InputsTried>({
  // Both files are bundled before they run, which is faster than a loader of TypeScript.
  filename: new URL('./soak-input-worker.mjs', import.meta.url).href,
  minThreads: Number(threads),
  maxThreads: Number(threads),
});

let next = Number(firstSeed);
let done = 0;
let offenders = 0;
// A soak that goes on, or repeats one seed, has judged the corpus before.
if (next === 1) show('the corpus, unchanged', await perform({ corpora }));
const sum: InputsTried['tally'] = {};
await Promise.all(Array.from({ length: Number(threads) }, work));
await pool.close();
show('mutated files', sum);
console.log(`${done} files, ${offenders} did harm`);
if (offenders > 0) process.exitCode = 1;

async function work(): Promise<void> {
  while (next < end) {
    const seeds = { from: next, count: Math.min(BATCH, end - next) };
    next += seeds.count;
    const tally = await perform({ seeds, corpora });
    done += seeds.count;
    for (const [what, times] of Object.entries(tally)) sum[what] = (sum[what] ?? 0) + times;
    const rest = [end - next, next, threads, corpora].join(' ').trimEnd();
    console.error(`${done} files, ${offenders} did harm; to go on: npm run soak:input -- ${rest}`);
  }
}

async function perform(task: InputTask): Promise<InputsTried['tally']> {
  // A thread that is stuck is ended, and its batch told: run alone, its files tell which one it was.
  const { tally, problems } = await pool
    .run(task, { signal: AbortSignal.timeout(MOST_MILLIS) })
    .catch((error: unknown) => ({ tally: {}, problems: [`no answer for ${JSON.stringify(task)}: ${String(error)}`] }));
  offenders += problems.length;
  for (const problem of problems) console.error(problem);
  return tally;
}

function show(title: string, tally: InputsTried['tally']): void {
  console.log(title);
  for (const what of Object.keys(tally).sort()) console.log(`  ${what}: ${tally[what]}`);
}
