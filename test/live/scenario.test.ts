import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runBuiltCli } from '../helpers/run-built-cli.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

/** A log on one server: `POST /VALUE` appends and returns the offset, `GET /` returns all. */
const SERVER = `
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
const [address, file] = process.argv.slice(2);
const log = file !== undefined && existsSync(file) ? readFileSync(file, 'utf8').trim().split(' ').map(Number) : [];
createServer(({ method, url }, response) => {
  if (method === 'GET') return response.end(JSON.stringify(log));
  const value = Number(url.slice(1));
  if (file !== undefined) appendFileSync(file, value + ' ');
  response.end(String(log.push(value) - 1));
}).listen(8080, address);
`;

const STORE = `
import { resolve } from 'node:path';
import { defineStore } from 'capcheck';
export default defineStore({
  name: 'log',
  nodes: 1,
  electionMillis: 300,
  counterpart: 'kafka',
  settings: {
    file: { description: 'the log is in a file', expect: 'holds' },
    memory: { description: 'the log is in memory', expect: 'violated' },
  },
  command: ({ bind }, _nodes, setting) => ({
    run: 'node',
    args: [resolve('server.mjs'), bind, ...(setting === 'file' ? ['log'] : [])],
  }),
  async connect({ address }) {
    const ask = async (path: string, method: string) => (await fetch('http://' + address + ':8080/' + path, { method })).json();
    await ask('', 'GET');
    return {
      partitions: 1,
      append: (_partition, value) => ask(String(value), 'POST'),
      readLogs: async () => [[...(await ask('', 'GET')).entries()]],
    };
  },
});
`;

const SCENARIO = {
  format: 'capcheck-scenario/1',
  name: 'restart',
  description: 'a server is killed and started again',
  system: 'kafka',
  workload: { operations: 100 },
  steps: [{ at: '2s', for: '2s', fault: 'crash', target: { servers: ['n1'] } }],
};

test.each([
  { setting: 'file', code: 0, says: /no-lost-record: holds/ },
  {
    setting: 'memory',
    code: 1,
    says: /no-lost-record: violated.*no lost record is violated by the real store, but by the model in none of 20 runs/s,
  },
])('a scenario runs on a store and on its model: $setting', async ({ setting, code, says }) => {
  const cwd = temporaryFolder();
  writeFileSync(join(cwd, 'log.ts'), STORE);
  writeFileSync(join(cwd, 'server.mjs'), SERVER);
  writeFileSync(join(cwd, 'restart.json'), JSON.stringify(SCENARIO));
  const flags = ['--setting', setting, '--scenario', 'restart.json', '--time', '3s'];
  const { out, err, ...ended } = await runBuiltCli(['live', './log.ts', ...flags], { cwd });
  expect(ended.code, err).toBe(code);
  expect(err).toContain('crash {"targets":["n1"]}');
  expect(out).toMatch(says);
  expect(out).toContain('log and its model kafka:');
  const page = join(cwd, 'reports', 'live', `log-${setting}`, 'counterpart.html');
  expect(existsSync(page) && readFileSync(page, 'utf8')).toContain('no lost record');
});
