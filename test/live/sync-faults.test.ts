import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { beginFault, type Injection } from '../../src/services/live/driver/faults.ts';
import { hasProgram } from '../../src/services/support/machine.ts';

// In this race, strace waits for the main thread, which cannot exit until strace has reaped the other threads.
test('a fault of syncs ends, even if its host is killed at the same moment', { timeout: 60_000 }, async (context) => {
  context.skip(!hasProgram('strace'), 'requires strace');
  for (let round = 0; round < 8; round++) {
    const host = spawn(process.execPath, ['-e', 'console.log("ready"); setInterval(() => {}, 1)']);
    context.onTestFinished(() => void host.kill('SIGKILL'));
    const exited = once(host, 'exit');
    await once(host.stdout, 'data');
    const injection = { cluster: { host: () => ({ pids: [host.pid] }) } } as unknown as Injection;
    const heal = await beginFault(injection, 'sync-error', { targets: ['api'] });
    await expect
      .poll(() => readFileSync(`/proc/${host.pid}/status`, 'utf8'), { timeout: 30_000 })
      .toMatch(/TracerPid:\s+[1-9]/);
    host.kill('SIGSTOP');
    host.kill('SIGKILL');
    await heal();
    expect(await exited).toEqual([null, 'SIGKILL']);
  }
});
