// Changes histories at random and hands them to the readers and the checkers: none may crash or go on without end, and those who
// answer the same question must agree, also when all integers are beyond 2^53.
// Run: npm run soak:input -- [files] [first seed] [threads] [folder of more histories]
import { availableParallelism } from 'node:os';
import { Piscina } from 'piscina';
import type { InputsTried, InputTask } from './soak-input-worker.ts';

const BATCH = 200;
const MOST_MILLIS = 600_000;

const [files = '1000000', firstSeed = '1', threads = String(availableParallelism()), corpora] = process.argv.slice(2);
const end = Number(firstSeed) + Number(files);
const pool = new Piscina<InputTask, InputsTried>({
  filename: new URL('./soak-input-worker.ts', import.meta.url).href,
  maxThreads: Number(threads),
  // On Node 20 a thread does not inherit the loader of TypeScript.
  execArgv: [
    '--import',
    `data:text/javascript,import { register } from '${import.meta.resolve('tsx/esm/api')}'; register();`,
  ],
});

const sum: Record<string, number> = {};
let next = Number(firstSeed);
let done = 0;
let offenders = 0;
await Promise.all(Array.from({ length: Number(threads) }, work));
await pool.close();
for (const [what, times] of Object.entries(sum).sort(([a], [b]) => (a < b ? -1 : 1))) console.log(`${what}: ${times}`);
console.log(`${done} files, ${offenders} did harm`);
if (offenders > 0) process.exitCode = 1;

async function work(): Promise<void> {
  while (next < end) {
    const from = next;
    const count = Math.min(BATCH, end - from);
    next += count;
    // A thread that is stuck is ended, and its batch told: run alone, its files tell which one it was.
    const tried = await pool
      .run({ from, count, corpora }, { signal: AbortSignal.timeout(MOST_MILLIS) })
      .catch((error: unknown) => {
        const message = `no answer for ${count} files: ${String(error)}`;
        return { tally: {}, offenders: [{ seed: from, name: 'a batch', message }] };
      });
    done += count;
    offenders += tried.offenders.length;
    for (const [what, times] of Object.entries(tried.tally)) sum[what] = (sum[what] ?? 0) + times;
    for (const { seed, name, message } of tried.offenders) console.error(`seed ${seed}, ${name}: ${message}`);
    console.error(
      `${done} files, ${offenders} did harm; to go on: npm run soak:input -- ${end - next} ${next} ${threads}`,
    );
  }
}
