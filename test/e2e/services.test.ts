import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from 'vitest';
import { runBuiltCli } from '../helpers/run-built-cli.ts';
import { inFullRun } from '../helpers/scale.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const BUGGY = resolve('test/fixtures/services/ids.ts');

test('run finds the bug of a service, and the printed command replays it in a new process', async () => {
  const cwd = temporaryFolder();
  const found = await runBuiltCli(['run', BUGGY, '--seeds', '1..3', '--workers', '1'], { cwd });
  expect(found).toMatchObject({ code: 1, out: expect.stringMatching(/unique-ids +violated/) });

  const [, command = ''] = /^reproduce: npx capcheck (.*)$/m.exec(found.out) ?? [];
  const [, caseFile = '', ...module] = command.split(' ');
  expect(module).toEqual(['--module', BUGGY]);
  expect(readFileSync(join(cwd, caseFile), 'utf8')).not.toContain('fixtures');
  const replayed = await runBuiltCli(command.split(' '), { cwd });
  expect(replayed).toMatchObject({ code: 1, out: expect.stringContaining('identical to the previous run') });

  const page = readFileSync(
    join(
      cwd,
      'reports',
      readdirSync(join(cwd, 'reports')).find((name) => name.startsWith('case-'))!,
    ),
    'utf8',
  );
  for (const part of ['<code>POST /ids</code>', '<code>200 OK 1</code>', '<code>issued 1</code>', '>ids.js:11<'])
    expect(page).toContain(part);
});

const STUCK = resolve('test/fixtures/services/stuck.ts');

test('a service that does not recover is shown with what it waits for, also on the page', async () => {
  const cwd = temporaryFolder();
  const { code, out } = await runBuiltCli(['run', STUCK, '--no-shrink', '--seeds', '1..2', '--workers', '1'], { cwd });
  const waits = /api waits for cache: .*BLPOP lock 0.* connections\. Clients wait for api: .*GET \/job/;
  expect([code, out]).toEqual([1, expect.stringMatching(waits)]);
  const page = readFileSync(join(cwd, /^report: (.*)$/m.exec(out)![1]!), 'utf8');
  expect(page.replaceAll(/<script.*?<\/script>/gs, '')).toMatch(waits);
  expect(page).toContain('The process ends after SIGTERM, with code 143.');
});

inFullRun(() => {
  test('so is a service that does not work without faults', async () => {
    const { code, err } = await runBuiltCli(['run', STUCK, '--variant', 'misspelled'], { cwd: temporaryFolder() });
    expect([code, err]).toEqual([254, expect.stringContaining('note: api waits for cache: "BLPOP lokc 0"')]);
  });
});
