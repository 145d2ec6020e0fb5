import { readFileSync } from 'node:fs';
import { Ajv } from 'ajv';
import { expect } from 'vitest';

const ajv = new Ajv({ strict: false }).addSchema(
  JSON.parse(readFileSync(new URL('../../histories/schema/result.schema.json', import.meta.url), 'utf8')) as object,
  'result',
);

/** Parses the output of a command's `--json`, which must match the schema for that command. */
export function parseResult(command: 'run' | 'replay' | 'shrink', text: string): unknown {
  const document: unknown = JSON.parse(text);
  expect(ajv.validate(`result#/definitions/${command}`, document), ajv.errorsText()).toBe(true);
  return document;
}
