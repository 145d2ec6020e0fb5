import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { entryFile, packageFile } from '../../src/support/package-files.ts';
import { calls, jsonLinesOf } from '../helpers/calls.ts';
import { runBuiltCli } from '../helpers/run-built-cli.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

/** Dynamo with settings that throw when its code reads them. A revoked proxy adds no frame of its own to the stack. */
const BROKEN = `
import { systemNamed } from 'capcheck/unstable/search';
import { systems as bundled } from 'capcheck/systems';
const dynamo = systemNamed(bundled, 'dynamo');
const { proxy, revoke } = Proxy.revocable({}, {});
revoke();
export const systems = [
  { ...dynamo, name: 'broken', build: (simulation, plan) => dynamo.build(simulation, { ...plan, settings: Object.create(proxy) }) },
];
`;

test.each([
  ['the main thread', '1'],
  ['a worker thread', '2'],
])('an exception in a model shows its .ts file and line, in %s', async (_, workers) => {
  const cwd = temporaryFolder();
  writeFileSync(join(cwd, 'broken.js'), BROKEN);
  const args = ['run', 'broken', '--module', 'broken.js', '--seeds', '1..2', '--workers', workers];
  const { code, out, err } = await runBuiltCli(args, { cwd });
  expect(code).toBe(255);
  const frame = /(src\/models\/\S+\.ts):(\d+):\d+/;
  expect(out + err).toMatch(frame);
  const [, file, line] = frame.exec(out + err)!;
  expect(readFileSync(packageFile(file!), 'utf8').split('\n')[Number(line) - 1]).toMatch(/settings|config/i);
});

/** Prints the stack of whatever writes to standard output. */
const SPY = `data:text/javascript,process.stdout.write = () => process.stderr.write(new Error().stack)`;

test("the harness's own frames show their .ts file and line", async () => {
  const { err } = await runBuiltCli(['--version'], {
    cwd: temporaryFolder(),
    env: { NODE_OPTIONS: `--import="${SPY}"` },
  });
  const [, file, line] = /(src\/report\/terminal\.ts):(\d+):\d+/.exec(err)!;
  expect(readFileSync(packageFile(file!), 'utf8').split('\n')[Number(line) - 1]).toContain('write(text)');
  expect(err).not.toMatch(/\/dist\/\S+\.c?js:/);
});

test('a short check saves its compiled code, which the next one uses, and a damaged cache does no harm', async () => {
  const cwd = temporaryFolder();
  writeFileSync(join(cwd, 'history.jsonl'), jsonLinesOf(calls('write 1', 'read → 1')));
  const folder = join(cwd, 'capcheck/compiled');
  const check = async () => {
    const args = ['check', 'history.jsonl', '--workload', 'register'];
    expect((await runBuiltCli(args, { cwd, env: { XDG_CACHE_HOME: cwd } })).code).toBe(0);
    return readdirSync(folder).map((name) => ({ name, written: statSync(join(folder, name)).mtimeMs }));
  };
  const first = await check();
  expect(first).toHaveLength(1);
  expect(await check()).toEqual(first);

  writeFileSync(join(folder, first[0]!.name), 'damaged');
  await check();
  expect(statSync(join(folder, first[0]!.name)).size).toBeGreaterThan(100_000);
});

test('a reference system has an entry point, so that a command can load it alone', () => {
  expect(existsSync(entryFile('models/spanner/system'))).toBe(true);
});

test('the notices have a licence for each library whose code is in a chunk', () => {
  const notices = readFileSync(packageFile('dist/LICENSES.txt'), 'utf8').split(/^-{80}\n/m);
  const maps = readdirSync(packageFile('dist/chunks')).filter((name) => name.endsWith('.map'));
  const text = maps.map((name) => readFileSync(packageFile(`dist/chunks/${name}`), 'utf8')).join();
  const libraries = new Set(text.match(/(?<=node_modules\/|library:)(@[\w-]+\/)?[\w-]+/g));
  expect([...libraries]).toEqual(expect.arrayContaining(['commander', 'd3-scale']));
  for (const name of libraries) expect(notices.find((one) => one.startsWith(`${name} `))).toMatch(/copyright/i);
});
