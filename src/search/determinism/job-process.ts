// Entry point of a process of the determinism proof: reads a job from standard input, and writes a line of JSON for
// each plan.
import { readFileSync } from 'node:fs';
import { type Job, runJob } from './run-job.ts';
import { loadOwnSystems } from '../own-code.ts';

await loadOwnSystems();

const job = JSON.parse(readFileSync(0, 'utf8')) as Job;
runJob(job, (ran) => process.stdout.write(`${JSON.stringify(ran)}\n`));
