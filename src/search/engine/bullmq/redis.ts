import type * as Bullmq from 'bullmq';
import type { Redis } from 'ioredis';

/** An invalid or unreachable address of a job engine. */
export class EngineError extends Error {
  override readonly name = 'EngineError';
}

const SCHEMES: readonly string[] = ['redis:', 'rediss:'];

/**
 * Parses the address of a Redis server.
 *
 * @throws EngineError for any other text. The message doesn't contain the address, since it may have a password.
 */
export function parseRedisUrl(given: string): URL {
  const url = URL.canParse(given) ? new URL(given) : undefined;
  if (url === undefined || !SCHEMES.includes(url.protocol) || url.hostname === '')
    throw new EngineError(
      'the engine is no address of a Redis; expected redis://HOST[:PORT][/DATABASE] or rediss://….',
    );
  if (!/^\/?\d*$/.test(url.pathname))
    throw new EngineError(
      'the database in the address of the engine is no number; expected redis://HOST[:PORT][/DATABASE].',
    );
  try {
    decodeURIComponent(url.username + url.password);
  } catch {
    throw new EngineError('the password in the address of the engine has a "%" of its own: write it as %25.');
  }
  return url;
}

/**
 * The address without its password. Some addresses have the password in place of the user name, so a user name without
 * password is hidden too.
 */
export function describeRedisUrl(url: URL): string {
  const shown = new URL(url);
  if (shown.password !== '') shown.password = '***';
  else if (shown.username !== '') shown.username = '***';
  shown.search = '';
  return shown.href;
}

/**
 * Hides the passwords of all addresses in a text.
 *
 * @param words arguments of the command line. An address there ends at the end of the word, whatever characters its
 * password has.
 */
export function redactPasswords(text: string, words: readonly string[] = []): string {
  const redacted = words.reduce((told, word) => told.replaceAll(word, () => redactAddress(word)), text);
  return redacted.replace(/(\b[a-z][a-z0-9+.-]*:\/\/[^\s:/@'"]*:)[^\s'"]+(@)/gi, '$1***$2');
}

function redactAddress(word: string): string {
  return word.replace(/(:\/\/(?:[^\s:/@'"]*:)?)[^]*@/, '$1***@');
}

/** BullMQ, and a connection for its queues. */
export interface LoadedBullmq {
  readonly bullmq: typeof Bullmq;
  readonly connection: Redis;
  /** Reports an error, once for each time that the connection is lost. */
  readonly onError: (error: Error) => void;
}

const CONNECT_MILLIS = 10_000;

/**
 * Loads BullMQ and ioredis, which only campaigns over Redis need, and connects.
 *
 * @throws EngineError when they are not installed, or Redis doesn't answer
 */
export async function loadBullmq(url: URL, onTrouble: (text: string) => void): Promise<LoadedBullmq> {
  const [bullmq, ioredis] = await Promise.all([import('bullmq'), import('ioredis')]).catch((error: unknown) => {
    const { code } = error as NodeJS.ErrnoException;
    if (code !== 'ERR_MODULE_NOT_FOUND') throw error;
    throw new EngineError(
      'a campaign over Redis needs two packages that are not installed: npm install bullmq@^6.7 ioredis@^5.11',
    );
  });
  await probe(ioredis.Redis, url);
  const connection = new ioredis.Redis(url.href, { maxRetriesPerRequest: null });
  // Every attempt to connect again fails in the same words.
  const told = new Set<string>();
  const onError = ({ message }: Error): void => {
    if (!told.has(message)) onTrouble(`${describeRedisUrl(url)}: ${message}; trying again.`);
    told.add(message);
  };
  connection.on('error', onError);
  connection.on('ready', () => told.clear());
  return { bullmq, connection, onError };
}

/** An `EngineError` for a command that Redis has refused; any other error unchanged. */
export function explainRefusal(error: unknown, url: URL): unknown {
  if (!(error instanceof Error) || error.name !== 'ReplyError') return error;
  const trouble = /\bOOM\b/.test(error.message)
    ? 'is full'
    : `refuses jobs (${error.message.replace(/\.? script: .*/, '')})`;
  return new EngineError(
    `Redis at ${describeRedisUrl(url)} ${trouble}. The results so far are kept; go on with --resume.`,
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
    // For a missing database, ioredis would only report an error event, and use database 0.
    await client.select(Number(url.pathname.slice(1)));
  } catch (error) {
    const told = cause === '' && error instanceof Error ? error.message : cause;
    throw new EngineError(`no Redis can be used at ${describeRedisUrl(url)}: ${told.replace(/\.+$/, '')}.`);
  } finally {
    client.disconnect();
  }
}
