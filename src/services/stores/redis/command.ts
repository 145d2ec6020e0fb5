import { createHash } from 'node:crypto';
import { exists, hasFlag } from '@ioredis/commands';
import { keyPositionsOf } from '../../../support/redis-keys.ts';
import { abbreviate, MAX_CALL_LENGTH, quote } from '../../definition/calls/abbreviate.ts';
import type { CallKind } from '../../definition/calls/call.ts';
import { isIdentifier } from '../../definition/calls/identifiers.ts';
import type { ParsedRequest } from '../../definition/calls/protocol.ts';

const MAX_WORDS = 100;
const MAX_NAMED_KEYS = 3;
const SHOWN_DIGITS = 8;
const WITH_SUBCOMMANDS =
  /^(?:acl|bless|client|cluster|command|config|function|himport|memory|object|pubsub|script|sentinel|xgroup|xinfo)$/;
/** These commands find keys by a glob, which can match several key patterns: `seat:*` matches `seat:ann` and `seat:1:row`. */
const WITH_GLOBS = /^(?:keys|scan|sort|sort_ro)$/;
const ANY_KEY = '*';
/** The kinds that do not follow from the flags of a command. */
const KINDS = new Map(
  Object.entries<CallKind>({
    multi: 'begin',
    exec: 'commit',
    discard: 'rollback',
    watch: 'read',
    sentinel: 'other',
    eval: 'write',
    evalsha: 'write',
    fcall: 'write',
    eval_ro: 'read',
    evalsha_ro: 'read',
    fcall_ro: 'read',
    bless: 'write',
    himport: 'write',
    xgroup: 'write',
    xinfo: 'read',
    object: 'read',
  }),
);

/** Describes a command. Its text is as it is typed in redis-cli. */
export function redisRequest(words: readonly Buffer[]): ParsedRequest {
  const [first = '', ...args] = words.map(String);
  const command = first.toLowerCase();
  const effect = KINDS.get(command) ?? effectOf(command);
  const exact = effect === 'other' ? [] : keysOf(command, args);
  const keys = [...new Set(exact.map(keyPatternOf))];
  const detail = detailOf(command, args[0] ?? '');
  // Give EVAL and EVALSHA the same name, since clients send a script with EVAL the first time and with EVALSHA
  // afterwards.
  const verb = command.replace('evalsha', 'eval').toUpperCase();
  const named =
    keys.length > MAX_NAMED_KEYS
      ? [...keys.slice(0, MAX_NAMED_KEYS), `and ${keys.length - MAX_NAMED_KEYS} more`]
      : keys;
  return {
    name: [verb, detail, ...named].filter(Boolean).join(' '),
    text: showCommand(
      command.toUpperCase(),
      command.startsWith('evalsha') ? words.toSpliced(1, 1, Buffer.from(detail)) : words,
    ),
    kind: effect !== 'other' && mayBlock(command, args) ? 'wait' : effect,
    reads: WITH_GLOBS.test(command) ? [...new Set([...keys, ANY_KEY])] : keys,
    writes: effect === 'write' ? keys : [],
    fullNames: exact.filter(Boolean),
    ...(command === 'watch' && { locks: true }),
    ...(/^(?:multi|exec|discard|reset)$/.test(command) && { leavesTransactionOpen: command === 'multi' }),
  };
}

/** The part of a name that comes from the first argument, unless it is a key. */
function detailOf(command: string, first: string): string {
  if (command.startsWith('evalsha')) return first.slice(0, SHOWN_DIGITS);
  if (command.startsWith('eval')) return createHash('sha1').update(first).digest('hex').slice(0, SHOWN_DIGITS);
  if (command.startsWith('fcall')) return first;
  if (command.endsWith('publish')) return keyPatternOf(first);
  return WITH_SUBCOMMANDS.test(command) ? first.toUpperCase() : '';
}

function effectOf(command: string): CallKind {
  if (!exists(command) || hasFlag(command, 'write')) return 'write';
  return hasFlag(command, 'readonly') ? 'read' : 'other';
}

function mayBlock(command: string, args: readonly string[]): boolean {
  if (command.startsWith('xread')) return args.some((arg) => /^block$/i.test(arg));
  return exists(command) && hasFlag(command, 'blocking');
}

function keysOf(command: string, args: string[]): readonly string[] {
  // For unknown (module) commands, assume that the first argument is the key.
  if (!exists(command) || command === 'keys') return args.slice(0, 1);
  if (command === 'scan') return args.filter((_, i) => /^match$/i.test(args[i - 1] ?? ''));
  if (WITH_SUBCOMMANDS.test(command)) return args.slice(1, 2);
  return keyPositionsOf(command, args).map((index) => args[index]!);
}

function showCommand(command: string, words: readonly Buffer[]): string {
  const args = words.slice(1, MAX_WORDS).map((bytes) => quote(bytes, /^[^\s"]+$/.test(bytes.toString()) ? '' : '"'));
  const shown = [command, ...args, ...(words.length > MAX_WORDS ? ['…'] : [])];
  // Hide credentials, since reports get shared and a test may use a real password.
  const auth = command === 'AUTH' || command === 'HELLO' ? shown.findIndex((word) => /^auth$/i.test(word)) : -1;
  return abbreviate((auth < 0 ? shown : [...shown.slice(0, auth + 1), '…']).join(' '), MAX_CALL_LENGTH);
}

/**
 * Replaces the ids in a key with wildcards, so `order:17:items` becomes `order:*:items`. The pattern plays the role of
 * a table name.
 */
export function keyPatternOf(key: string): string {
  // Keep a word that precedes an identifier, as in `cart_17`, unless the word could be hexadecimal.
  return key.replaceAll(/[^:/|{}]+/g, (part) =>
    isIdentifier(part) ? `${/^(?![a-f]+-)[a-z]{3,}[-_.](?=[\da-f-]+$)/.exec(part)?.[0] ?? ''}*` : part,
  );
}
