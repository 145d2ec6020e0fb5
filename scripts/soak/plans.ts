// Runs the reference systems under arbitrary plans, one for each seed, and writes a case for each failure.
// Run: npm run soak -- plans [SYSTEM …] [--seeds 1..300] [--shrink]
import { parseArgs } from 'node:util';
import { parseSeeds } from '../../src/cli/options/arguments.ts';
import type { System } from '../../src/definition/systems/system.ts';
import { writeCase } from '../../src/search/cases/case-file.ts';
import { tuneV8 } from '../../src/support/v8-flags.ts';
import { hashText } from '../../src/simulation/hash.ts';
import { makeFolderFor } from '../../src/support/write-atomically.ts';
import { buildPlan } from '../../test/helpers/any-plan/build-plan.ts';
import { clusterOf } from '../../test/helpers/any-plan/cluster.ts';
import type { Outline } from '../../test/helpers/any-plan/outline.ts';
import { holdsUnderAnyPlan } from '../../test/helpers/any-plan/property.ts';
import { systemNamed, SYSTEMS } from '../../test/helpers/bundled.ts';
import { runDetailsOf } from '../../test/helpers/run-details.ts';

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { seeds: { type: 'string', default: '1..300' }, shrink: { type: 'boolean', default: false } },
});
const { first, last } = parseSeeds('--seeds', values.seeds);

async function soak(system: System): Promise<void> {
  const started = process.cpuUsage();
  const counts = { failed: 0, guarantees: 0, exercised: 0, changes: 0, refused: 0 };
  for (let seed = first; seed <= last; seed++) {
    let count = (): void => undefined;
    const property = holdsUnderAnyPlan(system, ({ guarantees }, outline) => {
      count = () => {
        counts.guarantees += guarantees.length;
        counts.exercised += guarantees.filter(({ verdict }) => verdict.verdict === 'holds').length;
        counts.changes += outline.changes.length;
        counts.refused += clusterOf(system, outline).refusals.length;
      };
    });
    const { counterexample, errorInstance } = await runDetailsOf(property, {
      seed: hashText(`${system.name}/${seed}`),
      numRuns: 1,
      endOnFailure: !values.shrink,
    });
    if (counterexample === null) count();
    else {
      counts.failed++;
      console.log(`${system.name} seed ${seed}: ${String(errorInstance).split('\n')[0]}`);
      console.log(`  ${save(system, seed, counterexample[0])}`);
      process.exitCode = 1;
    }
  }
  console.log(
    `${system.name}: ${counts.failed} of ${last - first + 1} plans failed. In the others, ${counts.exercised} of ` +
      `${counts.guarantees} guarantees were exercised, and ${counts.refused} of ${counts.changes} changes of the cluster ` +
      `were refused. ${Math.round(process.cpuUsage(started).user / 1e6)} s of CPU`,
  );
}

/** Writes the case of a failure, and returns the line that replays it. */
function save(system: System, seed: number, outline: Outline): string {
  const path = `reports/cases/${system.name}-any-plan-${seed}.case.json`;
  const summary = `${outline.operations} operations, changes ${JSON.stringify(outline.changes)}`;
  try {
    const plan = buildPlan(system, outline);
    makeFolderFor(path);
    writeCase(path, { format: 'capcheck-case/1', plan });
    return `npx capcheck replay ${path} # ${summary}`;
  } catch (error) {
    return `no case with ${summary}: ${(error as Error).stack}`;
  }
}

tuneV8();
for (const system of positionals.length === 0 ? SYSTEMS : positionals.map(systemNamed)) await soak(system);
