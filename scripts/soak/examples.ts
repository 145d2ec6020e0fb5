// Checks the services of examples/: each bug is found within 100 seeds and shrinks to at most 2 faults and 6
// operations, each fixed version holds, and memory does not grow. The fixed versions take turns, so that an interrupted
// run has tested all of them. Needs a build.
// Run: npm run soak -- examples [seeds of each fixed version] [names]
import assert from 'node:assert/strict';
import { pathToFileURL } from 'node:url';
import type * as Capcheck from '../../src/api/unstable/search.ts';
import type { Plan } from '../../src/definition/plan.ts';

const [seeds = '1000', ...given] = process.argv.slice(2);
const names = given.length > 0 ? given : ['payments', 'lock', 'jobs', 'cache', 'checkout'];
const SEEDS_PER_TURN = 25;
/** The other runs may be vacuous: faults can make all of their few operations fail. */
const MIN_TESTED = 0.95;
/** Heaps grow and shrink between collections, so the peak of the second half is compared with that of the first. */
const MAX_GROWTH = 1.25;

// The thread that runs services is a file of the build.
const capcheck = (await import(pathToFileURL('dist/api/unstable/search.js').href)) as typeof Capcheck;

async function load(file: string) {
  const system = (await capcheck.loadCatalogue([file])).systems[0]!;
  const run = (seed: number) => capcheck.simulatePlan(system, capcheck.drawPlan(system, { ...system.defaults, seed }));
  return { system, run };
}

const fixed = [];
for (const name of names) fixed.push({ name, held: 0, ...(await load(`examples/${name}/${name}-fixed.ts`)) });
const mebibytes: number[] = [];
for (let first = 1; first <= Number(seeds); first += SEEDS_PER_TURN) {
  const last = Math.min(first + SEEDS_PER_TURN - 1, Number(seeds));
  for (const example of fixed)
    for (let seed = first; seed <= last; seed++) {
      const { verdict } = example.run(seed).result.claimResult;
      if (verdict === 'holds') example.held++;
      else console.log(`${example.name}-fixed: seed ${seed} is ${verdict}`);
      if (verdict !== 'holds' && verdict !== 'vacuous') process.exitCode = 1;
    }
  mebibytes.push(Math.round(process.memoryUsage.rss() / 2 ** 20));
  const { user, system } = process.cpuUsage();
  const held = fixed.map((example) => `${example.name} ${example.held}`).join(', ');
  console.log(`of ${last} seeds hold: ${held}; ${mebibytes.at(-1)} MiB, ${Math.round((user + system) / 1e6)} CPU s`);
}
for (const { name, held } of fixed) assert(held >= MIN_TESTED * Number(seeds), `${name}-fixed: too few seeds hold`);
const early = mebibytes.splice(0, Math.ceil(mebibytes.length / 2));
assert(Math.max(...mebibytes) <= MAX_GROWTH * Math.max(...early), 'memory grows');

for (const name of names) {
  const { system, run } = await load(`examples/${name}/${name}.ts`);
  let failure: { plan: Plan; signature: Capcheck.Signature } | undefined;
  for (let seed = 1; seed <= 100 && failure === undefined; seed++) {
    const checked = run(seed);
    const signature = capcheck.signatureOf(checked.result.claimResult, system, null);
    failure = signature && { plan: checked.run.plan, signature };
  }
  assert(failure !== undefined, `${name}: the bug was not found`);
  const { plan, signature } = failure;
  const { faults, operations } = (await capcheck.shrinkPlan(system, plan, { signature, budget: 150 }))!.plan;
  const kinds = faults.map(({ kind }) => kind).join(', ') || 'none';
  console.log(`${name}: ${signature.kind} at seed ${plan.seed}; ${operations.length} operations, faults: ${kinds}`);
  assert(faults.length <= 2 && operations.length <= 6, `${name}: the shrunk case is too large`);
}
