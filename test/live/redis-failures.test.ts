import { Queue, QueueEvents, Worker } from 'bullmq';
import { Redis } from 'ioredis';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { codeVersion } from '../../src/search/cases/code-version.ts';
import { bullmqExecutor, queueName } from '../../src/search/executors/bullmq/bullmq-executor.ts';
import { loadBullmq } from '../../src/search/executors/bullmq/redis.ts';
import { serve } from '../../src/search/executors/bullmq/serve.ts';
import { readResults } from '../helpers/campaign/read-results.ts';
import { NO_REDIS, type RedisServer, startRedis } from '../helpers/campaign/redis-server.ts';
import { runCliHere } from '../helpers/run-cli-here.ts';
import { temporaryFolder } from '../helpers/temporary-folder.ts';

describe.skipIf(NO_REDIS !== undefined)('Redis failures (needs redis-server)', () => {
  let redis: RedisServer;
  let connection: Redis;

  beforeAll(async () => {
    redis = await startRedis(temporaryFolder(afterAll));
    connection = new Redis(redis.url, { maxRetriesPerRequest: null });
  });

  afterAll(() => {
    connection.disconnect();
    redis.stop();
  });

  const campaign = (out: string, queue = redis.url) =>
    runCliHere('campaign', 'dynamo', '--faults', 'none', '--seeds', '1..96', '--queue', queue, '--out', out);

  test('runs that got a foreign result are left for --resume', async () => {
    const stranger = new Worker(queueName(codeVersion({})), () => Promise.resolve('hello'), { connection });
    onTestFinished(() => stranger.close());
    const warn = vi.spyOn(process, 'emitWarning');
    const out = temporaryFolder();
    expect(await campaign(out)).toMatchObject({
      code: 2,
      err: expect.stringContaining('results for only 0 of 96 runs'),
    });
    expect(readResults(out).lines).toEqual([]);
    // Twelve batches wait at once, and Node warns of a leak from eleven listeners on.
    expect(warn).not.toHaveBeenCalled();
  });

  test('a full Redis and an invalid database number are not internal errors', async () => {
    await connection.config('SET', 'maxmemory', '1');
    const full = await campaign(temporaryFolder());
    await connection.config('SET', 'maxmemory', '0');
    expect(full).toMatchObject({ code: 254, err: expect.stringContaining('is out of memory') });
    expect(await campaign(temporaryFolder(), `${redis.url}/x`)).toMatchObject({
      code: 254,
      err: expect.stringContaining('invalid database number'),
    });
  });

  test('a worker rejects jobs that no campaign would send, and continues', async () => {
    const end = new AbortController();
    const executor = { width: 1, batchRuns: 1, perform: () => Promise.resolve([]), close: () => Promise.resolve() };
    const serving = serve({
      codeVersion: codeVersion({}),
      url: new URL(redis.url),
      executor,
      signal: end.signal,
      onReady: () => undefined,
      onProblem: () => undefined,
    });
    const queue = new Queue(queueName(codeVersion({})), { connection });
    const events = new QueueEvents(queueName(codeVersion({})), { connection, lastEventId: '0' });
    const perform = async (job: object): Promise<unknown> => (await queue.add('batch', job)).waitUntilFinished(events);
    await expect(perform({ requests: [] })).rejects.toThrow('code version does not match');
    await expect(perform({ codeVersion: codeVersion({}), requests: [{ operations: 1e9 }] })).rejects.toThrow(
      'operations',
    );
    end.abort();
    await Promise.all([serving, events.close(), queue.close()]);
  });

  test('the results of a killed campaign expire, and the next campaign forgets their ids', async () => {
    const [url, end] = [new URL(redis.url), new AbortController()];
    const executor = { width: 1, batchRuns: 1, perform: () => Promise.resolve([]), close: () => Promise.resolve() };
    const ignore = () => undefined;
    const queue = new Queue(queueName('killed'), { connection });
    await queue.add('batch', { codeVersion: 'killed', requests: [] }, { jobId: 'good' });
    await queue.add('batch', { requests: [] }, { jobId: 'bad' });
    const serving = serve({
      codeVersion: 'killed',
      url,
      executor,
      signal: end.signal,
      onReady: ignore,
      onProblem: ignore,
    });
    for (const name of ['good', 'bad', 'events'])
      await expect.poll(() => connection.ttl(queue.toKey(name)), { timeout: 10_000 }).toBeGreaterThan(0);
    end.abort();
    await serving;
    // As if the job had finished long ago, and expired.
    await connection.multi().del(queue.toKey('good')).zadd(queue.toKey('completed'), 1, 'good').exec();
    await (await bullmqExecutor(url, 'killed', ignore)).close();
    expect(await queue.getJobCounts('completed', 'failed')).toEqual({ completed: 0, failed: 1 });
    await queue.close();
  });

  test('reports an error once per lost connection', async () => {
    const reported: string[] = [];
    const own = await loadBullmq(new URL(redis.url), (text) => reported.push(text));
    own.onError(new Error('refused'));
    own.onError(new Error('refused'));
    expect(reported).toHaveLength(1);
    await own.connection.ping();
    own.onError(new Error('refused'));
    own.connection.disconnect();
    expect(reported).toHaveLength(2);
  });
});
