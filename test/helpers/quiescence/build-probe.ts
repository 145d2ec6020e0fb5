import { cpSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildSync } from 'esbuild';
import manifest from '../../../package.json' with { type: 'json' };
import { packageFile, publicEntries } from '../../../src/support/package-files.ts';

/**
 * Builds a copy of the package with the programs `dist/probe/simulated.js` and `dist/probe/live.js`. They cannot run from
 * the sources, since they must share their modules with the built entries that a test file imports.
 */
export function buildProbe(folder: string): void {
  const root = fileURLToPath(packageFile(''));
  for (const name of ['src', 'node_modules']) symlinkSync(join(root, name), join(folder, name));
  for (const name of ['package.json', 'dist']) cpSync(join(root, name), join(folder, name), { recursive: true });
  buildSync({
    absWorkingDir: root,
    entryPoints: [
      ...Object.values(publicEntries()).map((entry) => ({ in: `src/${entry}.ts`, out: entry })),
      ...['simulated', 'live'].map((name) => ({ in: `test/helpers/quiescence/${name}.ts`, out: `probe/${name}` })),
    ],
    outdir: join(folder, 'dist'),
    chunkNames: 'chunks/[name]-[hash]',
    bundle: true,
    splitting: true,
    format: 'esm',
    platform: 'node',
    target: 'node26',
    external: Object.keys({ ...manifest.dependencies, ...manifest.devDependencies, ...manifest.peerDependencies }),
  });
}
