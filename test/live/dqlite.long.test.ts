import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { hasProgram, whyNoNamespaces } from '../../src/services/support/machine.ts';
import { runCliHere } from '../helpers/run-cli-here.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const FILE = fileURLToPath(new URL('../../examples/dqlite/append.ts', import.meta.url));

test('the dqlite example holds while a member is replaced', async (context) => {
  context.skip(!hasProgram('dqlite-demo') || whyNoNamespaces() !== undefined, 'requires go-dqlite and namespaces');
  const { code, out } = await runCliHere(
    'live',
    FILE,
    '--faults',
    'replacement',
    '--time-limit',
    '14',
    '--out',
    temporaryFolder(),
  );
  expect(out).toMatch(/strict-serializable +holds/);
  expect(code).toBe(0);
});
