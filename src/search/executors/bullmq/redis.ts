import type * as Bullmq from 'bullmq';
import type { Redis } from 'ioredis';
import { describeRedisUrl, QueueError } from './redis-url.ts';

/** BullMQ, and a connection for its queues. */
export interface LoadedBullmq {
  readonly bullmq: typeof Bullmq;
  readonly connection: Redis;
  /** Reports an error once per lost connection. */
  readonly onError: (error: Error) => void;
}

const CONNECT_MILLIS = 10_000;

/**
 * Loads BullMQ and ioredis, which only campaigns over Redis need, and connects.
 *
 * @throws QueueError when they are not installed, or Redis doesn't answer
 */
export async function loadBullmq(url: URL, onProblem: (text: string) => void): Promise<LoadedBullmq> {
  const [bullmq, ioredis] = await Promise.all([import('bullmq'), import('ioredis')]).catch((error: unknown) => {
    const { code } = error as NodeJS.ErrnoException;
    if (code !== 'ERR_MODULE_NOT_FOUND') throw error;
    throw new QueueError(
      'campaigns over Redis require two packages that are not installed: npm install bullmq ioredis',
    );
  });
  await probe(ioredis.Redis, url);
  const connection = new ioredis.Redis(url.href, { maxRetriesPerRequest: null });
  // Report each error message only once, because every failed reconnection attempt repeats it.
  const reported = new Set<string>();
  const onError = ({ message }: Error): void => {
    if (!reported.has(message)) onProblem(`${describeRedisUrl(url)}: ${message}; retrying.`);
    reported.add(message);
  };
  connection.on('error', onError);
  connection.on('ready', () => reported.clear());
  return { bullmq, connection, onError };
}

/** Converts an error reply from Redis to an `QueueError` with advice. Other errors are returned unchanged. */
export function explainRefusal(error: unknown, url: URL): unknown {
  if (!(error instanceof Error) || error.name !== 'ReplyError') return error;
  const problem = /\bOOM\b/.test(error.message)
    ? 'is out of memory'
    : `rejects jobs (${error.message.replace(/\.? script: .*/, '')})`;
  return new QueueError(
    `Redis at ${describeRedisUrl(url)} ${problem}. The results so far are kept; continue with --resume.`,
  );
}

/** Connects once without retries, to report a wrong address at once. */
async function probe(Client: typeof Redis, url: URL): Promise<void> {
  const client = new Client(url.href, {
    lazyConnect: true,
    connectTimeout: CONNECT_MILLIS,
    retryStrategy: () => null,
    maxRetriesPerRequest: 0,
  });
  let cause = '';
  client.on('error', (error: Error) => {
    cause = error.message;
  });
  try {
    await client.connect();
    // Select the database explicitly. If it doesn't exist, ioredis would otherwise just emit an error event and fall
    // back to database 0.
    await client.select(Number(url.pathname.slice(1)));
  } catch (error) {
    const reported = cause === '' && error instanceof Error ? error.message : cause;
    throw new QueueError(`cannot use Redis at ${describeRedisUrl(url)}: ${reported.replace(/\.+$/, '')}.`);
  } finally {
    client.disconnect();
  }
}
