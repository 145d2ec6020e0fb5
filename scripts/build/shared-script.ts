// Node can cache the compiled code of an ES module only before it has run, when few of its functions are compiled. So
// the shared chunk becomes a CommonJS script, which `src/cli/code-cache.ts` can cache after a check.
import { isBuiltin } from 'node:module';
import { basename, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type Metafile, type OutputFile, transform } from 'esbuild';
import { SHARED_SCRIPT } from '../../src/support/package-files.ts';

export type Output = Pick<OutputFile, 'path' | 'text'>;

const SCRIPT = fileURLToPath(SHARED_SCRIPT);

/** Moves the code of the shared chunk into the script. The chunk stays as a module that exports the same names. */
export async function withSharedScript(
  root: string,
  files: readonly Output[],
  { outputs }: Metafile,
): Promise<readonly Output[]> {
  const chunk = files.find(({ path }) => 'src/cli/commands/check.ts' in outputs[relative(root, path)]!.inputs)!;
  const { exports: names, imports } = outputs[relative(root, chunk.path)]!;
  // `require` resolves a package by other rules than `import()`, and fails with other codes.
  const foreign = imports.find(({ kind, external, path }) => kind === 'dynamic-import' && external && !isBuiltin(path));
  if (foreign !== undefined)
    throw new Error(`the shared script cannot import ${foreign.path}; do so in another module.`);
  const chunkMap = files.find(({ path }) => path === `${chunk.path}.map`)!;
  const inlineMap = `//# sourceMappingURL=data:application/json;base64,${Buffer.from(chunkMap.text).toString('base64')}`;
  const { code, map } = await transform(`${chunk.text}\n${inlineMap}`, {
    format: 'cjs',
    target: 'node26',
    banner: `'use strict';const scriptUrl = require('node:url').pathToFileURL(__filename).href;`,
    footer: `//# sourceMappingURL=${basename(SCRIPT)}.map`,
    define: { 'import.meta.url': 'scriptUrl' },
    // In a cached script, `import()` is experimental. `require` loads the same modules.
    supported: { 'dynamic-import': false },
    minifyWhitespace: true,
    lineLimit: 120,
    sourcemap: true,
    sourcesContent: false,
  });
  const module = [
    `const require = process.getBuiltinModule('node:module').createRequire(import.meta.url);`,
    `export const {\n${names.join(',\n')}\n} = require('./${basename(SCRIPT)}');\n`,
  ];
  return [
    ...files.filter((file) => file !== chunk && file !== chunkMap),
    { path: chunk.path, text: module.join('\n') },
    { path: SCRIPT, text: code },
    { path: `${SCRIPT}.map`, text: map },
  ];
}
