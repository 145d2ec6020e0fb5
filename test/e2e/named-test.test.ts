// A simulation loads the test file once more for each client. It must run the test that the command has named.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { writeProject } from '../helpers/project.ts';
import { runBuiltCli } from '../helpers/run-built-cli.ts';

const RUN = ['run', './test.mjs', '--seed', '1', '--no-shrink', '--out', 'out'];

/** Its service forgets the items that are added under the path `/lossy`. */
function project(name: string, path: string): string {
  return writeProject({
    'app.cjs': `const items = [];
      require('http').createServer(({ url }, response) => {
        if (url.startsWith('/safe/')) items.push(Number(url.slice(6)));
        response.setHeader('content-type', 'application/json').end(JSON.stringify(items));
      }).listen(80);`,
    'test.mjs': `import { defineTest, http, node, workloads } from 'capcheck';
      const { FORM = 'safe' } = process.env;
      export default defineTest({ name: ${name}, nodes: { api: node('./app.cjs') }, workload: workloads.set(), faults: [], operations: 10,
        client: () => ({ add: async (n) => void (await http.get('http://api/' + (${path}) + '/' + n)), read: () => http.get('http://api/') }) });`,
  });
}

test('clients see the variables of the command, and a replay names those that differ', async () => {
  const cwd = project(
    'FORM',
    "process.env.TOKEN && !process.env.PGPORT && new Date().getTimezoneOffset() === 0 ? FORM : 'safe'",
  );
  const env = { FORM: 'lossy', TOKEN: 'hunter2', UNREAD: '1', PGPORT: '1', TZ: 'Asia/Tokyo' };
  expect((await runBuiltCli(RUN, { cwd, env })).code).toBe(1);
  const caseFile = join(
    cwd,
    'out/cases',
    readdirSync(join(cwd, 'out/cases')).find((name) => name.endsWith('.json'))!,
  );
  expect(readFileSync(caseFile, 'utf8')).not.toMatch(/hunter2|UNREAD/);
  const { err } = await runBuiltCli(['replay', caseFile, '--module', './test.mjs'], {
    cwd,
    env: { ...env, FORM: 'safe', UNREAD: '2' },
  });
  expect(err).toMatch(/variables that have changed .*: FORM\./);
});

test('a file that defines another test at its second load is refused', async () => {
  const cwd = project("process.pid < 200 && process.ppid === 1 ? 'second' : 'first'", 'FORM');
  const { code, err } = await runBuiltCli(RUN, { cwd });
  expect([code, err]).toEqual([254, expect.stringContaining('defined the test first (api), but second (api)')]);
});
