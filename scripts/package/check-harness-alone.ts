// Removes src/services from a copy of the sources, with every statement that imports it. Then builds what remains, and
// runs the mission's tests and the commands of the harness.
// Run: npx tsx scripts/package/check-harness-alone.ts
import assert from 'node:assert/strict';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { filesBelow } from '../../src/support/files-below.ts';
import { copyCheckout } from './copy-checkout.ts';

const STATEMENT = /^(?:import|export) [^;]* from '[./a-z]*\/services\/[^']*';\n/gm;
const DYNAMIC_IMPORT = /import\('[./]*\/services\/([^']*)'\)/g;
/** What the code for models asks of src/services, and the answer without it. Other names stay undefined, and throw. */
const EMPTY: Readonly<Record<string, string>> = {
  SIMULATED_STORES: 'const SIMULATED_STORES = new Map();',
  STORE_NAMES: 'const STORE_NAMES = [];',
  SERVICE_ENTRIES: 'const SERVICE_ENTRIES = { shared: [], standalone: [], commonJs: [] };',
  loadCatalogue: `import { catalogueOf as loadCatalogue } from '../../definition/catalogue.ts';`,
};
const CATALOGUE = `import('../../definition/catalogue.ts').then(({ catalogueOf }) => ({ loadCatalogue: catalogueOf }))`;

function withoutServices(code: string): string {
  return code
    .replaceAll(STATEMENT, (statement) =>
      statement.startsWith('import') ? (statement.match(/\w+/g) ?? []).map((name) => EMPTY[name] ?? '').join('') : '',
    )
    .replaceAll(DYNAMIC_IMPORT, (_, path) => (path === 'load-catalogue.ts' ? CATALOGUE : 'undefined'));
}

const folder = mkdtempSync(join(tmpdir(), 'capcheck-harness-'));
try {
  const copy = copyCheckout(folder, ['histories', 'test', 'tsconfig.test.json', 'vitest.config.ts']);
  rmSync(join(copy.folder, 'src/services'), { recursive: true });
  for (const parent of ['src/api', 'src/cli', 'scripts/build'])
    for (const path of filesBelow(join(copy.folder, parent)).map((name) => join(parent, name)))
      copy.write({ [path]: withoutServices(readFileSync(join(copy.folder, path), 'utf8')) });
  copy.run(copy.bin('tsx'), ['scripts/build/build.ts', '--no-types']);
  console.log('ok: builds without src/services');

  const capcheck = (line: string, exitCode: number, output: RegExp): void => {
    assert.match(copy.run('node', ['dist/cli/main.js', ...line.split(' ')], exitCode), output);
    console.log(`ok: ${line}`);
  };
  capcheck('list', 0, /spanner/);
  const run = 'run --module examples/quorum-register.ts --seeds 1..30 --workers 2';
  capcheck(run, 0, /holds/);
  capcheck(`${run} --variant no-write-back`, 1, /stale-read/);
  console.log(copy.run(copy.bin('vitest'), ['run', '--project', 'mission']));
} finally {
  rmSync(folder, { recursive: true, force: true });
}
