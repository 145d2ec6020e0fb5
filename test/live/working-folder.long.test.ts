import { expect, test } from 'vitest';
import { writeProject } from '../helpers/project.ts';
import { runBuiltCli } from '../helpers/run-built-cli.ts';

const FILES = {
  'backend/word': 'here',
  'backend/server.cjs': `const word = require('fs').readFileSync('word');
    require('http').createServer((_, response) => response.end(word)).listen(3000);`,
  'test.mjs': `import { command, defineTest, http, node, workloads } from 'capcheck';
    const cwd = './backend';
    export default defineTest({
      nodes: { a: node('./backend/server.cjs', { cwd }), b: command(['node', 'server.cjs'], { cwd }) },
      async setup() { throw new Error((await http.get('http://a:3000')) + ' and ' + (await http.get('http://b:3000'))); },
      workload: workloads.healthCheck(),
      client: () => ({ check() {} }),
    });`,
};

test.each(['run', 'live', 'live --proxies'])('%s starts services in their cwd', async (command) => {
  const args = [...command.split(' '), 'test.mjs', '--seed', '1', '--faults', 'none'];
  expect((await runBuiltCli(args, { cwd: writeProject(FILES) })).err).toContain('here and here');
});
