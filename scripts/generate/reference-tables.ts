import { buildProgram } from '../../src/cli/program.ts';
import { FAULTS } from '../../src/nemesis/faults/catalogue.ts';
import { PRESETS } from '../../src/nemesis/preset.ts';
import { SCHEDULE_PARTS } from '../../src/nemesis/schedules/catalogue.ts';
import { processTerminal } from '../../src/report/terminal.ts';
import { loadTests } from '../../src/services/definition/tests/load-test.ts';
import { STORE_NAMES, storeFile } from '../../src/services/stores/catalogue.ts';
import { entryFile } from '../../src/support/package-files.ts';
import { CATALOGUE, type CatalogueEntry } from '../../src/workloads/catalogue/catalogue.ts';
import { optionTable, testFileTables } from './option-tables.ts';

/** The rows of a table, beginning with its header. */
type Table = readonly (readonly string[])[];

/** The tables that are generated from definitions, by the page that has them. */
export const REFERENCE_TABLES: Readonly<Record<string, () => readonly Table[] | Promise<readonly Table[]>>> = {
  'docs/how-to/own-domain.md': () => [optionTable('an operation', 'OperationDefinition')],
  'docs/internals/schedules.md': scheduleTables,
  'docs/reference/atomicity.md': () => [optionTable('`workloads.atomic`', 'AtomicOptions')],
  'docs/reference/bundled-stores.md': storeTables,
  'docs/reference/cli.md': commandTables,
  'docs/reference/live.md': () => [optionTable('`live`', 'LiveSettings')],
  'docs/reference/nemesis.md': faultTables,
  'docs/reference/test-file.md': testFileTables,
  'docs/reference/workloads.md': workloadTables,
};

/**
 * Replaces each table of the page that has the same header as one of these.
 *
 * @throws Error if the page lacks one of the headers
 */
export function withTables(page: string, tables: readonly Table[]): string {
  return tables.reduce((text, [header = [], ...rows]) => {
    const pattern = new RegExp(`^\\| ${header.join(' +\\| ')} +\\|\n(\\|.*\n)+`, 'm');
    if (!pattern.test(text)) throw new Error(`the page has no table with the columns ${header.join(', ')}`);
    const lines = [header, header.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |\n`);
    return text.replace(pattern, () => lines.join(''));
  }, page);
}

/** The shorthands for `run` list only the flags that they add. */
async function commandTables(): Promise<readonly Table[]> {
  const { commands } = await buildProgram(undefined, processTerminal(), entryFile('models/index'), () => undefined);
  const flagsOf = (name: string): string[] =>
    commands.find((command) => command.name() === name)!.options.flatMap(({ long, hidden }) => (hidden ? [] : long!));
  const rows = commands.map((command) => {
    const name = command.name();
    const inherited = ['live', 'maelstrom', 'campaign'].includes(name) ? flagsOf('run') : [];
    const flags = flagsOf(name).filter((flag) => !inherited.includes(flag));
    return [quoted([name]), command.summary(), quoted(flags)];
  });
  return [[['command', 'purpose', 'flags'], ...rows]];
}

function faultTables(): readonly Table[] {
  const kinds = FAULTS.map(({ kind, action, end }) => [
    quoted([kind]),
    end === undefined ? action : `${action}. At its end, ${end}`,
  ]);
  return [
    [['preset', 'faults'], ...PRESETS.map(({ name, description }) => [quoted([name]), description])],
    [['kind', 'effect'], ...kinds],
  ];
}

function scheduleTables(): readonly Table[] {
  return [[['schedule', 'effect'], ...SCHEDULE_PARTS.map(({ name, description }) => [quoted([name]), description])]];
}

async function storeTables(): Promise<readonly Table[]> {
  const rows = [['store', 'variants that hold', 'variants that are violated']];
  for (const store of STORE_NAMES) {
    const variants = [...(await loadTests(storeFile(store)))];
    const namesOf = (verdict: string): string =>
      quoted(variants.flatMap(([name, { expect }]) => (expect === verdict ? name : [])));
    rows.push([quoted([store]), namesOf('holds'), namesOf('violated')]);
  }
  return [rows];
}

function workloadTables(): readonly Table[] {
  return [[['workload', 'operations', 'guarantees'], ...CATALOGUE.map(workloadRow)]];
}

function workloadRow({ name, aliases = [], options, create }: CatalogueEntry): readonly string[] {
  // Two workloads have a required option, whose value doesn't affect their row.
  const { operations, guarantees } = create({
    ...(options.includes('ttlMillis') && { ttlMillis: 1 }),
    ...(options.includes('maxStaleness') && { maxStaleness: { versions: 1 } }),
  });
  return [quoted([name, ...aliases]), quoted(Object.keys(operations)), quoted(guarantees.map((one) => one.name))];
}

function quoted(names: readonly string[]): string {
  return names.map((name) => `\`${name}\``).join(', ');
}
