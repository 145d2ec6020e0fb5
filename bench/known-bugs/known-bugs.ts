// Runs publicly reported bugs under the default faults: the version with the bug must fail, and the one with the fix hold.
// Installs each version in a temporary folder, which keeps the reports. Needs a build, and Redis or js-redis-server.
// Run: npm run bench -- known-bugs [SUBJECT…] [--seeds 1..100] [--workers N]
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { UnknownNameError } from '../../src/support/unknown-name-error.ts';

/** The version with the bug, and the one with the fix. */
const VERSIONS: Readonly<Record<string, readonly [string, string]>> = {
  ioredis: ['4.16.0', '4.16.1'],
  bullmq: ['5.40.0', '5.40.2'],
};

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { seeds: { type: 'string', default: '1..100' }, workers: { type: 'string', default: '1' } },
});

function install(name: string, version: string): string {
  const folder = mkdtempSync(join(tmpdir(), `capcheck-${name}-${version}-`));
  cpSync('bench/known-bugs', folder, { recursive: true });
  const dependencies = { ioredis: '5.11.1', [name]: version };
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ type: 'module', dependencies }));
  execFileSync('npm', ['install', '--ignore-scripts', '--no-audit', '--no-fund'], { cwd: folder });
  for (const [link, target] of Object.entries({ capcheck: '.', 'js-redis-server': 'node_modules/js-redis-server' }))
    symlinkSync(resolve(target), join(folder, 'node_modules', link));
  return folder;
}

for (const name of positionals.length > 0 ? positionals : Object.keys(VERSIONS)) {
  const versions = VERSIONS[name];
  if (versions === undefined) throw new UnknownNameError('subject', name, Object.keys(VERSIONS));
  for (const [i, version] of versions.entries()) {
    const cwd = install(name, version);
    console.log(`\n${name} ${version}, in ${cwd}`);
    const args = [
      resolve('dist/cli/main.js'),
      'run',
      `${name}.ts`,
      '--seeds',
      values.seeds,
      '--workers',
      values.workers,
    ];
    const { status } = spawnSync(process.execPath, args, { cwd, stdio: 'inherit' });
    const expected = i === 0 ? 1 : 0;
    if (status === expected) continue;
    console.error(`${name} ${version}: expected exit code ${expected}, not ${status}`);
    process.exitCode = 1;
  }
}
