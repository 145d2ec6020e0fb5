// Measures the recall of tests of atomicity: removes one guard at a time from services that hold, and counts the runs that
// fail. With --control, the guards stay, and every run must hold. Needs a build, PostgreSQL, MariaDB and Redis.
// Run: npm run bench -- atomicity-recall [GUARD...] [--seed 1] [--live] [--control]
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { parseName } from '../../src/support/unknown-name-error.ts';
import { HERE } from '../support/build-commit.ts';
import { GUARDS } from './guards.ts';

interface Result {
  readonly verdict: string;
  readonly failures: readonly { readonly anomaly: string; readonly cause: string }[];
}

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { seed: { type: 'string', default: '1' }, live: { type: 'boolean' }, control: { type: 'boolean' } },
});
const names = GUARDS.map(({ name }) => name);
for (const name of positionals) parseName('guard', name, names);
const guards = GUARDS.filter(({ name }) => positionals.length === 0 || positionals.includes(name));
const command = ['dist/cli/main.js', values.live ? 'live' : 'run', 'bench/atomicity/services/tests.ts', '--json'];
const folder = mkdtempSync(join(tmpdir(), 'capcheck-recall-'));

try {
  let found = 0;
  for (const { name, variant, operations, description } of guards) {
    const { stdout, stderr } = spawnSync(
      process.execPath,
      [...command, '--variant', variant, '--seed', values.seed, '--out', join(folder, name)],
      {
        cwd: HERE,
        encoding: 'utf8',
        env: { ...process.env, WITHOUT: values.control ? '' : name, OPERATIONS: operations },
      },
    );
    if (stdout === '') throw new Error(`${name}: ${stderr}`);
    const { verdict, failures } = JSON.parse(stdout) as Result;
    if (verdict === 'violated') found++;
    console.log(`${name.padEnd(22)}${variant.padEnd(18)}${verdict.padEnd(10)}${description}`);
    for (const { anomaly, cause } of failures) console.log(`  ${anomaly}: ${cause}`);
  }
  console.log(`${found} of ${guards.length} violated`);
} finally {
  rmSync(folder, { recursive: true, force: true });
}
