// Builds dist/: esbuild makes the JavaScript, tsc the declarations of the public entry points. Types are not checked
// here; `npm run typecheck` does that. With --no-types, the declarations stay as they are.
import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { build, type Metafile, type OutputFile } from 'esbuild';
import manifest from '../../package.json' with { type: 'json' };
import { SERVICE_ENTRIES } from '../../src/services/entries.ts';
import { STAMP_FILE, stampSources } from '../../src/support/fresh-build.ts';
import { entryFile, packageFile, PROGRAMS, publicEntries } from '../../src/support/package-files.ts';
import { makeFolderFor, writeAtomically } from '../../src/support/write-atomically.ts';
import { TSC } from './compilers.ts';
import { commonJsLibraries, noticesOf } from './libraries.ts';
import { VALIDATOR_ENTRIES, VALIDATORS } from './validators.ts';

const ROOT = fileURLToPath(packageFile(''));
const DIST = join(ROOT, 'dist');

/** Some public types use those of Node, which TypeScript 6 no longer includes by default. */
const NODE_TYPES = '/// <reference types="node" />\n';
const RELATIVE_IMPORT = /(?:from |import[ (])['"](\.[^'"]*)\.tsx?['"]/g;

type Output = Pick<OutputFile, 'path' | 'text'>;

const sourceOf = (entry: string): string => join(ROOT, 'src', `${entry}.ts`);

function removeOutputs(pattern: RegExp, kept: ReadonlySet<string> = new Set()): void {
  mkdirSync(DIST, { recursive: true });
  for (const path of readdirSync(DIST, { recursive: true, encoding: 'utf8' }))
    if (pattern.test(path) && !kept.has(join(DIST, path))) rmSync(join(DIST, path), { force: true });
}

async function bundle(): Promise<readonly Output[]> {
  const common = {
    absWorkingDir: ROOT,
    outbase: 'src',
    outdir: DIST,
    format: 'esm',
    platform: 'node',
    write: false,
    metafile: true,
  } as const;
  // These must not import the shared chunk: they have to start quickly, or run before a checkout is rebuilt.
  const standalone = ['api/runtime', PROGRAMS.samplerWorker, PROGRAMS.command, ...SERVICE_ENTRIES.standalone];
  // A command that names a reference system loads only that one.
  const models = readdirSync(join(ROOT, 'src/models'))
    .map((name) => `models/${name}/system`)
    .filter((entry) => existsSync(sourceOf(entry)));
  const entries = [...Object.values(publicEntries()), ...Object.values(PROGRAMS), ...SERVICE_ENTRIES.shared, ...models];
  const separate = await build({
    ...common,
    entryPoints: standalone.map(sourceOf),
    bundle: true,
    target: 'node26',
  });
  const commonJs = { format: 'cjs', outExtension: { '.js': '.cjs' } } as const;
  const preload = await build({
    ...common,
    ...commonJs,
    entryPoints: SERVICE_ENTRIES.commonJs.map(sourceOf),
    bundle: true,
    target: 'node26',
  });
  const libraries: Metafile[] = [];
  const shared = await build({
    ...common,
    entryPoints: entries.filter((entry) => !standalone.includes(entry)).map(sourceOf),
    inject: ['scripts/build/shared-chunk.ts'],
    bundle: true,
    // The command and the library share their modules, since a system of `--module` uses both.
    splitting: true,
    chunkNames: 'chunks/[name]-[hash]',
    target: 'node26',
    // Other libraries are bundled, since Node takes longer to find and link their many files than to run them.
    external: Object.keys({ ...manifest.dependencies, ...manifest.peerDependencies }),
    mainFields: ['module', 'main'],
    plugins: [commonJsLibraries(ROOT, libraries)],
    // Names are kept for stack traces without source maps, and lines stay short for the excerpts in uncaught errors.
    minifyWhitespace: true,
    lineLimit: 120,
    sourcemap: true,
    sourcesContent: false,
    logLevel: 'warning',
  });
  const client = await build({
    ...common,
    entryPoints: { 'report/client': sourceOf('report/html/client/main') },
    bundle: true,
    minify: true,
    platform: 'browser',
    format: 'iife',
    target: 'es2022',
  });
  const validators = await build({
    ...common,
    ...commonJs,
    entryPoints: VALIDATOR_ENTRIES.map((entry) => ({ in: entry, out: entry })),
    plugins: [VALIDATORS],
    bundle: true,
    minify: true,
    target: 'node26',
  });
  const builds = [separate, preload, shared, client, validators];
  const notices = noticesOf(ROOT, [...libraries, ...builds.map(({ metafile }) => metafile)]);
  return [...builds.flatMap(({ outputFiles }) => outputFiles), { path: join(DIST, 'LICENSES.txt'), text: notices }];
}

/** Several commands may rebuild a checkout at once, so no file of the new build is ever missing or half written. */
function replaceBundle(files: readonly Output[]): void {
  for (const { path, text } of files) {
    makeFolderFor(path);
    writeAtomically(path, text);
  }
  chmodSync(entryFile(PROGRAMS.command), 0o755);
  removeOutputs(/\.(c?js|map)$/, new Set(files.map(({ path }) => path)));
}

function emitDeclarations(): void {
  removeOutputs(/\.d\.ts$/);
  const emitted = mkdtempSync(join(tmpdir(), 'capcheck-types-'));
  try {
    const flags = ['--noEmit', 'false', '--noCheck', '--emitDeclarationOnly', '--rootDir', ROOT, '--outDir', emitted];
    execFileSync(process.execPath, [TSC, '--project', ROOT, ...flags], { stdio: 'inherit' });
    const entries = Object.values(publicEntries()).map((entry) => join(`${entry}.d.ts`));
    // Most modules have no public type, so only those are kept that another declaration imports.
    const kept = new Set(entries);
    for (const path of kept) {
      const text = readFileSync(join(emitted, 'src', path), 'utf8');
      mkdirSync(dirname(join(DIST, path)), { recursive: true });
      writeFileSync(join(DIST, path), entries.includes(path) ? NODE_TYPES + text : text);
      for (const [, module] of text.matchAll(RELATIVE_IMPORT)) kept.add(join(dirname(path), `${module}.d.ts`));
    }
  } finally {
    rmSync(emitted, { recursive: true, force: true });
  }
}

const { values } = parseArgs({ options: { 'no-types': { type: 'boolean' } } });
// The stamp is taken first, so that an edit during the build makes it outdated.
const stamp = stampSources();
// esbuild prints its own errors. The previous build stays, since its command can try again.
replaceBundle(await bundle().catch((error: Error) => ('errors' in error ? process.exit(1) : Promise.reject(error))));
writeAtomically(STAMP_FILE, JSON.stringify(stamp));
if (values['no-types'] !== true) emitDeclarations();
