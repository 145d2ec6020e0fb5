import { join } from 'node:path';
import { Queue, QueueEvents } from 'bullmq';
import { Redis } from 'ioredis';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type BuiltProcess, startBuilt } from '../helpers/campaign/built-process.ts';
import { SETTING, testCampaigns } from '../helpers/campaign/campaign-tests.ts';
import { copyInstallation } from '../helpers/campaign/copy-installation.ts';
import { readResults } from '../helpers/campaign/read-results.ts';
import { NO_REDIS, REDIS_PASSWORD, type RedisServer, startRedis } from '../helpers/campaign/redis-server.ts';
import { runBuiltCli } from '../helpers/run-built-cli.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

describe.skipIf(NO_REDIS !== undefined)('a campaign over Redis workers (needs redis-server)', () => {
  let redis: RedisServer;
  let workers: readonly BuiltProcess[] = [];

  beforeAll(async () => {
    const folder = temporaryFolder(afterAll);
    redis = await startRedis(folder);
    workers = [1, 2].map(() => startBuilt(['worker', '--queue', redis.url, '--workers', '1'], folder));
    await Promise.all(workers.map(({ says }) => says('waiting for jobs from ')));
  });
  afterAll(() => {
    for (const { child } of workers) child.kill('SIGKILL');
    redis.stop();
  });

  testCampaigns(
    (args, cwd) =>
      runBuiltCli(['campaign', ...args, '--out', 'whole', '--json'], { cwd, env: { CAPCHECK_QUEUE: redis.url } }),
    () => ['--queue', redis.url],
  );

  test('workers exit with 0 on SIGTERM, and never print the password', async () => {
    for (const { child } of workers) child.kill('SIGTERM');
    expect(await Promise.all(workers.map(({ ended }) => ended))).toEqual([0, 0]);
    for (const { err } of workers) expect(err()).not.toContain(REDIS_PASSWORD);
  });
});

/** Halts the only worker of a queue at a moment at which it holds a job. */
async function stopAtWork(worker: BuiltProcess, queue: Queue): Promise<void> {
  for (;;) {
    worker.child.kill('SIGSTOP');
    if ((await queue.getActiveCount()) > 0) return;
    expect(await queue.getWaitingCount()).toBeGreaterThan(0);
    worker.child.kill('SIGCONT');
  }
}

describe.skipIf(NO_REDIS !== undefined)('Redis workers (needs redis-server)', () => {
  let server: RedisServer;

  beforeAll(async () => {
    server = await startRedis(temporaryFolder(afterAll));
  });
  afterAll(() => {
    server.stop();
  });

  test('one of two is killed while it works: all runs are done, none twice, with the same results', async () => {
    const cwd = temporaryFolder();
    const args = ['dynamo', '--faults', 'everything', '--seeds', '1..64', '--ops', '60'];
    const start = (): BuiltProcess => startBuilt(['worker', '--queue', server.url, '--workers', '1'], cwd);
    const connection = new Redis(server.url, { maxRetriesPerRequest: null });
    const victim = start();
    await victim.says('waiting for jobs from ');
    const queueName = `capcheck-${/code version (\S+)/.exec(victim.err())?.[1]}`;
    const queue = new Queue(queueName, { connection });
    const listening = connection.duplicate();
    const events = new QueueEvents(queueName, { connection: listening });
    const stalled: string[] = [];
    events.on('stalled', ({ jobId }) => stalled.push(jobId));
    await events.waitUntilReady();
    const campaign = startBuilt(['campaign', ...args, '--out', 'whole', '--queue', server.url], cwd);
    await campaign.says(' of 64 runs');
    await stopAtWork(victim, queue);
    const survivor = start();
    await survivor.says('waiting for jobs from ');
    victim.child.kill('SIGKILL');
    expect(await victim.ended).toBeNull();
    expect(await campaign.ended).toBe(0);
    survivor.child.kill('SIGTERM');
    expect(await survivor.ended).toBe(0);
    // Its job was given to the other.
    expect(stalled.length).toBeGreaterThan(0);
    await Promise.all([events.close(), queue.close()]);
    for (const open of [connection, listening]) open.disconnect();
    const local = await runBuiltCli(['campaign', ...args, '--out', 'local'], { cwd });
    expect(local.code).toBe(0);
    const { lines } = readResults(join(cwd, 'whole'));
    expect(lines).toHaveLength(64);
    expect(lines).toEqual(readResults(join(cwd, 'local')).lines);
  });

  test('a worker of another code version ignores the job, and one of the same version runs it', async () => {
    const cwd = temporaryFolder();
    const stranger = startBuilt(['worker', '--queue', server.url], cwd, copyInstallation({ change: true }));
    await stranger.says('waiting for jobs from ');
    const campaign = startBuilt(['campaign', ...SETTING, '--queue', server.url], cwd);
    await campaign.says('no worker with code version ');
    const worker = startBuilt(['worker', '--queue', server.url], cwd);
    expect(await campaign.ended).toBe(0);
    worker.child.kill('SIGTERM');
    await worker.ended;
    expect(readResults(join(cwd, 'reports')).lines).toHaveLength(12);
    stranger.child.kill('SIGTERM');
    await stranger.ended;
    expect(stranger.err()).toContain('stopped after 0 runs');
    expect(stranger.err() + campaign.err() + worker.err()).not.toContain(REDIS_PASSWORD);
  });

  test('a wrong password, a missing database, and an unreachable server', async () => {
    const wrong = server.url.replace(REDIS_PASSWORD, 'guess');
    const shown = server.url.replace(REDIS_PASSWORD, '***');
    const refused = await runBuiltCli(['campaign', ...SETTING, '--queue', wrong], { cwd: temporaryFolder() });
    expect(refused.code).toBe(254);
    expect(refused.err).toMatch(`capcheck: cannot use Redis at ${shown}: WRONGPASS`);
    const missing = await runBuiltCli(['campaign', ...SETTING, '--queue', `${server.url}/99`], {
      cwd: temporaryFolder(),
    });
    expect(missing).toMatchObject({ code: 254, out: '', err: expect.stringContaining('DB index is out of range') });
    const nobody = 'redis://:guess@127.0.0.1:1';
    expect(await runBuiltCli(['worker', '--queue', nobody], { cwd: temporaryFolder() })).toEqual({
      code: 254,
      out: '',
      err: 'capcheck: cannot use Redis at redis://:***@127.0.0.1:1: connect ECONNREFUSED 127.0.0.1:1.\n',
    });
  });
});
