// Corrections of commands that concern a connection or the whole server.
import type { CommandExecutionResult, RedisResult } from 'js-redis-server/core';
import type { CommandCall, Corrections } from './call.ts';

/** Clients try these when they connect, and Redis 7 rejects them too. */
const PROBES = new Set(['maint_notifications', 'capa']);

/** A watched key counts as changed if it expires after WATCH, even if nothing has read it since. */
function expireFirst({ context, proceed }: CommandCall): CommandExecutionResult {
  context.server.sweepExpired();
  return proceed();
}

/** A SELECT in a script does not affect its caller. */
async function script({ context: { session }, proceed }: CommandCall): Promise<RedisResult> {
  const database = session.selectedDatabase;
  const result = (await proceed()) as RedisResult;
  session.selectDatabase(database);
  return result;
}

/** Deletes key by key, since a flush must not trigger WATCH on a missing key. */
function flush({ library, name, args, context }: CommandCall): RedisResult {
  if (!/^(a?sync)?$/i.test(args.join(' '))) throw new library.RedisSyntaxError();
  for (const db of name === 'flushall' ? context.server.databases : [context.db])
    for (const { key } of db.entriesSnapshot()) db.delete(key);
  return library.RedisResult.ok();
}

function subscription({ name, context, proceed, refuse }: CommandCall): CommandExecutionResult {
  return context.transactionReplay === true ? refuse(`${name.toUpperCase()} in a transaction`) : proceed();
}

function withSubcommands({ name, args: [subcommand = ''], proceed, refuse }: CommandCall): CommandExecutionResult {
  try {
    return proceed();
  } catch (error) {
    if (!/unknown.* subcommand/i.test(String(error)) || PROBES.has(subcommand.toLowerCase())) throw error;
    return refuse(`the command ${name.toUpperCase()} ${subcommand.toUpperCase()}`);
  }
}

/** js-redis-server ignores all settings but one, and its keyspace notifications are only right for expired keys. */
function config(call: CommandCall): CommandExecutionResult {
  const [subcommand = '', setting = '', ...rest] = call.args;
  if (subcommand.toLowerCase() !== 'set') return withSubcommands(call);
  if (setting.toLowerCase() !== 'notify-keyspace-events') return call.refuse(`CONFIG SET ${setting}`);
  if (/^[KExe]*$/.test(rest.join(' '))) return call.proceed();
  return call.refuse(`notify-keyspace-events "${rest.join(' ')}", which includes events other than key expiry ("Ex"),`);
}

function unsupported({ name, refuse }: CommandCall): never {
  return refuse(`the command ${name.toUpperCase()}`);
}

export const SESSION_CORRECTIONS: Corrections = {
  watch: expireFirst,
  exec: expireFirst,
  flushdb: flush,
  flushall: flush,
  eval: script,
  evalsha: script,
  eval_ro: script,
  evalsha_ro: script,
  fcall: script,
  fcall_ro: script,
  subscribe: subscription,
  psubscribe: subscription,
  ssubscribe: subscription,
  client: withSubcommands,
  acl: withSubcommands,
  config,
  monitor: unsupported,
  shutdown: unsupported,
  xsetid: unsupported,
};
