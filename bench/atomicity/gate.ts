// Compares the CPU time of a whole simulated atomicity test in another checkout with `--touching` and with four shards in this
// one. Needs two builds and perf. The test's folder is copied, and gets the packages of each checkout.
// Run: npm run bench -- atomicity-gate TEST-FILE OPERATION OTHER-CHECKOUT
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join, resolve } from 'node:path';
import { HERE } from '../support/build-commit.ts';
import { runCapcheck } from '../support/run-capcheck.ts';

const SHARDS = ['1/4', '2/4', '3/4', '4/4'];

const [file, operation, other] = process.argv.slice(2);
if (!file || !operation || !other) throw new Error('name a test file, one of its operations and another checkout');

/** The CPU seconds of one command for each list of flags. */
async function measure(checkout: string, commands: readonly (readonly string[])[]): Promise<readonly number[]> {
  const root = mkdtempSync(join(tmpdir(), 'capcheck-gate-'));
  const cwd = join(root, 'test');
  try {
    cpSync(dirname(file!), cwd, { recursive: true });
    writeFileSync(join(root, 'package.json'), '{ "type": "module" }');
    symlinkSync(join(checkout, 'node_modules'), join(root, 'node_modules'));
    mkdirSync(join(cwd, 'node_modules'));
    symlinkSync(checkout, join(cwd, 'node_modules/capcheck'));
    // A first run fills the caches of each build.
    await runCapcheck(checkout, ['run', basename(file!), '--select', operation!], { cwd });
    const times: number[] = [];
    for (const flags of commands) {
      const { cpuSeconds, document } = await runCapcheck(checkout, ['run', basename(file!), ...flags], { cwd });
      const causes = (document as { failures: { cause: string }[] }).failures.map(({ cause }) => cause);
      console.log(
        `${[checkout, ...flags].join(' ')}: ${cpuSeconds.toFixed(1)} CPU seconds; found ${causes.join('; ') || 'nothing'}`,
      );
      times.push(cpuSeconds);
    }
    return times;
  } finally {
    rmSync(root, { recursive: true, force: true });
  }
}

const [[whole], [touching, ...shards]] = await Promise.all([
  measure(resolve(other), [[]]),
  measure(HERE, [['--touching', operation], ...SHARDS.map((shard) => ['--shard', shard])]),
]);
console.log(`--touching: ${(whole! / touching!).toFixed(1)} times less CPU time`);
console.log(`the slowest shard: ${(whole! / Math.max(...shards)).toFixed(1)} times less`);
