import { resolve } from 'node:path';
import { describe, expect, test, type TestContext } from 'vitest';
import { requireHosts } from '../helpers/programs.ts';
import { runBuiltCli } from '../helpers/run-built-cli.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

async function perform({ signal }: TestContext, command: string, fixture: string, flags: string) {
  const args = [command, resolve(`test/fixtures/clusters/${fixture}.ts`), '--seeds', '1..1', ...flags.split(' ')];
  const { code, out, err } = await runBuiltCli(args, { cwd: temporaryFolder(), signal });
  return { code, text: out + err };
}

describe.for(['run', 'live'])('%s', (command) => {
  test.for([
    ['compaction', 'etcd'],
    ['defragmentation', 'etcd'],
    ['leader-transfer', 'etcd'],
    ['membership-change', 'etcd'],
    ['peer-removal', 'nats-server'],
  ] as const)('%s changes the state of %s', async ([fault, program], context) => {
    requireHosts(context, program);
    const { code, text } = await perform(context, command, 'maintenance', `--variant ${fault}`);
    expect(code, text).toBe(0);
  });

  test('a run whose only fault fails to start is vacuous', async (context) => {
    requireHosts(context, 'python3');
    const { code, text } = await perform(
      context,
      command,
      'members',
      '--variant replaced --faults refusal --time-limit 3s',
    );
    expect(text).toContain('vacuous');
    expect(code, text).toBe(2);
  });
});

test('a fault that never ends keeps later ones from overlapping, and the verdict open', async (context) => {
  requireHosts(context, 'python3');
  const { code, text } = await perform(context, 'run', 'members', '--variant replaced --faults endless,crash');
  expect(text).toContain('the fault endless on n did not end');
  expect(text).toContain('A fault was skipped');
  expect(code, text).toBe(2);
});

test('a membership change repeats exactly', async (context) => {
  requireHosts(context, 'etcd');
  const { code, text } = await perform(context, 'determinism', 'maintenance', '--variant membership-change');
  expect(code, text).toBe(0);
});
