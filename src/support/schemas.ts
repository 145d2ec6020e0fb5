import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { Ajv, ValidateFunction } from 'ajv';
import { packageFile } from './package-files.ts';

/**
 * Compiles a schema, inline or from `histories/schema`, with the schemas it references. Ajv is loaded lazily: most
 * commands validate nothing, and loading it costs as much as several runs.
 */
export function compileSchema<T>(schema: string | object, ...referred: readonly string[]): ValidateFunction<T> {
  const library = createRequire(import.meta.url)('ajv') as { readonly Ajv: typeof Ajv };
  const ajv = new library.Ajv({ discriminator: true, strictRequired: false, allowUnionTypes: true, verbose: true });
  // `tsType` is an annotation for the generator of types.
  ajv.addFormat('json', isJson).addKeyword('tsType');
  return ajv.addSchema(referred.map(readSchema)).compile<T>(typeof schema === 'string' ? readSchema(schema) : schema);
}

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

function readSchema(name: string): object {
  const file = packageFile(`histories/schema/${name}.schema.json`);
  return JSON.parse(readFileSync(file, 'utf8')) as object;
}

/** A schema, or the names of JSON types, such as `string|null`. */
type Shape = string | object;

function schemaOf(shape: Shape): object {
  return typeof shape === 'string' ? { type: shape.split('|') } : shape;
}

/** The schema of an object with at least these fields. */
export function fields(shapes: Readonly<Record<string, Shape>>): object {
  const properties = Object.fromEntries(Object.entries(shapes).map(([name, shape]) => [name, schemaOf(shape)]));
  return { type: 'object', required: Object.keys(shapes), properties };
}

export function listSchema(item: Shape): object {
  return { type: 'array', items: schemaOf(item) };
}

/** The schema of objects whose fields depend on their `kind`. */
export function kinds(byKind: Readonly<Record<string, Readonly<Record<string, Shape>>>>): object {
  const allOf = Object.entries(byKind).map(([kind, shapes]) => ({
    anyOf: [fields(shapes), { not: fields({ kind: { const: kind } }) }],
  }));
  return { ...fields({ kind: { enum: Object.keys(byKind) } }), allOf };
}

/** The schema of numbers by name. */
export const COUNTS: object = { type: 'object', additionalProperties: { type: 'number' } };
