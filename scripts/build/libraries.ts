// The libraries that the build copies into dist: those that `src` imports, and package.json lists for development.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { build, type Metafile, type Plugin } from 'esbuild';

const PACKAGE = /^.*node_modules\/(?:@[^/]+\/)?[^/]+/;
const COMMON_JS = /^(@ioredis\/commands|cli-progress|commander|crc-32|picocolors|seedrandom)$/;

/**
 * Bundles each CommonJS library into an ES module of its own first. Otherwise it would `require` what `shared-chunk.ts`
 * injects, and esbuild would wrap all of that code in functions, where V8 can't treat its constants as constant.
 *
 * @param builds gets the metafile of each library
 */
export function commonJsLibraries(root: string, builds: Metafile[]): Plugin {
  return {
    name: 'CommonJS libraries',
    setup(outer) {
      outer.onResolve({ filter: COMMON_JS }, ({ path }) => ({ path, namespace: 'library' }));
      outer.onLoad({ filter: COMMON_JS, namespace: 'library' }, async ({ path }) => {
        const names = Object.keys((await import(path)) as object).filter((name) => /^\w+$/.test(name));
        const { outputFiles, metafile } = await build({
          stdin: { contents: `export { ${names.join()} } from '${path}';`, resolveDir: root },
          banner: { js: 'const require = process.getBuiltinModule;' },
          absWorkingDir: root,
          bundle: true,
          format: 'esm',
          // For Node, seedrandom would load `node:crypto`, which takes 6 ms, and which only unseeded generators use.
          platform: path === 'seedrandom' ? 'browser' : 'node',
          write: false,
          metafile: true,
        });
        builds.push(metafile);
        return { contents: outputFiles[0]!.text };
      });
    },
  };
}

/** Lists each library that has code in an output, with its licence. */
export function noticesOf(root: string, builds: readonly Metafile[]): string {
  const inputs = builds.flatMap(({ outputs }) => Object.values(outputs).flatMap(({ inputs }) => Object.keys(inputs)));
  const folders = new Set(inputs.flatMap((path) => PACKAGE.exec(path) ?? []));
  // The published code of dagre contains graphlib.
  if (folders.has('node_modules/@dagrejs/dagre')) folders.add('node_modules/@dagrejs/graphlib');
  const notices = [...folders].sort().map((folder) => noticeOf(join(root, folder)));
  return ['This folder contains code of the following libraries.\n', ...notices].join(`\n${'-'.repeat(80)}\n`);
}

/** @throws Error if the library has no licence text */
function noticeOf(folder: string): string {
  const read = (file: string): string => readFileSync(join(folder, file), 'utf8');
  const { name, version } = JSON.parse(read('package.json')) as { name: string; version: string };
  const files = readdirSync(folder).filter((file) => /^(licen[cs]e|notice)/i.test(file));
  // Some libraries end their README with the licence.
  const texts = files.length > 0 ? files.map(read) : /^Copyright .*/ms.exec(read('README.md'));
  if (texts === null) throw new Error(`${name} has no licence text, so it can't be bundled.`);
  return `${name} ${version}\n\n${texts.join('\n').trim()}\n`;
}
