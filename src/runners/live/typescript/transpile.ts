import { readFileSync } from 'node:fs';
import { cached, cacheEntry } from '../../../support/disk-cache.ts';
import { isModuleFile } from '../../../support/modules/project.ts';
import { COMPILER_CODE, type Transpiled, transpilationOf } from '../../../support/modules/project-compiler.ts';

const OWN_CODE = readFileSync(new URL(COMPILER_CODE), 'utf8');

/**
 * Transpiles a file of the program that this process runs. The cache makes restarts as fast as those of a build.
 *
 * @throws SyntaxError with the file and the line; Error if the file belongs to a project with other settings
 */
export function transpile(file: string, source: string): Transpiled {
  const transpilation = transpilationOf(file, source);
  if (transpilation === undefined)
    throw new Error(
      `${file} and the main module belong to different TypeScript projects. Point node() at the build output.`,
    );
  const entry = cacheEntry(file, 'transpiled', [OWN_CODE, String(isModuleFile(file)), ...transpilation.inputs]);
  return cached(entry, () => transpilation.run());
}
