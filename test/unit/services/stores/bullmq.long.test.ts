import type * as BullMq from 'bullmq';
import { expect, it } from 'vitest';
import { redis } from '../../../../src/services/stores/redis/redis.ts';
import { on } from '../../../helpers/service-run.ts';
import { prepare, runClient, until } from '../../../helpers/stores/run-client.ts';

it('BullMQ keeps its delayed jobs over a power loss of the embedded Redis with persistence', async () => {
  const cache = await prepare(redis({ persistence: 'always' }));
  const at = { 1000: on('cache', 'losePower'), 1500: on('cache', 'restart') };
  const { result } = await runClient(
    { cache },
    async (load) => {
      const { Queue, Worker } = await load<typeof BullMq>('bullmq');
      const options = { connection: { host: 'cache' } };
      const done: string[] = [];
      new Worker('jobs', ({ name }) => Promise.resolve(done.push(name)), options).on('error', () => undefined);
      const queue = new Queue('jobs', options).on('error', () => undefined);
      await queue.add('after', {}, { delay: 3000 });
      await queue.add('before', {});
      await until(29_000);
      return done;
    },
    { at, untilMs: 30_000 },
  );
  expect(result).toEqual(['before', 'after']);
});

it('BullMQ runs jobs that are due in the same millisecond in the order of their addition', async () => {
  const names = Array.from({ length: 15 }, (_, i) => `job ${i}`);
  const { result } = await runClient({ cache: await prepare(redis()) }, async (load) => {
    const { Queue, Worker } = await load<typeof BullMq>('bullmq');
    const options = { connection: { host: 'cache' } };
    const done: string[] = [];
    const opts = { delay: 1000, timestamp: Date.now() };
    await new Queue('jobs', options).addBulk(names.map((name) => ({ name, data: {}, opts })));
    new Worker('jobs', ({ name }) => Promise.resolve(done.push(name)), options).on('error', () => undefined);
    await until(9000);
    return done;
  });
  expect(result).toEqual(names);
});
