// Pairs the values in Redis commands and replies with their keys and fields.
import { exists, hasFlag } from '@ioredis/commands';
import { keyPositionsOf } from '../../support/redis-keys.ts';
import type { NamedValue } from './secret-names.ts';

/** An HTTP request, such as `GET /token`, is not a command. */
const VERB = /(?<!\S)[A-Z_]{3,}(?= [^/])/g;
/** A quoted argument may be JSON, whose own quotes are not escaped. */
const ARGUMENT = /"(.*?)(?:"(?= |$)|$)|(\S+)/dg;
const REPLY_ITEM = /"(.*?)(?:"(?=[,:] |[\]}]|$)|$)|nil/g;

/** Pairs each argument with the keys before it, and with the previous argument, which may be its field. */
export function* findRedisArguments(text: string): Generator<NamedValue> {
  const verb = [...text.matchAll(VERB)].find(([word]) => exists(word.toLowerCase()));
  if (verb === undefined) return;
  const command = verb[0].toLowerCase();
  const offset = verb.index + command.length;
  const matches = [...text.slice(offset).split('\n', 1)[0]!.matchAll(ARGUMENT)];
  const args = matches.map((match) => match[1] ?? match[2]!);
  const positions = new Set(keyPositionsOf(command, args));
  let keys: string[] = [];
  for (const [i, arg] of args.entries()) {
    if (positions.has(i)) keys = positions.has(i - 1) ? [...keys, arg] : [arg];
    if (positions.has(i) || keys.length === 0) continue;
    const [start, end] = matches[i]!.indices!.slice(1).find(Boolean)!;
    const range = { start: start + offset, end: end + offset };
    // Only SET and its relatives always have the value right after its name. Others may have a time or a score there.
    if (!hasFlag(command, 'readonly')) yield { ...range, name: args[i - 1]!, isNested: !/set(nx)?$/.test(command) };
    for (const name of keys) yield { ...range, name, isNested: true };
  }
}

/** Pairs each string of a reply with the key or field that was asked for, and with the previous string. */
export function findRedisResults(request: string, reply: string): readonly (readonly [name: string, value: string])[] {
  const [command = '', ...args] = request.split(' ');
  if (!exists(command.toLowerCase()) || !/^["[{]/.test(reply)) return [];
  const items = [...reply.matchAll(REPLY_ITEM)].map((match) => match[1] ?? '');
  return items.flatMap((item, i) => {
    const names = command === 'MGET' ? [args[i]] : [args[0], /^HM?GET$/.test(command) ? args[i + 1] : items[i - 1]];
    return names.map((name = '') => [name, item] as const);
  });
}
