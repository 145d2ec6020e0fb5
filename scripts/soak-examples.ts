// Checks the services of examples/: each bug is found within 100 seeds and shrinks to at most 2 faults and 6
// operations, and each fixed version holds. Needs a build.
// Run: npm run soak -- examples [seeds of each fixed version] [names]
import assert from 'node:assert/strict';
import { pathToFileURL } from 'node:url';
import type * as Capcheck from '../src/index.ts';

const [seeds = '1000', ...names] = process.argv.slice(2);

// The thread that runs services is a file of the build.
const capcheck = (await import(pathToFileURL('dist/index.js').href)) as typeof Capcheck;

/** The runs of an example's file with the seeds from 1 on, until the first violation. */
async function search(file: string, lastSeed: number) {
  const system = (await capcheck.loadCatalog([file])).systems[0]!;
  const runs: Capcheck.RunResult[] = [];
  for (let seed = 1; seed <= lastSeed; seed++) {
    const { run, result } = capcheck.runPlan(system, capcheck.drawPlan(system, { ...system.defaults, seed }));
    runs.push(result);
    const signature = capcheck.signatureOf(result.claimResult, system, null);
    if (signature !== undefined) return { system, runs, failure: { plan: run.plan, signature } };
  }
  return { system, runs };
}

for (const name of names.length > 0 ? names : ['payments', 'lock', 'jobs', 'cache']) {
  const { system, runs, failure } = await search(`examples/${name}/${name}.ts`, 100);
  assert(failure !== undefined, `${name}: the bug was not found`);
  const { faults, operations } = (await capcheck.shrinkPlan(system, failure.plan, {
    signature: failure.signature,
    budget: 150,
  }))!.plan;
  const kinds = faults.map(({ kind }) => kind).join(', ') || 'none';
  console.log(
    `${name}: ${failure.signature.kind} at seed ${runs.length}; ${operations.length} operations, faults: ${kinds}`,
  );
  assert(faults.length <= 2 && operations.length <= 6, `${name}: the shrunk case is too large`);

  const fixed = await search(`examples/${name}/${name}-fixed.ts`, Number(seeds));
  assert(fixed.failure === undefined, `${name}-fixed: violated at seed ${fixed.runs.length}`);
  const held = fixed.runs.filter(({ claimResult }) => claimResult.verdict === 'holds').length;
  console.log(`${name}-fixed: ${held} of ${seeds} seeds hold`);
  assert.equal(held, Number(seeds), `${name}-fixed: some runs tested nothing`);
}
