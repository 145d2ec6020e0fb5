// Entry point for the child processes of the determinism check. Reads a job from standard input, and writes one line of
// JSON per plan.
import { readFileSync } from 'node:fs';
import { type DeterminismJob, runJob } from '../../search/determinism/run-job.ts';
import { loadCatalogue } from '../../services/load-catalogue.ts';

const job = JSON.parse(readFileSync(0, 'utf8')) as DeterminismJob;
const { systems } = await loadCatalogue(job.modules);
// A run blocks the event loop, so each line must be written before the next run begins.
await runJob(
  systems,
  job,
  (ran) => new Promise((resolve) => process.stdout.write(`${JSON.stringify(ran)}\n`, resolve)),
);
