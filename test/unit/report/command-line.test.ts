import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { caseCommand } from '../../../src/report/command-line.ts';
import { codeVersion } from '../../../src/search/cases/code-version.ts';
import { loadCatalogue } from '../../../src/services/load-catalogue.ts';

test('a plain path is not quoted', () => {
  expect(caseCommand({}, 'replay', 'reports/cases/a-b_1.json')).toBe('npx capcheck replay reports/cases/a-b_1.json');
});

test.each(["it's; rm -rf $HOME.json", '-rf', 'a b\n`id`.json', '"$(id)"'])('a shell takes %j as one word', (path) => {
  const command = caseCommand({}, 'replay', path).replace('npx capcheck replay', "printf '%s'");
  const expected = path.startsWith('-') ? `./${path}` : path;
  expect(execFileSync('/bin/sh', ['-c', command], { encoding: 'utf8' })).toBe(expected);
});

test('two catalogues in one process each keep their own file and code version', async () => {
  const files = ['examples/quorum-register.ts', 'examples/runner.ts'];
  const systems = await Promise.all(files.map(async (file) => (await loadCatalogue([file])).systems[0]!));
  expect(systems.map((system) => caseCommand(system, 'replay', 'a.json'))).toEqual(
    files.map((file) => `npx capcheck replay a.json --module ${file}`),
  );
  expect(new Set([...systems, {}].map(codeVersion)).size).toBe(3);
});
