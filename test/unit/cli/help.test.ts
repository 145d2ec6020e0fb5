import { expect, test } from 'vitest';
import { runCliHere } from '../../helpers/run-cli-here.ts';

const { out } = await runCliHere('--help');
const NAMES = [...out.matchAll(/^ {2}([a-z]+) {2}/gm)].flatMap(([, name = '']) => (name === 'help' ? [] : [name]));

test('every command has help', () => {
  expect(NAMES.length).toBeGreaterThan(10);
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
