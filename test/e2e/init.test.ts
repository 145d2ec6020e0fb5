import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { expect, onTestFinished, test, vi } from 'vitest';
import { runCli } from '../../src/cli/run-cli.ts';
import { loadTests } from '../../src/services/definition/tests/load-test.ts';
import { INIT_STORE_NAMES } from '../../src/services/init/service.ts';
import { entryFile } from '../../src/support/package-files.ts';
import { writeProject } from '../helpers/project.ts';
import { runCliIn } from '../helpers/run-cli-here.ts';

const ANSWERS = { start: 'node server.js', port: '3000', stores: 'none', path: '/health' };

async function init(flags: Record<string, string>, files: Record<string, string> = {}) {
  const cwd = writeProject({ 'server.js': '', ...files });
  const argv = Object.entries({ ...ANSWERS, ...flags }).map(([name, value]) => `--${name}=${value}`);
  const result = await runCliIn(cwd, ['init', ...argv]);
  const file = join(cwd, 'capcheck.ts');
  return { ...result, file, text: existsSync(file) ? readFileSync(file, 'utf8') : undefined };
}

test('the test loads with every store, and with quotes and line breaks in a value', async () => {
  const { file, text } = await init({ stores: INIT_STORE_NAMES.join(), env: 'KEY=\'"`${x}\\\n' });
  const roles = [...(await loadTests(file)).values()].map(({ nodes }) => new Set(Object.keys(nodes)));
  const expected = new Set([...INIT_STORE_NAMES, 'api']);
  expect(roles).toEqual([expected, expected]);
  expect(text).toMatch(/DATABASE_URL: 'postgresql:.*\n +MARIADB_URL: 'mysql:/);
});

test.for<[string, object, string]>([
  ['tsx src/main.ts --fast', {}, "node('./src/main.ts', {\n    args: ['--fast'],"],
  ['npm start', { scripts: { start: 'node server.js' } }, "node('./server.js'"],
  ['npm start', { scripts: { start: 'node server.js', prestart: 'tsc' } }, "command(['npm', 'start']"],
  ['node --import=./hook.js server.js', {}, "command(['node', '--import=./hook.js', 'server.js']"],
  ['node server.js', { dependencies: { sharp: '*' } }, "command(['node', 'server.js']"],
  ['./serve --port $PORT', {}, "command(['sh', '-c', './serve --port $PORT']"],
  ['MODE=test ./serve', {}, "command(['sh', '-c', 'MODE=test ./serve']"],
])('starts %s in the package %j', async ([start, manifest, expected]) => {
  const { text } = await init({ start }, { 'package.json': JSON.stringify(manifest) });
  expect(text).toContain(`api: ${expected}`);
});

test.for<[Record<string, string>, string]>([
  [{ stores: 'postgress' }, 'Did you mean "postgres"?'],
  [{ schema: 'missing.sql', stores: 'postgres' }, 'does not exist'],
  [{ schema: '.', stores: 'redis' }, 'exactly one SQL database'],
  [{ env: 'KEY' }, 'NAME=VALUE'],
  [{ port: '3000', env: 'PORT=4000' }, 'contradicts port 3000'],
  [{ stores: 'redis', env: 'REDIS_URL=redis://localhost:6379' }, 'your own machine'],
  [{ start: ' ' }, 'empty'],
])('refuses %j, and writes nothing', async ([flags, message]) => {
  expect(await init(flags)).toMatchObject({ code: 254, err: expect.stringContaining(message), text: undefined });
});

test('keeps every store if --stores is repeated', async () => {
  const cwd = writeProject({});
  await runCliIn(cwd, ['init', '--start=./serve', '--port=80', '--path=/', '--stores=redis', '--stores=postgres']);
  expect(readFileSync(join(cwd, 'capcheck.ts'), 'utf8')).toMatch(/postgres\(\).*redis\(\)/s);
});

test('never overwrites a test', async () => {
  expect(await init({}, { 'capcheck.ts': 'mine' })).toMatchObject({ code: 254, text: 'mine' });
});

test('without a terminal, names the missing flags', async () => {
  const { err } = await runCliIn(writeProject({}), ['init', '--port=80']);
  expect(err).toContain('needs --start, --stores, --path');
});

test('in a terminal, asks for the missing flags until the answers are valid', async () => {
  const before = process.cwd();
  process.chdir(writeProject({}));
  onTestFinished(() => process.chdir(before));
  const stdin = Object.assign(Readable.from(['node app.js\neighty\n81\n/up\n']), { isTTY: true });
  vi.spyOn(process, 'stdin', 'get').mockReturnValue(stdin as typeof process.stdin);
  const print = vi.fn<(text: string) => void>();
  const terminal = {
    out: print,
    err: print,
    annotate: print,
    isInteractive: true,
    signal: new AbortController().signal,
  };
  expect(await runCli(['init', '--stores=redis'], terminal, entryFile('models/index'))).toBe(0);
  expect(print).toHaveBeenCalledWith(expect.stringContaining('invalid port "eighty"'));
  expect(readFileSync('capcheck.ts', 'utf8')).toMatch(/api:81'.*'\/up'.*redis\(\).*app\.js/s);
});
