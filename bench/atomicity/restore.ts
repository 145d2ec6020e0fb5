// Measures what 100,000 rows add to the CPU time of a live test of atomicity on MariaDB. Needs a build, MariaDB and perf.
// Run: npm run bench -- atomicity-restore
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { HERE } from '../support/build-commit.ts';
import { runCapcheck } from '../support/run-capcheck.ts';

const folder = mkdtempSync(join(tmpdir(), 'capcheck-restore-'));

async function measure(variant: string): Promise<number> {
  const args = ['live', 'bench/atomicity/lists/tests.ts', '--variant', variant, '--seed', '1', '--out', folder];
  const { document, cpuSeconds } = await runCapcheck(HERE, args, { cwd: HERE });
  const { failures } = document as { readonly failures: readonly unknown[] };
  console.log(`${variant}: ${cpuSeconds.toFixed(1)} CPU seconds, ${failures.length} findings`);
  return cpuSeconds;
}

try {
  console.log(`ratio: ${((await measure('large')) / (await measure('small'))).toFixed(2)}`);
} finally {
  rmSync(folder, { recursive: true, force: true });
}
