import { spawn, spawnSync } from 'node:child_process';
import { chmodSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { resolve } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { obstacleTo } from '../../src/services/hosts/lockstep/workspace.ts';
import { hasRealPostgres } from '../../src/services/stores/postgres/server.ts';
import { REDIS_SERVER } from '../../src/services/stores/redis/connection.ts';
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

test('a kill of all processes during initdb leaves no shared memory', ({ skip }) => {
  const namespaces = ['--ipc', '--pid', '--fork', '--mount-proc'];
  skip(
    !hasRealPostgres() || spawnSync('unshare', [...namespaces, 'true']).status !== 0,
    'needs PostgreSQL, cc and root',
  );
  const temporary = temporaryFolder();
  chmodSync(temporary, 0o755);
  // The script is the first process of its namespace, so `kill -1` reaches only those that it has started.
  const script = `
    mount -t tmpfs tmpfs /dev/shm || exit 1
    "$@" > /dev/null &
    until [ -e "$TMPDIR"/capcheck-live-*/data/base/1/1255 ]; do kill -0 $! || exit 1; sleep 0.01; done
    kill -KILL -1
    ls /dev/shm
    # A segment with the key 0 is already marked for removal.
    awk 'NR > 1 && $1 != 0' /proc/sysvipc/shm`;
  const run = [process.execPath, resolve('dist/cli/main.js'), 'run', resolve('test/fixtures/services/domain/rows.ts')];
  const options = { cwd: temporary, env: { ...process.env, TMPDIR: temporary }, encoding: 'utf8' } as const;
  expect(spawnSync('unshare', [...namespaces, 'bash', '-c', script, 'bash', ...run], options)).toMatchObject({
    status: 0,
    stdout: '',
  });
});
