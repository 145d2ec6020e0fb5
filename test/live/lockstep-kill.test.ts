import { spawn } from 'node:child_process';
import { chmodSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { resolve } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { obstacleTo } from '../../src/hosts/lockstep/workspace.ts';
import { hasRealPostgres } from '../../src/stores/postgres/server.ts';
import { REDIS_SERVER } from '../../src/stores/redis/connection.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

const WAIT = { timeout: 300_000, interval: 20 };

/** The names of the processes that work in a folder. */
function processesIn(folder: string): string[] {
  return readdirSync('/proc').flatMap((pid) => {
    try {
      return readlinkSync(`/proc/${pid}/cwd`).startsWith(folder)
        ? readFileSync(`/proc/${pid}/comm`, 'utf8').trim()
        : [];
    } catch {
      return []; // Not a process, or it has exited.
    }
  });
}

test('a killed run leaves no process or folder of its real servers behind', async ({ skip }) => {
  skip(!hasRealPostgres() || obstacleTo(REDIS_SERVER) !== undefined, 'needs Linux, PostgreSQL, Redis and cc');
  const temporary = temporaryFolder();
  // Under root, PostgreSQL runs as another user.
  chmodSync(temporary, 0o755);
  const args = ['run', resolve('test/fixtures/services/real-stores.ts'), '--seeds', '1..10000', '--workers', '1'];
  const env = { ...process.env, TMPDIR: temporary };
  const run = spawn(process.execPath, [resolve('dist/cli/main.js'), ...args], {
    cwd: temporaryFolder(),
    env,
    stdio: 'ignore',
  });
  onTestFinished(() => void run.kill('SIGKILL'));

  await vi.waitFor(
    () => expect(processesIn(temporary)).toEqual(expect.arrayContaining(['postgres', 'redis-server'])),
    WAIT,
  );
  run.kill('SIGKILL');
  const folders = (): string[] => readdirSync(temporary).filter((name) => name.startsWith('capcheck-'));
  await vi.waitFor(() => expect([...processesIn(temporary), ...folders()]).toEqual([]), WAIT);
});
