// Entry point of a process of the determinism proof: reads a job from standard input, and writes a line of JSON for
// each plan.
import { readFileSync } from 'node:fs';
import { loadCatalog } from '../../runners/catalog.ts';
import { type Job, runJob } from './run-job.ts';

const job = JSON.parse(readFileSync(0, 'utf8')) as Job;
const { systems } = await loadCatalog(job.modules);
// A run blocks the event loop, so each line must be written before the next run begins.
await runJob(
  systems,
  job,
  (ran) => new Promise((resolve) => process.stdout.write(`${JSON.stringify(ran)}\n`, resolve)),
);
