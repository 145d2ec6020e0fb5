// Runs a benchmark or a soak test: `npm run bench -- NAME`, `npm run soak -- NAME`. It is bundled first, as the product
// is. tsx would rename every inner function at each call, which doubles some times.
import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { build } from 'esbuild';

/** Two levels deep, like the chunks of `dist`, so that src/support/package-files.ts finds the package. */
const OUTPUT = '.bundled/chunks';

const [script, folder = '', name, ...args] = process.argv.slice(2);

/** A program is a file whose header has a `Run:` line. */
const header = new RegExp(`^// Run: (npm run ${script} -- ([\\w-]+).*)`, 'm');
const programs = readdirSync(folder, { recursive: true, encoding: 'utf8' })
  .filter((path) => path.endsWith('.ts'))
  .flatMap((path) => {
    const match = header.exec(readFileSync(join(folder, path), 'utf8'));
    return match === null ? [] : [{ path: join(folder, path), usage: match[1]!, name: match[2]! }];
  });

const program = programs.find((candidate) => candidate.name === name);
if (program === undefined) {
  const problem = name === undefined ? 'missing name' : `unknown name "${name}"`;
  console.error([`${problem}; expected one of:`, ...programs.map(({ usage }) => `  ${usage}`).sort()].join('\n'));
  process.exit(1);
}

const worker = program.path.replace(/\.ts$/, '-worker.ts');
await build({
  entryPoints: [program.path, worker].filter((path) => existsSync(path)),
  outdir: OUTPUT,
  bundle: true,
  format: 'esm',
  platform: 'node',
  packages: 'external',
  logLevel: 'warning',
});
const bundle = join(OUTPUT, `${basename(program.path, '.ts')}.js`);
process.exitCode = spawnSync(process.execPath, ['--expose-gc', bundle, ...args], { stdio: 'inherit' }).status ?? 1;
