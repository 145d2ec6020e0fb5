import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';

test('npm run soak -- input reads its files in a thread', () => {
  const out = execFileSync('npm', ['run-script', 'soak', '--', 'input', '20', '1', '1'], {
    encoding: 'utf8',
    stdio: 'pipe',
  });
  expect(out).toContain('20 files, 0 failed');
});
