// The clients and options that no bundled test simulates.
import { resolve } from 'node:path';
import { describe, expect, test } from 'vitest';
import { programPath } from '../../src/services/stores/postgres/programs.ts';
import { requireProgram, runScript } from '../helpers/run-script.ts';

describe.each([
  ['own-command', 'redis-server'],
  ['postgres-registers', programPath('postgres')],
  ['mysql-registers', 'mariadbd'],
])('%s', (variant, program) => {
  requireProgram(program);

  test('holds on one server', async () => {
    const { code, text } = await runScript(resolve('test/fixtures/clusters/clients.ts'), variant);
    expect(code, text).toBe(0);
  });
});
