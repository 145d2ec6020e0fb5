import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { Ajv, ValidateFunction } from 'ajv';

/**
 * Compiles a schema of `histories/schema`, with others to which it refers. Ajv is loaded only now: most commands
 * validate nothing, and it takes as long as several runs.
 */
export function compileSchema<T>(name: string, ...referred: readonly string[]): ValidateFunction<T> {
  const library = createRequire(import.meta.url)('ajv') as { readonly Ajv: typeof Ajv };
  const ajv = new library.Ajv({ discriminator: true, strictRequired: false, allowUnionTypes: true, verbose: true });
  return ajv.addSchema(referred.map(readSchema)).compile<T>(readSchema(name));
}

function readSchema(name: string): object {
  const file = new URL(`../../histories/schema/${name}.schema.json`, import.meta.url);
  return JSON.parse(readFileSync(file, 'utf8')) as object;
}
