import { fileURLToPath } from 'node:url';
import { build, type BuildOptions } from 'esbuild';
import { pageAssets } from '../src/report/html/page-html.ts';

export const FOLDER: string = fileURLToPath(new URL('.', import.meta.url));

/**
 * Bundles the playground into `ui.js` and `worker.js`, with the same compiler as the package. Fails if either imports a
 * module of Node. The script of the report pages must be built.
 */
export async function bundlePlayground(outdir: string): Promise<void> {
  await build(buildOptions(outdir));
}

export function buildOptions(outdir: string): BuildOptions {
  return {
    absWorkingDir: FOLDER,
    entryPoints: { ui: 'ui/main.tsx', worker: 'worker/main.ts' },
    outdir,
    bundle: true,
    minify: true,
    format: 'esm',
    platform: 'browser',
    target: 'es2023',
    define: { PAGE_ASSETS: JSON.stringify(pageAssets()) },
    logLevel: 'warning',
  };
}
