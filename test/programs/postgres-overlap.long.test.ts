import { resolve } from 'node:path';
import { expect, test } from 'vitest';
import { programPath } from '../../src/services/stores/postgres/programs.ts';
import { requireProgram, runScript } from '../helpers/run-script.ts';

requireProgram(programPath('postgres'));

test('statements of PostgreSQL overlap under the supervisor', async () => {
  const { code, text } = await runScript(resolve('test/fixtures/services/next-number.ts'), 'unlocked');
  expect(text).toMatch(/unique-ids +violated/);
  expect(code).toBe(1);
});
