import { resolve } from 'node:path';
import { expect, test } from 'vitest';
import { programPath } from '../../src/services/stores/postgres/programs.ts';
import { requireProgram, runScript } from '../helpers/run-script.ts';

requireProgram(programPath('postgres'));

test('PostgreSQL with settings has the faults of sessions, and the writes that they hit have no effect', async () => {
  const { code, text, history, results } = await runScript(
    resolve('test/fixtures/live/user-stores.ts'),
    'with-settings',
    { at: '1s', for: '1s', fault: 'terminated-session', with: { perMillion: 1_000_000 } },
    { at: '4s', for: '1s', fault: 'read-only' },
  );
  expect(code, text).toBe(0);
  for (const message of ['due to administrator command', 'in a read-only transaction']) {
    const hit = history.filter(({ f, error }) => f === 'add' && JSON.stringify(error ?? '').includes(message));
    expect(hit, message).not.toEqual([]);
    for (const { value } of hit) expect(results.findLast(Array.isArray)).not.toContain(value);
  }
});
