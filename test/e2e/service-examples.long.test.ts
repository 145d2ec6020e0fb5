import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, test } from 'vitest';

// The command would add a preflight run, traces and pages, which cost more than the search. A process ends the threads.
const PROGRAM = `
  import { drawPlan, loadCatalogue, simulatePlan, signatureOf } from 'capcheck/unstable/search';
  const [buggy, fixed] = (await loadCatalogue(process.argv.slice(1))).systems;
  for (let seed = 1; seed <= 100; seed++) {
    const plan = drawPlan(buggy, { ...buggy.defaults, seed });
    const signature = signatureOf(simulatePlan(buggy, plan).result.claimResult, buggy, null);
    if (signature === undefined) continue;
    console.log(signature.kind, simulatePlan(fixed, { ...plan, system: fixed.name }).result.claimResult.verdict);
    break;
  }`;

// `npm run soak -- examples` also shrinks each bug, and runs the fixed versions with many seeds.
test.each([
  ['payments', 'duplicate'],
  ['lock', 'repeated-id'],
  ['jobs', 'duplicate'],
  ['cache', 'stale-beyond-bound'],
  ['checkout', 'broken-invariant'],
])('the example %s shows the anomaly %s, and its fixed version holds under the same plan', async (example, kind) => {
  const files = [example, `${example}-fixed`].map((name) => `examples/${example}/${name}.ts`);
  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '-e', PROGRAM, ...files]);
  expect(stdout).toBe(`${kind} holds\n`);
});
