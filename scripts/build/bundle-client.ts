import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { packageFile } from '../../src/support/package-files.ts';

/** Bundles the script that report pages embed. */
export async function bundleClient(): Promise<void> {
  await build({
    absWorkingDir: fileURLToPath(packageFile('')),
    entryPoints: ['src/report/html/client/main.ts'],
    outfile: 'dist/report/client.js',
    bundle: true,
    minify: true,
    format: 'iife',
    target: 'es2022',
    logLevel: 'warning',
  });
}
