import { expect, test } from 'vitest';
import { buildProgram } from '../../../src/cli/program.ts';
import { processTerminal } from '../../../src/report/terminal.ts';
import { entryFile } from '../../../src/support/package-files.ts';
import { runCliHere } from '../../helpers/run-cli-here.ts';

const { out } = await runCliHere('--help');
const { commands } = await buildProgram('--help', processTerminal(), entryFile('models/index'), () => undefined);
const NAMES = commands.map((command) => command.name());

test('the help describes the daily commands, and names all others in one line', () => {
  const daily = [...out.matchAll(/^ {2}(?!help)([a-z]+) {2}/gm)].map(([, name]) => name);
  const [line, others = ''] = /^More commands: (.*)/m.exec(out)!;
  expect(daily).toEqual(['init', 'run', 'live', 'check', 'replay', 'shrink', 'explain', 'report', 'list', 'tour']);
  expect([...daily, ...others.match(/\w+/g)!]).toEqual(NAMES);
  expect(line.length).toBeLessThanOrEqual(80);
});

test('"help" also explains a command that the help only names', async () => {
  expect((await runCliHere('help', 'merge')).out).toContain('Usage: capcheck merge');
});

test.each(NAMES)('the examples of %s use only documented options', async (name) => {
  const { code, out: help } = await runCliHere(name, '--help');
  const [explained = '', given = ''] = help.split('\nExamples:\n');
  const examples = given.trim().split('\n');
  expect(code).toBe(0);
  expect(help).not.toContain('undefined');
  for (const example of examples) {
    expect(example.trim()).toMatch(new RegExp(`^capcheck ${name}\\b`));
    for (const [option] of example.matchAll(/--[\w-]+/g))
      expect(explained).toMatch(new RegExp(`^  (\\S+, )?${option}[ ,]`, 'm'));
  }
});

test.each(['--bin', '--rate', '--latency', '--node-count'])(
  '%s is listed by maelstrom, and not by run',
  async (flag) => {
    const entry = new RegExp(`^  ${flag} `, 'm');
    expect((await runCliHere('maelstrom', '--help')).out).toMatch(entry);
    expect((await runCliHere('run', '--help')).out).not.toMatch(entry);
  },
);
