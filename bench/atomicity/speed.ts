// Runs the live test of an application in this checkout and in another one, at the same time, and compares their CPU times
// and the times to their first findings. Needs two builds, perf, and the application in the folder APP.
// Run: npm run bench -- atomicity-speed APPLICATION OTHER-CHECKOUT
import { copyFileSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { HERE } from '../support/build-commit.ts';
import { runCapcheck } from '../support/run-capcheck.ts';

const [application, other] = process.argv.slice(2);
if (application === undefined || other === undefined) throw new Error('name an application and another checkout');
/** Both run the test of the other checkout, which may have fewer operations. */
const test = resolve(other, `bench/atomicity/applications/${application}.ts`);

async function measure(checkout: string): Promise<{ readonly cpuSeconds: number; readonly firstSeconds: number }> {
  const cwd = mkdtempSync(join(tmpdir(), 'capcheck-speed-'));
  try {
    mkdirSync(join(cwd, 'node_modules'));
    symlinkSync(checkout, join(cwd, 'node_modules/capcheck'));
    copyFileSync(test, join(cwd, 'test.ts'));
    const startMillis = performance.now();
    let foundMillis: number | undefined;
    const onProgress = (line: string): void => {
      if (line.includes(' found [')) foundMillis ??= performance.now();
    };
    const { cpuSeconds } = await runCapcheck(checkout, ['live', 'test.ts'], { cwd, onProgress });
    // Earlier versions print their findings only at the end.
    const firstSeconds = ((foundMillis ?? performance.now()) - startMillis) / 1000;
    console.log(`${checkout}: ${cpuSeconds.toFixed(1)} CPU seconds, first finding after ${firstSeconds.toFixed(1)} s`);
    return { cpuSeconds, firstSeconds };
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}

const [now, before] = await Promise.all([measure(HERE), measure(resolve(other))]);
console.log(`CPU time: ${(now.cpuSeconds / before.cpuSeconds).toFixed(2)} of the other`);
console.log(`first finding: ${(before.firstSeconds / now.firstSeconds).toFixed(1)} times sooner`);
