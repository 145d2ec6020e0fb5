// Corrections of commands on strings, lists, sets and sorted sets.
import type { CommandExecutionResult, RedisValue } from 'js-redis-server/core';
import { type CommandCall, type Corrections, ifKeyIsMissing, integer, textAsBuffer, textOf } from './call.ts';

/** A stored result replaces its destination, whatever type and time to live that had. */
function store({ name, args: [destination = '', ...rest], context: { db }, run }: CommandCall): RedisValue {
  // The destination can also be a source, so the result is computed elsewhere.
  const scratch = '\0result';
  const size = run(name, scratch, ...rest);
  const value = db.get(textAsBuffer(scratch));
  db.delete(textAsBuffer(scratch));
  if (value === null) db.delete(textAsBuffer(destination));
  else db.set(textAsBuffer(destination), value);
  return size;
}

/** A list that is rotated never becomes empty, so it keeps its time to live. */
function move({ args: [source = '', destination], context: { db }, proceed }: CommandCall): CommandExecutionResult {
  const expiration = db.getExpiration(textAsBuffer(source));
  const result = proceed();
  if (source === destination && expiration.kind === 'expires') db.expire(textAsBuffer(source), expiration.expiresAt);
  return result;
}

/** Moving a member within one set changes nothing. */
function smove({
  args: [source = '', destination, member = ''],
  run,
  proceed,
}: CommandCall): RedisValue | CommandExecutionResult {
  return source === destination ? run('sismember', source, member) : proceed();
}

/** Redis clamps an end offset that is before the start of the string to the first byte. */
function getRange({ name, args: [key = '', start = '', end = ''], run }: CommandCall): RedisValue {
  const part = run(name, key, start, end);
  const isEmpty = Number(start) < 0 && Number(start) > Number(end);
  return !isEmpty && Number(end) < -Number(textOf(run('strlen', key))) ? run(name, key, start, '0') : part;
}

/** Setting a bit to its current value must not trigger WATCH. */
function setbit({
  args: [key = '', offset = '', bit],
  run,
  proceed,
}: CommandCall): RedisValue | CommandExecutionResult {
  const old = run('getbit', key, offset);
  return textOf(old) === bit && Number(offset) < 8 * Number(textOf(run('strlen', key))) ? old : proceed();
}

/** Accepts `Infinity`, which is how JavaScript clients send it, in the arguments that `isScore` selects. */
function withInfinity(isScore: (at: number, args: readonly string[]) => boolean): Corrections[string] {
  const shorten = (word: string): string =>
    word.replace(/(?<=^\(?)([+-]?)inf(inity)?$/i, (_, sign) => (sign === '-' ? '-inf' : '+inf'));
  return ({ name, args, run }) => run(name, ...args.map((word, at) => (isScore(at, args) ? shorten(word) : word)));
}

const scoreRange = withInfinity((at) => at === 1 || at === 2);

export const DATA_CORRECTIONS: Corrections = {
  sunionstore: store,
  sinterstore: store,
  sdiffstore: store,
  zunionstore: store,
  zinterstore: store,
  zdiffstore: store,
  zrangestore: store,
  rpoplpush: move,
  lmove: move,
  blmove: move,
  smove,
  getrange: getRange,
  substr: getRange,
  setbit,
  bitcount: ifKeyIsMissing(integer(0)),
  lindex: ifKeyIsMissing({ kind: 'null' }),
  zrange: scoreRange,
  zrangebyscore: scoreRange,
  zrevrangebyscore: scoreRange,
  zcount: scoreRange,
  zremrangebyscore: scoreRange,
  zincrby: withInfinity((at) => at === 1),
  zadd: withInfinity((at, args) => at > 0 && (args.length - at) % 2 === 0),
};
