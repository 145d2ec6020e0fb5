import { expect, test } from 'vitest';
import { paste } from '../helpers/printed-commands.ts';

const FILE = 'test/fixtures/live/requirements.ts';

test.each([
  [FILE, 254, 'no, missing no-such-server'],
  [`${FILE} --variant installed`, 0, 'requirements: yes'],
  [`${FILE} --variant instaled`, 254, 'unknown variant "instaled"'],
  ['--variant installed', 254, '--variant requires a test file or a store'],
  [`${FILE} --json`, 254, '--json cannot be used with --doctor'],
  ['test/fixtures/live/register.ts', 0, 'role n: not checked'],
  ['', 0, 'etcd: '],
])('live --doctor %s exits with %i', async (args, code, message) => {
  expect(await paste('.', `npx capcheck live --doctor ${args}`)).toEqual({
    code,
    output: expect.stringContaining(message),
  });
});
