import { existsSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { entryFile, packageFile } from '../../src/support/package-files.ts';
import { calls, jsonLinesOf } from '../helpers/calls.ts';
import { writeProject } from '../helpers/project.ts';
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

test('a damaged block in each file of the cache does no harm', async () => {
  const padding = `// ${'x'.repeat(20_000)}\nexport const long = '${'y'.repeat(20_000)}';\n`;
  const cwd = writeProject({
    'history.jsonl': jsonLinesOf(calls('write 1', 'read → 1')),
    'server.ts': `${padding}import { createServer } from 'node:http'; createServer((_, reply) => reply.end('1')).listen(80);`,
    'test.ts': `${padding}import { defineTest, http, node, workloads } from 'capcheck';
      export default defineTest({ nodes: { api: node('./server.ts') }, workload: workloads.healthCheck(),
        client: () => ({ check: () => http.get('http://api/') }) });`,
  });
  const cache = temporaryFolder();
  const commands = ['check history.jsonl --workload register', 'run test.ts --seed 1 --faults none --ops 10'];
  const expectPasses = async () => {
    for (const command of commands)
      expect(await runBuiltCli(command.split(' '), { cwd, env: { XDG_CACHE_HOME: cache } })).toMatchObject({ code: 0 });
  };
  await expectPasses();
  const files = readdirSync(cache, { recursive: true, encoding: 'utf8' }).filter(
    (name) => statSync(join(cache, name)).isFile() && statSync(join(cache, name)).size > 8192,
  );
  expect(new Set(files.map((name) => name.split('/')[1]))).toEqual(new Set(['node', 'compiled']));
  for (const name of files) {
    const bytes = readFileSync(join(cache, name));
    writeFileSync(join(cache, name), bytes.fill(0, bytes.length >> 1, (bytes.length >> 1) + 4096));
  }
  await expectPasses();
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
