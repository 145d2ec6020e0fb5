// Faults and answered operations per CPU second of all processes, in the default runs of this checkout and of another.
// Needs perf, PostgreSQL, etcd, the packages of examples/flask, and a build of both checkouts.
// Run: npm run bench -- density CHECKOUT [arguments of run, such as "cluster.ts --seeds 1..5"]
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import type { RunDocument } from '../../src/report/reporters/json.ts';
import { HERE } from '../support/build-commit.ts';
import { runCapcheck } from '../support/run-capcheck.ts';

/** The arguments of `run`, unless others are given. Each test holds, so no time goes into shrinking. */
const TESTS: readonly string[] = ['etcd', 'examples/flask/shop.ts --guarantee recovery'];

const [other, ...given] = process.argv.slice(2);
if (other === undefined) throw new Error('name the checkout to compare with');
const folder = mkdtempSync(join(tmpdir(), 'capcheck-bench-'));

async function measure(checkout: string, test: string, flags: readonly string[] = []) {
  const out = mkdtempSync(join(folder, 'run-'));
  const args = ['run', ...test.split(' '), '--out', out, ...flags];
  const { document, cpuSeconds } = await runCapcheck(checkout, args, { cwd: checkout });
  const { verdict, results, runs } = document as RunDocument;
  const lines = readFileSync(join(out, 'results.jsonl'), 'utf8');
  const vacuous = lines.match(/"claimResult":\{"verdict":"vacuous"/g)?.length ?? 0;
  const marks = [...lines.matchAll(/"fault ([\w-]+)":(\d+)/g)];
  const count = (isCounted: (kind: string) => boolean): number =>
    marks.reduce((sum, [, kind, times]) => sum + (isCounted(kind!) ? Number(times) : 0), 0);
  // Stalls accompany other faults, and take no turn of their own.
  const faults = count((kind) => kind !== 'stalled-thread');
  const outages = count((kind) => ['crash', 'partition', 'pause'].includes(kind));
  return {
    verdict,
    runs: runs.finished,
    vacuous,
    cpuSeconds,
    faults,
    outages,
    answered: results[0]!.availabilityCost.answered,
  };
}

try {
  for (const test of given.length > 0 ? [given.join(' ')] : TESTS) {
    // Both run at the same time, so that they share the machine's load. The first command fills the caches.
    const [before, after] = await Promise.all(
      [resolve(other), HERE].map(async (checkout) => {
        await measure(checkout, test, ['--seeds', '1', '--ops', '20']);
        return measure(checkout, test);
      }),
    );
    console.log(test);
    console.table({ before, after });
    const ratio = (count: 'faults' | 'outages' | 'answered'): string =>
      (after![count] / after!.cpuSeconds / (before![count] / before!.cpuSeconds)).toFixed(2);
    console.log(
      `per CPU second: ${ratio('faults')} times the faults, ${ratio('outages')} times the crashes, partitions and pauses, ${ratio('answered')} times the answers\n`,
    );
  }
} finally {
  rmSync(folder, { recursive: true, force: true });
}
