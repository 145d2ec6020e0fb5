// The baseline of an atomicity test: a file beside the test, with entries like those of `accept`.
import { existsSync, readFileSync } from 'node:fs';
import { extname } from 'node:path';
import { type Accepted, type AcceptedDifference, checkEntry } from '../../checkers/atomicity/accept.ts';
import { ModuleError } from '../../support/module-error.ts';
import { writeAtomically } from '../../support/write-atomically.ts';
import type { TestOrigin } from './test.ts';
import { variantName } from './test-names.ts';

const FORMAT = 'capcheck-baseline/1';

/**
 * Reads `shop.baseline.json` for the default export of `shop.ts`, and `shop.VARIANT.baseline.json` for another one. A missing
 * file has no entries.
 *
 * @throws ModuleError if the file is invalid
 */
export function readBaseline({ file: testFile, exportName }: TestOrigin): NonNullable<Accepted['baseline']> {
  const variant = exportName === 'default' ? '' : `.${variantName(exportName)}`;
  const file = `${testFile.slice(0, testFile.length - extname(testFile).length)}${variant}.baseline.json`;
  if (!existsSync(file)) return { file, entries: [] };
  try {
    const { format, accept } = Object(JSON.parse(readFileSync(file, 'utf8'))) as Record<string, unknown>;
    if (format !== FORMAT || !Array.isArray(accept))
      throw new Error(`expected { "format": "${FORMAT}", "accept": [ … ] }.`);
    const entries = accept as readonly AcceptedDifference[];
    for (const [i, entry] of entries.entries()) checkEntry(`accept[${i}]`, entry);
    return { file, entries };
  } catch (error) {
    throw new ModuleError(
      `${file}: ${(error as Error).message}\nFix the file, or delete it and run with --update-baseline.`,
    );
  }
}

/** Each entry is one line, so that a review shows which have come and gone. */
export function writeBaseline(file: string, entries: readonly AcceptedDifference[]): void {
  const lines = entries.map((entry) => `\n    ${JSON.stringify(entry, undefined, 1).replaceAll(/\n */g, ' ')}`);
  writeAtomically(file, `{\n  "format": "${FORMAT}",\n  "accept": [${lines.join(',')}\n  ]\n}\n`);
}
