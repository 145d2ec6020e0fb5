// Bundles what is started as a program: the command and its workers. Node loads some files instead of hundreds, which is most of the time
// that a short command takes. The outputs of the compiler for these entry points are replaced by references to the bundle, so that every path
// stays valid; the library and the command share their code, for a system that is loaded from a file uses both.
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, relative, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build, type Plugin } from 'esbuild';
import ts from 'typescript';
import type * as CodeVersion from '../src/search/code-version.ts';
import { lower } from './lowering.ts';

const SOURCE = fileURLToPath(new URL('../src/', import.meta.url));
const DIST = fileURLToPath(new URL('../dist/', import.meta.url));
const ENTRIES = [
  'cli/main',
  'index',
  'simulation/index',
  'vitest/index',
  'search/batch-worker',
  'search/part-worker',
  'search/shrink/probe-worker',
  'search/recall/recall-worker',
  'search/determinism/job-process',
];

/** Folders whose code runs inside a simulation, and so reads no values but its own. */
const SIMULATED = ['simulation', 'models', 'nemesis', 'workloads'];

const { options, fileNames } = ts.parseJsonConfigFileContent(
  { extends: '../tsconfig.base.json', include: SIMULATED },
  ts.sys,
  SOURCE,
);
const simulated = ts.createProgram(fileNames, options);

function lowered(path: string): string {
  if (fileNames.some((name) => resolve(name) === path))
    return lower(simulated.getSourceFile(path)!, simulated.getTypeChecker());
  return lower(ts.createSourceFile(path, readFileSync(path, 'utf8'), ts.ScriptTarget.Latest));
}

/** In a bundle `import.meta.url` is that of the bundle. Files beside a module are found from where the compiler has put it. */
function withOriginalPlace(path: string, source: string): string {
  const place = `../${relative(SOURCE, path).replace(/\.tsx?$/, '.js')}`;
  return source.replaceAll('import.meta.url', `new URL(${JSON.stringify(place)}, import.meta.url).href`);
}

const OWN_SOURCES: Plugin = {
  name: 'own-sources',
  setup({ onLoad }) {
    onLoad({ filter: /\.tsx?$/ }, ({ path }) => {
      if (!path.startsWith(SOURCE)) return undefined;
      const contents = withOriginalPlace(path, lowered(path));
      return { contents, loader: path.endsWith('x') ? 'tsx' : 'ts' };
    });
  },
};

/**
 * Requires these packages at their first use, since most commands need none of them. To `import` one, Node would also
 * scan its source for the names of its exports, which takes longer than to run it. The proxy is the prototype of the
 * exports, because esbuild copies their own properties.
 */
const REQUIRED_PACKAGES: Plugin = {
  name: 'required-packages',
  setup({ onResolve, onLoad }) {
    const filter = /^(h3-js|seedrandom|cli-progress|piscina)$/;
    onResolve({ filter }, ({ path }) => ({ path, namespace: 'required' }));
    onLoad({ filter: /./, namespace: 'required' }, ({ path }) => ({
      contents: `let loaded;
        const load = () => (loaded ??= process.getBuiltinModule('node:module').createRequire(moduleUrl)('${path}'));
        module.exports = Object.create(new Proxy({}, { get: (_, name) => load()[name] }));`,
    }));
  },
};

for (const entry of ENTRIES) {
  const bundled = relative(dirname(`${DIST}${entry}.js`), `${DIST}bundle/${entry.replaceAll('/', '-')}.js`);
  const specifier = JSON.stringify(bundled.startsWith('.') ? bundled : `./${bundled}`);
  const hasDefault = /export default|as default/.test(readFileSync(`${SOURCE}${entry}.ts`, 'utf8'));
  const lines = [`export * from ${specifier};`, ...(hasDefault ? [`export { default } from ${specifier};`] : [])];
  writeFileSync(`${DIST}${entry}.js`, `${entry === 'cli/main' ? '#!/usr/bin/env node\n' : ''}${lines.join('\n')}\n`);
}
// The hashes include the entry points that were just written.
const { hashFolders } = (await import(
  new URL('../dist/search/code-version.js', import.meta.url).href
)) as typeof CodeVersion;
const { metafile } = await build({
  entryPoints: Object.fromEntries(ENTRIES.map((entry) => [entry.replaceAll('/', '-'), `${SOURCE}${entry}.ts`])),
  outdir: `${DIST}bundle`,
  bundle: true,
  splitting: true,
  metafile: true,
  format: 'esm',
  platform: 'node',
  target: 'node20',
  packages: 'external',
  logLevel: 'warning',
  // Written out, `import.meta` would make esbuild take the modules of `REQUIRED_PACKAGES` for ES modules.
  define: { moduleUrl: 'import.meta.url', HASHES_OF_BUILD: JSON.stringify(JSON.stringify(hashFolders())) },
  plugins: [OWN_SOURCES, REQUIRED_PACKAGES],
});
// The names of chunks change with their content, so those of earlier builds would pile up.
const written = new Set(Object.keys(metafile.outputs).map((path) => basename(path)));
for (const name of readdirSync(`${DIST}bundle`)) if (!written.has(name)) rmSync(`${DIST}bundle/${name}`);
