import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { writeProject } from '../helpers/project.ts';
import { runBuiltCli } from '../helpers/run-built-cli.ts';

/** Runs `test.mjs`, and returns all that the command has printed and written. */
async function publishedBy(files: Record<string, string>, code: number, env = {}): Promise<string> {
  const cwd = writeProject(files);
  const result = await runBuiltCli(['run', 'test.mjs', '--seed', '1', '--faults', 'none', '--no-shrink'], { cwd, env });
  expect(result.code, result.err).toBe(code);
  const written = readdirSync(cwd, { recursive: true, encoding: 'utf8' }).filter(
    (name) => !(name in files) && statSync(join(cwd, name)).isFile(),
  );
  return [result.out, result.err, ...written.map((name) => readFileSync(join(cwd, name), 'utf8'))].join('\n');
}

/** Every id is the same, so the test fails and writes its report. */
const program = (secrets: string) => ({
  'node.mjs': `import { createInterface } from 'node:readline';
    console.error('starting with', process.env.API_TOKEN, process.argv[3], 'OWNVALUE');
    for await (const line of createInterface({ input: process.stdin })) {
      const { src, dest, body } = JSON.parse(line);
      const reply = { type: body.type + '_ok', in_reply_to: body.msg_id, id: process.env.API_TOKEN };
      console.log(JSON.stringify({ src: dest, dest: src, body: reply }));
    }`,
  'test.mjs': `import { defineTest, maelstromNode } from 'capcheck';
    const n = maelstromNode('./node.mjs', { args: ['--password', 'MADEUP-argument-1'] });
    export default defineTest({ nodes: { n }, workload: 'unique-ids', secrets: ${secrets} });`,
});

test('a Maelstrom program is redacted like a service', async () => {
  const env = { API_TOKEN: 'MADEUP-token-1' };
  const published = await publishedBy(program(`{ values: ['OWNVALUE'] }`), 1, env);
  expect(published).not.toMatch(/MADEUP|OWNVALUE/);
  expect(published).toMatch(/starting with( redacted0\w+){3}/);
  expect(await publishedBy(program('false'), 1, env)).toContain('starting with MADEUP-token-1');
});

test('a key is hidden whatever its variable is called, also if a file has it', async () => {
  const files = {
    '.env': 'SMTP_PASSWORD="MADEUP-in-a-file"',
    'server.cjs': `const [, password] = require('fs').readFileSync('.env', 'utf8').split('"');
      console.error('rejected', process.env.PAYMENTS, process.env.MAPS, password);
      require('http').createServer((_, response) => response.end('1')).listen(3000);`,
    'test.mjs': `import { defineTest, http, node, workloads } from 'capcheck';
      const env = { PAYMENTS: 'sk_' + 'live_MADEUP51H', MAPS: 'MADEUP0a1b2c3d4e5f6g' };
      export default defineTest({ nodes: { api: node('./server.cjs', { env }) }, workload: workloads.uniqueIds(),
        client: () => ({ generate: () => http.post('http://api:3000/ids', {}) }) });`,
  };
  const published = await publishedBy(files, 1);
  expect(published).not.toContain('MADEUP');
  expect(published).toMatch(/rejected( redacted0\w+){3}/);
});

test('an error of a test file that does not load is redacted', async () => {
  const files = { 'test.mjs': `throw new Error('cannot use ' + process.env.API_TOKEN);` };
  expect(await publishedBy(files, 254, { API_TOKEN: 'MADEUP-token-1' })).toMatch(/cannot use redacted0\w+/);
});
