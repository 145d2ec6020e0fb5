// Runs two small live tests in this checkout and in another one, at the same time, and compares the CPU times of their
// drivers. Fails if the findings differ. Needs two builds, perf, PostgreSQL and MongoDB.
// Run: npm run bench -- atomicity-driver OTHER-CHECKOUT
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { SERVICE_PROGRAMS } from '../../src/services/support/programs.ts';
import { HERE } from '../support/build-commit.ts';
import { runCapcheck } from '../support/run-capcheck.ts';

const TESTS = [
  { file: 'bench/atomicity/services/tests.ts', variant: 'postgres-plain' },
  { file: 'test/fixtures/services/mongodb/clinic.ts', variant: 'buggy' },
];
/** The settings of the first test. */
const SHOP = { WITHOUT: 'wallet-lock', OPERATIONS: 'withdraw,transfer,book,order,pay,cancel' };
/** Preloaded into every Node process, since perf cannot tell the driver from the servers that it starts. */
const REPORT_USAGE = `
  if (process.argv[1]?.includes('${SERVICE_PROGRAMS.liveDriver}')) process.on('exit', () => {
    const { user, system } = process.cpuUsage();
    require('node:fs').writeFileSync(__dirname + '/seconds', String((user + system) / 1e6));
  });`;

const [other] = process.argv.slice(2);
if (other === undefined) throw new Error('name another checkout');

async function measure(checkout: string, file: string, variant: string) {
  const cwd = mkdtempSync(join(tmpdir(), 'capcheck-driver-'));
  try {
    const preload = join(cwd, 'usage.cjs');
    writeFileSync(preload, REPORT_USAGE);
    const env = { ...process.env, ...SHOP, NODE_OPTIONS: `--require ${JSON.stringify(preload)}` };
    const args = ['live', join(checkout, file), '--variant', variant];
    const startMillis = performance.now();
    const { cpuSeconds, document } = await runCapcheck(checkout, args, { cwd, env });
    const seconds = (performance.now() - startMillis) / 1000;
    const driverSeconds = Number(readFileSync(join(cwd, 'seconds'), 'utf8'));
    const causes = (document as { failures: { cause: string }[] }).failures.map(({ cause }) => cause).sort();
    console.log(
      `${checkout}, ${variant}: driver ${driverSeconds.toFixed(1)} of ${cpuSeconds.toFixed(1)} CPU seconds; ${causes.length} findings in ${seconds.toFixed(0)} s`,
    );
    return { driverSeconds, causes: causes.join('; ') };
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}

for (const { file, variant } of TESTS) {
  const [now, before] = await Promise.all([measure(HERE, file, variant), measure(resolve(other), file, variant)]);
  console.log(`the driver takes ${(before.driverSeconds / now.driverSeconds).toFixed(2)} times less CPU time`);
  if (now.causes !== before.causes) throw new Error(`the findings differ:\n${now.causes}\n${before.causes}`);
}
