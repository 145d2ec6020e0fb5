import { spawnSync } from 'node:child_process';
import { readFileSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect, test } from 'vitest';
import { writeProject } from '../helpers/project.ts';

test('simulate() fails its test if an asynchronous callback fails', () => {
  const cwd = writeProject({
    'late.test.mjs': `import { setTimeout as sleep } from 'node:timers/promises';
      import { systems } from ${JSON.stringify(resolve('dist/models/index.js'))};
      import { simulate } from ${JSON.stringify(resolve('dist/api/vitest.js'))};
      const system = systems.find(({ name }) => name === 'evcache');
      simulate('fails late', { system, seeds: [1, 1], operations: 10 }, async () => {
        await sleep(200);
        throw new Error('a late failure');
      });`,
  });
  symlinkSync(resolve('node_modules'), join(cwd, 'node_modules'));
  const args = [
    'node_modules/vitest/vitest.mjs',
    'run',
    '--reporter',
    'json',
    '--outputFile',
    'result.json',
    '--testTimeout',
    '0',
  ];
  spawnSync(process.execPath, args, { cwd });
  expect(JSON.parse(readFileSync(join(cwd, 'result.json'), 'utf8')).testResults[0].assertionResults).toMatchObject([
    { status: 'failed', failureMessages: [expect.stringContaining('a late failure')] },
  ]);
});
