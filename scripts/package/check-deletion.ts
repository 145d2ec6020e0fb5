// Removes all bundled systems from a copy of the sources, then compiles, builds and uses what remains. Needs redis-server.
// Run: npx tsx scripts/package/check-deletion.ts
import assert from 'node:assert/strict';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { TSC } from '../build/compilers.ts';
import { copyCheckout } from './copy-checkout.ts';

const LIST = 'src/models/index.ts';
const STALE_READ = [
  { type: 'invoke', f: 'write', value: 1 },
  { type: 'ok', f: 'write', value: 1 },
  { type: 'invoke', f: 'read' },
  { type: 'ok', f: 'read', value: 2 },
];

const folder = mkdtempSync(join(tmpdir(), 'capcheck-deletion-'));
try {
  const copy = copyCheckout(folder);

  let lines = readFileSync(join(copy.folder, LIST), 'utf8').split('\n');
  const systems = readdirSync(join(copy.folder, 'src/models'), { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && entry.name !== 'parts')
    .map(({ name }) => name);
  for (const system of systems) {
    rmSync(join(copy.folder, 'src/models', system), { recursive: true });
    const others = lines.filter((line) => !line.includes(`./${system}/`));
    assert.equal(lines.length - others.length, 1, `${LIST} must have exactly one line for ${system}`);
    lines = others;
  }
  copy.write({ [LIST]: lines.join('\n') });
  copy.run('node', [TSC]);
  copy.run(copy.bin('tsx'), ['scripts/build/build.ts', '--no-types']);
  console.log(`ok: compiles and builds without its ${systems.length} systems`);

  const capcheck = (line: string, exitCode: number, output: RegExp): void => {
    assert.match(copy.run('node', ['dist/cli/main.js', ...line.split(' ')], exitCode), output);
    console.log(`ok: ${line}`);
  };
  copy.write({ 'stale.jsonl': STALE_READ.map((entry) => JSON.stringify({ process: 0, ...entry })).join('\n') });
  const run = 'run --module examples/quorum-register.ts --seeds 1..30 --workers 2';
  capcheck('list --json', 0, /"systems": \[\]/);
  capcheck('run', 254, /--module/);
  capcheck('check stale.jsonl --spec register --out pages', 1, /violated/);
  capcheck(run, 0, /holds/);
  capcheck(`${run} --variant no-write-back`, 1, /stale-read/);
  // The test expects lost writes, which need faults. Without them it holds, and a missed expectation exits with 2.
  capcheck('live redis --faults none --time-limit 3s', 2, /expects "violated", but the verdict is "holds"/);
} finally {
  rmSync(folder, { recursive: true, force: true });
}
