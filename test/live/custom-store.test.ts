import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { hasProgram } from '../../src/live/machine.ts';
import { type Finished, runBuiltCli } from '../helpers/run-built-cli.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const PAGE = readFileSync(new URL('../../docs/how-to/live.md', import.meta.url), 'utf8');
/** The store that the page shows. */
const STORE = /^```ts\n(.*?defineStore.*?)^```$/ms.exec(PAGE)?.[1] ?? '';

/** Keeps values in memory, and knows of no other server. */
const SERVER = `
import { createServer } from 'node:http';
const values = new Map();
createServer(({ url }, response) => {
  const [, key, value] = url.split('/');
  if (value !== undefined) values.set(key, value);
  response.end(key === 'all' ? JSON.stringify([...values.values()].map(Number)) : (values.get(key) ?? 'null'));
}).listen(8080, process.argv[2]);
`;

function run(store: string, server: string, ...flags: readonly string[]): Promise<Finished> {
  const cwd = temporaryFolder();
  writeFileSync(join(cwd, 'my-store.ts'), store);
  writeFileSync(join(cwd, 'server.mjs'), server);
  return runBuiltCli(['live', './my-store.ts', '--time', '3s', ...flags], { cwd });
}

test('the documented store runs, and three unreplicated servers are not a linearizable register', async () => {
  const { code, out, err } = await run(STORE, SERVER, '--faults', 'none');
  expect(code, err).toBe(1);
  expect(out).toContain('linearizable register: violated');
});

test('one server is linearizable even when paused, and connections left open do not outlive the command', async () => {
  const alone = STORE.replace('electionMillis: 1_000', 'electionMillis: 500, nodes: 1, timeoutMillis: 300').replace(
    "await request('x', 'GET');",
    "await request('x', 'GET'); setInterval(() => undefined, 1_000);",
  );
  const { code, out, err } = await run(alone, SERVER, '--faults', 'pause');
  expect(code, err).toBe(0);
  expect(out).toContain('linearizable register: holds');
});

test('an in-memory server loses the elements of a set when it is killed', async () => {
  const set = STORE.replace('electionMillis: 1_000', 'electionMillis: 500, nodes: 1, timeoutMillis: 300')
    .replace('read: (key) => request(key,', "readAll: () => request('all',")
    .replace('write: (key, value) => request(`${key}/${value}`', 'add: (value) => request(`${value}/${value}`');
  const { code, out, err } = await run(set, SERVER, '--faults', 'crash');
  expect(code, err).toBe(1);
  expect(out).toContain('linearizable set: violated');
});

test.each([
  ['fetch(', 'fetsh(', /cannot connect to n1: ReferenceError: fetsh is not defined at .*my-store\.ts:10/],
  [
    'write: (key, value) => request(',
    'write: (key, value) => reqest(',
    /before any fault was injected: ReferenceError: reqest is not defined at/,
  ],
  ['read: ', 'reed: ', /matches no workload: expected the methods read and write .*; found reed, write$/m],
  ["'node'", "'nod'", /a server of n\d exited:\n.*nod: not found/],
  ['server.mjs', 'sever.mjs', /a server of n\d exited:\n.*Cannot find module '.*sever\.mjs'/s],
])('reports a bug in a store: %s as %s', async (right, wrong, message) => {
  const { code, out, err } = await run(STORE.replace(right, wrong), SERVER);
  expect({ code, out }).toEqual({ code: 254, out: '' });
  expect(err).toMatch(message);
});

/** Syncs each value to disk before it answers. */
const SYNCING = SERVER.replace(
  "import { createServer } from 'node:http';",
  "import { createServer } from 'node:http';\nimport { fsyncSync, openSync, writeSync } from 'node:fs';\nconst log = openSync('log', 'a');",
).replace(
  'if (value !== undefined) values.set(key, value);',
  `if (value !== undefined) {
    writeSync(log, value);
    try { fsyncSync(log); } catch { response.statusCode = 507; return response.end(); }
    values.set(key, value);
  }`,
);

test.runIf(hasProgram('strace'))('a server sees its syncs fail', async () => {
  const alone = STORE.replace('electionMillis: 1_000', 'electionMillis: 500, nodes: 1');
  const { out, err } = await run(alone, SYNCING, '--faults', 'sync-error');
  expect(err).toContain('sync-error');
  const [path = ''] = /^\S+history\.jsonl$/m.exec(out + err) ?? [];
  expect(readFileSync(path, 'utf8')).toContain('status 507');
});
