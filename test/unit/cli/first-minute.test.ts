import { expect, test } from 'vitest';
import { runCliHere } from '../../helpers/run-cli-here.ts';
import { temporaryFolder } from '../../helpers/temporary-folder.ts';

const run = async (...args: readonly string[]): Promise<string> =>
  (await runCliHere('run', ...args, '--workers', '1', '--out', temporaryFolder())).out;

test('the result of a model defines its prices and the scope of its choice', async () => {
  const out = await run('dynamo', '--faults', 'split-brain', '--seeds', '1..2');
  expect(out).toMatch(/resurrected-items: \d+ of \d+ \(price: removed items that reappear/);
  expect(out).toMatch(/all answered[^]*\n +scope of its CAP choice: All reads and writes/);
});

test('a fault that chooses its server later is not reported as one without targets', async () => {
  const out = await run('geo', '--faults', 'mid-write-power-loss', '--seed', '1');
  expect(out).toMatch(/liveness +holds/);
  expect(out).not.toContain('skipped');
});
