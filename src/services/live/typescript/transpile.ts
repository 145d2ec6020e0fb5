import { readFileSync } from 'node:fs';
import { cached, cacheEntry } from '../../../support/disk-cache.ts';
import { isModuleFile } from '../../support/modules/project.ts';
import { COMPILER_CODE, type Transpiled, transpilationOf } from '../../support/modules/project-compiler.ts';

const OWN_CODE = readFileSync(new URL(COMPILER_CODE), 'utf8');

/**
 * Transpiles one of the running program's files. Results are cached, so restarts are as fast as with prebuilt code.
 *
 * @throws SyntaxError with the file and line, or Error if the file belongs to a project with different settings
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
