import { attempt } from '../../../support/attempt.ts';

/** An invalid or unreachable address of a job executor. */
export class QueueError extends Error {
  override readonly name = 'QueueError';
}

const SCHEMES: readonly string[] = ['redis:', 'rediss:'];

/**
 * Parses the address of a Redis server.
 *
 * @throws QueueError for any other text. The message doesn't contain the address, since it may have a password.
 */
export function parseRedisUrl(given: string): URL {
  const url = URL.canParse(given) ? new URL(given) : undefined;
  if (url === undefined || !SCHEMES.includes(url.protocol) || url.hostname === '')
    throw new QueueError('invalid queue URL: expected redis://HOST[:PORT][/DATABASE] or rediss://….');
  if (!/^\/?\d*$/.test(url.pathname))
    throw new QueueError('invalid database number in the queue URL: expected redis://HOST[:PORT][/DATABASE].');
  if (attempt(() => decodeURIComponent(url.username + url.password)) === undefined)
    throw new QueueError('the password in the queue URL contains an unescaped "%": write it as %25.');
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
 * Hides the password of every URL in `text`.
 * @param words the command-line arguments. A URL in an argument is known to extend to the argument's end, so its
 *   password is hidden even if it contains spaces or quotes.
 */
export function redactPasswords(text: string, words: readonly string[] = []): string {
  const redacted = words.reduce((reported, word) => reported.replaceAll(word, () => redactAddress(word)), text);
  return redacted.replace(/(\b[a-z][a-z0-9+.-]*:\/\/[^\s:/@'"]*:)[^\s'"]+(@)/gi, '$1***$2');
}

function redactAddress(word: string): string {
  return word.replace(/(:\/\/(?:[^\s:/@'"]*:)?)[^]*@/, '$1***@');
}
