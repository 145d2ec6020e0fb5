import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test, type TestContext } from 'vitest';
import { hasProgram } from '../../src/services/support/machine.ts';
import { runBuiltCli } from '../helpers/run-built-cli.ts';
import { serverOf } from '../helpers/run-variant.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const FILE = resolve('test/fixtures/services/secrets/tests.ts');
const REPORTERS = ['console', 'github', 'junit=junit.xml', 'json=summary.json'].flatMap((one) => ['--reporter', one]);

/** Runs commands in a new folder, and searches all that they have printed and written. */
function openFolder({ skip, signal, onTestFinished }: TestContext) {
  skip(!hasProgram(serverOf('postgres')), 'requires PostgreSQL');
  const cwd = temporaryFolder(onTestFinished);
  let printed = '';
  const capcheck = async (...args: readonly string[]): Promise<number | null> => {
    const { code, out, err } = await runBuiltCli(args, { cwd, signal });
    printed += out + err;
    return code;
  };
  const files = (): readonly string[] =>
    readdirSync(cwd, { recursive: true, encoding: 'utf8' }).filter((file) => statSync(join(cwd, file)).isFile());
  return {
    capcheck,
    files,
    run: (command: string, variant: string, ...flags: readonly string[]) =>
      capcheck(command, FILE, '--variant', variant, '--seed', '1', '--faults', 'none', ...REPORTERS, ...flags),
    search(pattern: RegExp): readonly string[] {
      const texts = [['console', printed], ...files().map((file) => [file, readFileSync(join(cwd, file), 'latin1')])];
      return texts.flatMap(([place, text]) => [...new Set(text!.match(pattern))].map((found) => `${place}: ${found}`));
    },
  };
}

const SECRET = /CANARY\w*/g;
const PLACEHOLDER = /redacted0\w+/g;

test.for([
  ['run', 'atomic'],
  ['live', 'atomic'],
  ['run', 'counter'],
] as const)(
  'no secret is printed or written by %s of %s, or by the commands on its case',
  async ([command, variant], context) => {
    const { run, capcheck, files, search } = openFolder(context);
    expect(await run(command, variant, '--no-shrink')).toBe(1);
    const caseFile = files().find((file) => /(\/case|-none-1)\.json$/.test(file))!;
    const next =
      variant === 'atomic' ? ['explain'] : ['replay', '--trace', 'trace.jsonl', '--history', 'history.jsonl'];
    expect(await capcheck(...next, caseFile, '--module', FILE)).toBe(1);
    expect(search(SECRET)).toEqual([]);
    expect(search(PLACEHOLDER).join()).toContain('.html');
    expect(files().join()).not.toContain('data.tar.gz');
  },
);

test.for(['log', 'reply', 'setup'])('a search hides a secret that is named only in a %s', async (place, context) => {
  const { capcheck, search } = openFolder(context);
  const flags = ['--seeds', '1..2', '--faults', 'none', '--resumable', '--workers', '1', ...REPORTERS];
  expect(await capcheck('run', FILE, '--variant', `named-in-${place}`, ...flags)).toBe(1);
  expect(search(SECRET)).toEqual([]);
  expect(new Set(search(PLACEHOLDER).map((found) => found.split(': ')[1])).size).toBe(1);
  expect(search(PLACEHOLDER).join()).toMatch(/console.*junit\.xml/);
});

test('a value that is not a secret stays readable', async (context) => {
  const { run, search } = openFolder(context);
  expect(await run('run', 'unnamed', '--no-shrink')).toBe(1);
  expect(search(SECRET).join()).toMatch(/console.*junit\.xml/);
});

test.for(['run', 'live'])(
  'no secret is in the error or the logs if %s cannot start a service',
  async (command, context) => {
    const { run, search } = openFolder(context);
    expect(await run(command, 'failing')).toBe(254);
    expect(search(SECRET)).toEqual([]);
    expect(search(PLACEHOLDER).join()).toMatch(/console.*api\.log/);
  },
);

test('a user can ask for the secrets and the disks', async (context) => {
  const { run, files, search } = openFolder(context);
  expect(
    await run('live', 'unredacted', '--archive-data', '--time-limit', '1s', '--pace', '0', '--recovery', '0'),
  ).toBe(1);
  expect(search(SECRET).join()).toContain('api.log: CANARYlogged');
  expect(files().join()).toContain('data.tar.gz');
});
