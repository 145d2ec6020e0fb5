// Positions in JSON text, which `JSON.parse` does not report. Lines count from 1.
import { createRequire } from 'node:module';
import type * as Jsonc from 'jsonc-parser';

/** Loaded lazily, since few commands read a scenario. */
const jsonc = (): typeof Jsonc => createRequire(import.meta.url)('jsonc-parser') as typeof Jsonc;

/** The line of the first syntax error; undefined for valid JSON. */
export function lineOfSyntaxError(text: string): number | undefined {
  const errors: Jsonc.ParseError[] = [];
  jsonc().parseTree(text, errors, { disallowComments: true });
  return errors[0] && lineAt(text, errors[0].offset);
}

/** The line of the value at a JSON pointer, such as `/steps/0/at`, or else of the nearest value that would contain it. */
export function lineOfValue(text: string, pointer: string): number {
  const { parseTree, findNodeAtLocation } = jsonc();
  let node = parseTree(text)!;
  for (const segment of pointer.split('/').slice(1)) {
    const child = findNodeAtLocation(node, [node.type === 'array' ? Number(segment) : segment]);
    if (child === undefined) break;
    node = child;
  }
  return lineAt(text, node.offset);
}

function lineAt(text: string, offset: number): number {
  return text.slice(0, offset).split('\n').length;
}
