import { expect, test } from 'vitest';
import * as checkOptions from '../../../../src/cli/options/check-options.ts';
import * as runOptions from '../../../../src/cli/options/run-options.ts';
import { OPTIONS, parseFlags } from '../../../../src/cli/options/table.ts';
import * as testOptions from '../../../../src/cli/options/test-options.ts';
import * as toolOptions from '../../../../src/cli/options/tool-options.ts';
import { buildProgram } from '../../../../src/cli/program.ts';
import { flagOf } from '../../../../src/history/text/plain-text.ts';
import type { Terminal } from '../../../../src/report/terminal.ts';
import { BUNDLED_MODULE } from '../../../helpers/bundled.ts';
import { runCliHere } from '../../../helpers/run-cli-here.ts';

const { commands } = await buildProgram(undefined, {} as Terminal, BUNDLED_MODULE, () => undefined);
const ACCEPTED = commands.flatMap((command) =>
  command.options.filter(({ hidden }) => !hidden).map((option) => ({ command: command.name(), option })),
);

function findRepeated(names: readonly string[]): readonly string[] {
  return names.filter((name, i) => names.indexOf(name) < i);
}

/** The headings of a help text, each with the commands or long flags under it. */
async function readSections(...argv: readonly string[]): Promise<Record<string, readonly string[]>> {
  const { out } = await runCliHere(...argv, '--help');
  const sections = [...out.matchAll(/^(\S.*):\n((?: .*\n)+)/gm)].map(([, heading, body = '']) => [
    heading,
    [...body.matchAll(/^ {2}(?:-\S+, )?(\S+)/gm)].map(([, name]) => name),
  ]);
  return Object.fromEntries(sections) as Record<string, readonly string[]>;
}

test('each option and each spelling of a flag is declared once', () => {
  const tables = Object.entries({ ...checkOptions, ...runOptions, ...testOptions, ...toolOptions }).flatMap(
    ([name, table]) => (name.endsWith('_OPTIONS') ? [table] : []),
  );
  expect(tables.flatMap((table) => Object.keys(table))).toHaveLength(Object.keys(OPTIONS).length);
  expect(findRepeated(tables.flatMap((table) => Object.keys(table)))).toEqual([]);
  expect(findRepeated(Object.values(OPTIONS).flatMap(({ flags }) => flags.match(/(?<!\S)-[\w-]+/g)!))).toEqual([]);
});

test('the commands accept exactly the flags of the table, under the names by which they read them', () => {
  const accepted = new Set(ACCEPTED.map(({ option }) => `${option.attributeName()}: ${option.flags}`));
  expect(accepted).toEqual(new Set(Object.entries(OPTIONS).map(([name, { flags }]) => `${name}: ${flags}`)));
});

test.each([
  ['workers', 'invalid --workers "x": expected an integer from 1 to 256.'],
  ['ops', 'invalid --ops "x": expected an integer from 1 to 100000.'],
  ['maxTime', 'invalid --max-time "x": expected a duration such as 90s, 10m or 1.5h, up to 500h.'],
])('every command rejects an invalid value of %s with the same message', async (name, message) => {
  const having = ACCEPTED.filter(({ option }) => option.attributeName() === name).map(({ command }) => command);
  expect(having.length).toBeGreaterThan(2);
  for (const command of commands.filter((one) => having.includes(one.name()))) {
    const args = command.registeredArguments.filter(({ required }) => required).map(() => 'argument');
    const result = await runCliHere(command.name(), ...args, flagOf(name), 'x');
    expect(result, command.name()).toEqual({ code: 254, out: '', err: `capcheck: ${message}\n` });
  }
});

test('durations are parsed to milliseconds; only the flags shared with Jepsen take bare seconds', () => {
  const flags = parseFlags({ timeLimit: '30', recovery: '0', pace: '5ms', maxTime: '2m' });
  expect(flags).toEqual({ timeLimit: 30_000, recovery: 0, pace: 5, maxTime: 120_000 });
  expect(() => parseFlags({ pace: '5' })).toThrow('invalid --pace "5"');
});

test('a list of faults has one spelling, whatever its separators and repetitions', () => {
  for (const faults of ['partition,crash', 'partition+crash', ' partition, crash crash'])
    expect(parseFlags({ faults })).toEqual({ faults: 'partition+crash' });
});

test('the help of run groups its flags, with those for models first', async () => {
  const sections = await readSections('run');
  const groups = Object.keys(sections);
  expect(groups.slice(0, 4)).toEqual(['Arguments', 'Systems and faults', 'Seeds and search', 'Output']);
  expect(sections).toMatchObject({
    'Systems and faults': expect.arrayContaining(['--variant', '--faults', '--module']),
    'Seeds and search': expect.arrayContaining(['--seeds', '--workers', '--max-time']),
    'Tests of real software': expect.arrayContaining(['--live', '--time-limit']),
    'Atomicity tests': ['--select', '--touching', '--exhaustive', '--update-baseline'],
  });
});

test.each(['report', 'merge', 'worker', 'maelstrom'])('%s lists no flag of live runs or experiments', async (name) => {
  const listed = Object.values(await readSections(name)).flat();
  expect(listed).toContain('--help');
  for (const flag of ['--live', '--pace', '--proxies', '--archive-data', '--select', '--touching', '--exhaustive'])
    expect(listed).not.toContain(flag);
});

test.each(['--clients', '--time-limit', '--select'])('report refuses %s, which each case records', async (flag) => {
  const { code, err } = await runCliHere('report', 'folder', flag, '3');
  expect(code).toBe(254);
  expect(err).toContain(`unknown option "${flag}"`);
});
