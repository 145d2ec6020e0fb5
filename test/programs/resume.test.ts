import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runBuiltCli } from '../helpers/run-built-cli.ts';
import { requirePrograms } from '../helpers/run-variant.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const FILES = {
  'helper.py': '',
  'server.py': `import helper, http.server\nhttp.server.HTTPServer(('', 3000), http.server.SimpleHTTPRequestHandler).serve_forever()`,
  'settings.txt': '',
  'server.cjs': `require('fs').readFileSync('settings.txt');\nrequire('http').createServer((_, response) => response.end()).listen(3000);`,
};

test.for([
  [`command(['python3', '-B', 'server.py'])`, 'helper.py', ['python3']],
  [`node('./server.cjs')`, 'settings.txt', []],
] as const)('a campaign of %s is not resumed after a change to %s', async ([api, file, needs], context) => {
  requirePrograms(context, needs, 'run');
  const cwd = temporaryFolder(context.onTestFinished);
  for (const [name, text] of Object.entries(FILES)) writeFileSync(join(cwd, name), text);
  writeFileSync(
    join(cwd, 'test.ts'),
    `import { command, defineTest, http, node, workloads } from 'capcheck';
    export default defineTest({
      nodes: { api: ${api} },
      workload: workloads.healthCheck(),
      operations: 4,
      client: () => ({ check: () => http.get('http://api:3000/server.py') }),
    });`,
  );
  const resume = () => runBuiltCli('run test.ts --faults none --seeds 1..2 --workers 1 --resume'.split(' '), { cwd });
  expect([(await resume()).code, (await resume()).code]).toEqual([0, 0]);
  // The runs stay the same, so repeating one does not show the change.
  appendFileSync(join(cwd, file), '\n');
  expect(await resume()).toMatchObject({ code: 254, err: expect.stringContaining(`loaded file ${file} was`) });
});
