// The help and the docstrings mark the same things as experimental as the policy does.
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runCliHere } from '../../helpers/run-cli-here.ts';

const POLICY = readFileSync('docs/reference/stability.md', 'utf8');
const ROWS = POLICY.match(/^\|.*/gm)!;

const findAll = (text: string, pattern: RegExp): string[] => [...text.matchAll(pattern)].map(([, name]) => name!);
const namesIn = (column: number): string[] => ROWS.flatMap((row) => findAll(row.split('|')[column]!, /`(.*?)`/g));

const { out } = await runCliHere('--help');
const OTHERS = /^More commands: (.*)/m.exec(out)![1]!;
const COMMANDS = [...findAll(out, /^ {2}(?!help)([a-z]+) {2}/gm), ...findAll(OTHERS, /(\w+)/g)];
const EXPERIMENTAL = findAll(OTHERS, /(\w+)\*/g);

test('the policy lists every other command as stable', () => {
  const [, listed = ''] = /^- The commands ([^.]*)/m.exec(POLICY)!;
  expect(new Set(findAll(listed, /`(\w+)`/g))).toEqual(new Set(COMMANDS).difference(new Set(EXPERIMENTAL)));
});

test.each(['README.md', ...globSync('docs/tutorials/*.md')])('%s uses only stable commands', (page) => {
  const used = findAll(readFileSync(page, 'utf8'), /(?:npx |`)capcheck (\w+)/g);
  expect(used.filter((command) => EXPERIMENTAL.includes(command))).toEqual([]);
});

test('commands and flags', async () => {
  const marked = new Set(EXPERIMENTAL);
  for (const command of COMMANDS) {
    const { out: help } = await runCliHere(command, '--help');
    expect(help.includes('This command is experimental'), command).toBe(marked.has(command));
    for (const flag of findAll(help, /^ {2}(--[\w-]+).* experimental:/gm)) marked.add(flag);
  }
  expect(marked).toEqual(new Set(namesIn(2)));
});

/** The functions that a file of src/api exports, and whose docstrings have the tag. */
function markedFunctions(entry: string): string[] {
  const sources = findAll(readFileSync(join('src/api', entry), 'utf8'), /from '(.*)'/g);
  const code = [...new Set(sources)].map((path) => readFileSync(join('src/api', path), 'utf8')).join('');
  const exported = new Set(readFileSync(join('src/api', entry), 'utf8').match(/\b\w+(?=,| \})/g));
  return findAll(code, /@experimental(?:(?!\*\/)[^])*\*\/\nexport function (\w+)/g).filter((name) =>
    exported.has(name),
  );
}

test('functions', async () => {
  const others = ['clients', 'Runner', 'capcheck/systems'];
  const workloads = markedFunctions('workloads.ts').map((name) => `workloads.${name}`);
  expect([...markedFunctions('index.ts'), ...workloads, ...others].sort()).toEqual(namesIn(3).sort());
  expect(markedFunctions('clients.ts').sort()).toEqual(Object.keys(await import('../../../src/api/clients.ts')).sort());
});
