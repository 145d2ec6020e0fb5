// Removes each safeguard of listed-bugs/safeguards.ts in turn, and prints whether `capcheck run SYSTEM` would notice.
// A removal is tried only on the runs in which the correct system hits the safeguard's mark, until the first detection.
// Run: npx tsx scripts/mutation/try-safeguards.ts [part of a system or a bug …]
import { defaultRuns } from '../../test/helpers/default-runs.ts';
import { mutantOf, titleOf } from './listed-bugs.ts';
import { type Safeguard, SAFEGUARDS } from './listed-bugs/safeguards.ts';
import { inject, isViolation, withRunner } from './runner.ts';
import type { Job, Result } from './runtime.ts';

function runCorrect(system: string): Promise<ReadonlyMap<Job, Result>> {
  return withRunner(undefined, async (runner) => {
    const results = new Map<Job, Result>();
    for (const job of defaultRuns(system)) {
      const result = await runner.run(job);
      if (result.outcome !== 'survived') throw new Error(`${JSON.stringify(job)} fails without a bug: ${result.cause}`);
      results.set(job, result);
    }
    return results;
  });
}

function findDetection(safeguard: Safeguard, jobs: readonly Job[]): Promise<string | undefined> {
  return withRunner(inject(mutantOf(safeguard)), async (runner) => {
    for (const job of jobs) {
      const result = await runner.run(job);
      const description = `\`${result.cause}\` (${job.preset}, seed ${job.seed})`;
      if (isViolation(result)) return description;
      if (result.outcome !== 'survived') console.error(`${titleOf(safeguard)}: ${description}`);
    }
    return undefined;
  });
}

const parts = process.argv.slice(2);
const selected = SAFEGUARDS.filter((one) => parts.length === 0 || parts.some((part) => titleOf(one).includes(part)));
console.log('| removal | set | runs with the mark | first detected by |\n| --- | --- | --: | --- |');
for (const [system, safeguards] of Map.groupBy(selected, (safeguard) => safeguard.system)) {
  const correct = await runCorrect(system);
  for (const safeguard of safeguards) {
    const jobs = [...correct].filter(([, { coverage }]) => (coverage?.[safeguard.mark] ?? 0) > 0).map(([job]) => job);
    const detection = (await findDetection(safeguard, jobs)) ?? 'missed';
    console.log(`| ${[titleOf(safeguard), safeguard.set ?? '', jobs.length, detection].join(' | ')} |`);
  }
}
