import { fileURLToPath } from 'node:url';
import { describe, expect, type TestContext, test } from 'vitest';
import { loadTests } from '../../src/services/definition/tests/load-test.ts';
import { missingFor } from '../../src/services/live/doctor.ts';
import { runBuiltCli } from '../helpers/run-built-cli.ts';
import { inFullRun } from '../helpers/scale.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

async function live({ skip }: TestContext, fixture: string, ...flags: readonly string[]) {
  const file = fileURLToPath(new URL(`../fixtures/services/domain/${fixture}.ts`, import.meta.url));
  const [first] = (await loadTests(file)).values();
  const missing = missingFor(first!);
  skip(missing.length > 0, `requires ${missing.join(', ')}`);
  return runBuiltCli(['live', file, ...flags], { cwd: temporaryFolder() });
}

describe('live runs', () => {
  test.for([[], ['--proxies']])('a library reaches a fake over https, and charges twice %s', async (flags, context) => {
    const { code, out, err } = await live(context, 'shop', '--variant', 'forgetful', '--faults', 'none', ...flags);
    expect(code, err).toBe(1);
    expect(out).toMatch(/charged-once violated.*duplicate.*"telemetry.example.com" could not be resolved/s);
  });

  inFullRun(() => {
    test('writes that never work again violate recovery', async (context) => {
      const { out } = await live(context, 'stale-lock', '--variant', 'locked');
      expect(out).toContain('The operation write no longer worked');
    });
  });

  test('a retry shows a duplicate, and the next test of the array still drains its queue', async (context) => {
    const { code, out } = await live(context, 'mailbox');
    expect(out).toMatch(/mailbox\/late-key: .*no-message-is-duplicated violated.*mailbox\/correct: holds/s);
    expect(code).toBe(1);
  });

  test('inputs use earlier results', async (context) => {
    const { out } = await live(context, 'tallies', '--variant', 'correct', '--faults', 'none', '--time-limit', '1');
    expect(out).toMatch(/no-increment-is-lost +holds.*linearizable-model +holds/s);
  });

  test('invariants get the rows of a query and the effects of clients', async (context) => {
    const { out } = await live(context, 'rows', '--verbose');
    expect(out).toMatch(/the-query-sees-all-operations +holds/);
  });
});
