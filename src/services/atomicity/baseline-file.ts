// The baseline of an atomicity test: a file beside the test, with one entry for each known finding.
import { existsSync } from 'node:fs';
import { extname } from 'node:path';
import { variantName } from '../../definition/export-names.ts';
import { isPlainObject } from '../../history/canonical.ts';
import { ModuleError } from '../../support/errors.ts';
import { readText } from '../../support/read-text.ts';
import { checkOptionNames, parseName } from '../../support/unknown-name-error.ts';
import { writeAtomically } from '../../support/write-atomically.ts';
import type { TestOrigin } from '../definition/tests/test.ts';
import { type Baseline, checkEntry, type KnownDifference } from './checker/accept.ts';
import { byFinding } from './checker/baseline.ts';

const FORMAT = 'capcheck-baseline/2';
/** The old format lists each difference as an `accept` entry. */
const OLD_FORMAT = 'capcheck-baseline/1';
const DIFFERENCE_FIELDS = ['operations', 'needsFault', 'needsFailure', 'table', 'damage', 'columns', 'partial'];

interface StoredFinding {
  readonly finding: string;
  readonly reason: string;
  readonly differences: readonly StoredDifference[];
}

type StoredDifference = Omit<KnownDifference, 'finding' | 'reason' | 'column'> & {
  readonly columns?: readonly string[];
};

/**
 * Reads a test's baseline: `shop.baseline.json` for the default export of `shop.ts`, or `shop.VARIANT.baseline.json`
 * for a named export. A missing file is an empty baseline.
 * @throws ModuleError if the file is invalid
 */
export function readBaseline({ file: testFile, exportName }: TestOrigin): Baseline {
  const variant = exportName === 'default' ? '' : `.${variantName(exportName)}`;
  const file = `${testFile.slice(0, testFile.length - extname(testFile).length)}${variant}.baseline.json`;
  if (!existsSync(file)) return { file, entries: [] };
  try {
    const content = Object(JSON.parse(readText(file))) as Record<string, unknown>;
    const { format, accept, columns = {} } = content;
    if ((format !== FORMAT && format !== OLD_FORMAT) || !Array.isArray(accept))
      throw new Error(`expected { "format": "${FORMAT}", "accept": [ … ] }.`);
    checkOptionNames('the baseline', content, ['format', 'accept', 'columns']);
    if (!isPlainObject(columns) || !Object.values(columns).every(Array.isArray))
      throw new Error('"columns" must have a list of names for each table.');
    const entries = (accept as readonly unknown[]).flatMap((entry, i) => {
      if (format === FORMAT) return parseFinding(`accept[${i}]`, Object(entry) as StoredFinding);
      checkEntry(`accept[${i}]`, entry as KnownDifference);
      return [entry as KnownDifference];
    });
    return { file, entries, columns: columns as Record<string, string[]> };
  } catch (error) {
    throw new ModuleError(
      `${file}: ${(error as Error).message}\nFix the file, or delete it and run with --update-baseline.`,
    );
  }
}

function parseFinding(field: string, stored: StoredFinding): readonly KnownDifference[] {
  checkOptionNames(field, stored, ['finding', 'reason', 'differences']);
  const { finding, reason, differences } = stored;
  if (typeof finding !== 'string' || typeof reason !== 'string' || !Array.isArray(stored.differences))
    throw new Error(`${field} needs a "finding", a "reason" and a list of "differences".`);
  return differences.flatMap((difference, i) => {
    const place = `${field}.differences[${i}]`;
    checkOptionNames(place, difference, DIFFERENCE_FIELDS);
    const { columns = [undefined], needsFault, needsFailure, partial, ...rest } = difference;
    if (!Array.isArray(difference.columns ?? [])) throw new Error(`${place}: "columns" must be a list.`);
    if (needsFault !== undefined) parseName('fault', needsFault, ['lost', 'slow', 'restart', 'expiry']);
    return columns.map((column) => {
      const entry = { ...rest, ...(column !== undefined && { column }), reason };
      checkEntry(place, entry);
      return {
        ...entry,
        finding,
        ...(needsFault && { needsFault }),
        ...(needsFailure && { needsFailure }),
        ...(partial && { partial }),
      };
    });
  });
}

/** Writes one difference per line, so that a diff shows which were added and removed. */
export function writeBaseline({ file, entries, columns = {} }: Baseline): void {
  const findings = [...byFinding(entries)].map(([finding, own]) =>
    block('{}', [
      `"finding": ${inline(finding)}`,
      `"reason": ${inline(own[0]!.reason)}`,
      `"differences": ${block('[]', storedDifferences(own).map(inline))}`,
    ]),
  );
  const tables = Object.entries(columns).map(([table, names]) => `${inline(table)}: ${inline(names)}`);
  const fields = [`"format": "${FORMAT}"`, `"accept": ${block('[]', findings)}`, `"columns": ${block('{}', tables)}`];
  writeAtomically(file, `${block('{}', fields)}\n`);
}

function storedDifferences(entries: readonly KnownDifference[]): readonly StoredDifference[] {
  const groups = Map.groupBy(entries, ({ operations, needsFault, needsFailure, table, damage, column, partial }) =>
    [operations, needsFault, needsFailure, table, damage, column === undefined, partial].join(),
  );
  return [...groups.values()].map((own) => {
    const { operations, needsFault, needsFailure, table, damage, column, partial } = own[0]!;
    return {
      operations,
      needsFault,
      needsFailure,
      table,
      damage,
      columns: column && own.map((one) => one.column),
      partial,
    } as StoredDifference;
  });
}

function inline(value: unknown): string {
  return JSON.stringify(value, undefined, 1)
    .replaceAll(/(?<=\[)\n *|\n *(?=\])/g, '')
    .replaceAll(/\n */g, ' ');
}

function block(brackets: '[]' | '{}', items: readonly string[]): string {
  return items.length === 0 ? brackets : `${brackets[0]}\n${items.join(',\n').replaceAll(/^/gm, '  ')}\n${brackets[1]}`;
}
