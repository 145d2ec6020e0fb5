import { resolve } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { Step } from '../../src/nemesis/scenario.generated.ts';
import { programPath } from '../../src/services/stores/postgres/programs.ts';
import { requireProgram, runScript } from '../helpers/run-script.ts';

describe('PostgreSQL with standbys', () => {
  requireProgram(programPath('postgres'));
  const failOver: Step = { at: '2s', for: '1s', fault: 'fail-over', target: 'primaries' };

  test("keeps synchronous commits in a failover, with a user's schema and URL", async () => {
    const { code, text } = await runScript(resolve('test/fixtures/live/user-stores.ts'), 'with-standbys', failOver);
    expect(code, text).toBe(0);
  });

  test('loses asynchronous commits', async () => {
    const { code, text } = await runScript('postgres', 'asynchronous-standby', failOver);
    expect(text).toMatch(/no-lost-commit +violated/);
    expect(code).toBe(1);
  });
});
