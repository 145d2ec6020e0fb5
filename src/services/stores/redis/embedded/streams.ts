// Corrections of commands on streams and consumer groups.
import type { RedisStreamData, RedisValue } from 'js-redis-server/core';
import {
  array,
  bulk,
  type CommandCall,
  type Corrections,
  ifKeyIsMissing,
  indexOfKeyword,
  integer,
  itemsOf,
  textAsBuffer,
  textOf,
} from './call.ts';

/** Approximate trimming removes only whole nodes of a stream, which have up to this many entries. */
const NODE_ENTRIES = 100;
const DEFAULT_TRIM_LIMIT = 100 * NODE_ENTRIES;
const DEFAULT_CLAIM_COUNT = 100;

type Group = RedisStreamData['groups'] extends Map<string, infer Value> ? Value : never;

function hexOf(text: string): string {
  return textAsBuffer(text).toString('hex');
}

/** Returns the stored consumer group (not a copy), or undefined if the key or the group is missing. */
function groupOf({ context: { db } }: CommandCall, key: string, name: string): Group | undefined {
  return db.updateStream(textAsBuffer(key), ({ value }) => value.groups.get(hexOf(name)));
}

/** The parts of XREAD and XREADGROUP: the words up to STREAMS, and each key with its id. */
export function splitRead(name: string, args: readonly string[]): { options: string[]; streams: [string, string][] } {
  const start = indexOfKeyword(args, 'streams', name === 'xreadgroup' ? 3 : 0) + 1;
  const count = (args.length - start) / 2;
  const streams = args.slice(start, start + count).map((key, i): [string, string] => [key, args[start + count + i]!]);
  return { options: args.slice(0, start), streams };
}

/** A read with a negative COUNT has no limit, like one with 0. */
function withoutNegativeCount(name: string, args: readonly string[]): readonly string[] {
  const at = indexOfKeyword(splitRead(name, args).options, 'count', name === 'xreadgroup' ? 3 : 0) + 1;
  return at > 0 && /^-\d+$/.test(args[at]!) ? args.with(at, '0') : args;
}

/** Reads the options of trimming that begin at `args[start]`. Returns the position after them, and how to apply them. */
function parseTrim({ args, run }: CommandCall, start: number): { end: number; trim: () => RedisValue } {
  const [key = ''] = args;
  const [strategy = '', operator = ''] = args.slice(start);
  const thresholdAt = start + (operator === '~' || operator === '=' ? 2 : 1);
  const end = thresholdAt + (args[thresholdAt + 1]?.toLowerCase() === 'limit' ? 3 : 1);
  const [threshold = '', , limit = DEFAULT_TRIM_LIMIT] = args.slice(thresholdAt, end);
  // Validate the options before adding an entry, by trimming a key that doesn't exist.
  run('xtrim', '\0none', strategy, ...(operator === '~' ? ['~'] : []), ...args.slice(thresholdAt, end));

  function trim(): RedisValue {
    if (operator !== '~') return run('xtrim', key, strategy, threshold);
    const length = Number(textOf(run('xlen', key)));
    const kept =
      strategy.toLowerCase() === 'maxlen' ? Number(threshold) : itemsOf(run('xrange', key, threshold, '+')).length;
    const excess = Math.max(0, Math.min(length - kept, Number(limit) || Infinity));
    return run('xtrim', key, 'maxlen', String(excess === length ? 0 : length - excess + (excess % NODE_ENTRIES)));
  }
  return { end, trim };
}

function range({ library, name, args, context, run }: CommandCall): RedisValue {
  if (!args.slice(1, 3).every((id) => /^([-+]|\(?\d+(-\d+)?)$/.test(id))) throw new library.InvalidStreamIdError();
  const entries = run(name, ...args);
  return Number(args[4]) <= 0 && context.db.getType(textAsBuffer(args[0]!)) !== null ? { kind: 'null-array' } : entries;
}

export const STREAM_CORRECTIONS: Corrections = {
  xadd(call) {
    const { args, run } = call;
    const start = args[1]?.toLowerCase() === 'nomkstream' ? 2 : 1;
    const { end = start, trim } = /^(maxlen|minid)$/i.test(args[start]!) ? parseTrim(call, start) : {};
    if (!/^(\*|\d+(-(\d+|\*))?)$/.test(args[end] ?? '*')) throw new call.library.InvalidStreamIdError();
    if (/^0(-0)?$/.test(args[end] ?? '')) throw new call.library.StreamIdNotGreaterThanZeroError();
    const id = run('xadd', ...args.slice(0, start), ...args.slice(end));
    trim?.();
    return id;
  },

  xtrim(call) {
    const { end, trim } = parseTrim(call, 1);
    return end === call.args.length ? trim() : call.proceed();
  },

  xread: ({ name, args, proceed }) => proceed(withoutNegativeCount(name, args)),

  /** Reading a pending entry again counts as a delivery. */
  xreadgroup(call) {
    const { name, nowMillis } = call;
    const args = withoutNegativeCount(name, call.args);
    const { streams } = splitRead(name, args);
    if (streams.every(([, id]) => id === '>')) return call.proceed(args);
    const reply = call.run(name, ...args);
    for (const [key, entries] of 'entries' in reply ? reply.entries : []) {
      if (streams.some(([other, id]) => other === textOf(key) && id === '>')) continue;
      const group = groupOf(call, textOf(key)!, args[1]!)!;
      for (const [id, fields] of itemsOf(entries).map(itemsOf)) {
        if (itemsOf(fields).length === 0) continue;
        const pending = group.pending.get(textOf(id)!)!;
        pending.deliveryCount++;
        pending.deliveredAt = nowMillis;
      }
    }
    return reply;
  },

  xrange: range,
  xrevrange: range,

  xgroup({ library, name, args, context, run }) {
    const [subcommand = '', key] = args;
    if (key !== undefined && subcommand.toLowerCase() !== 'create' && context.db.getType(textAsBuffer(key)) === null)
      throw new library.RedisCommandError('XGROUP requires the key to exist');
    return run(name, ...args);
  },

  /** Deleted entries count towards COUNT, and at most ten times as many entries are examined. */
  xautoclaim({ args: [key = '', group = '', consumer = '', minIdle = '', start = '', ...options], library, run }) {
    const valid = /^-?\d+(?: justid| count [1-9]\d{0,8})*$/i;
    if (!valid.test([minIdle, ...options].join(' '))) throw new library.RedisSyntaxError();
    const countAt = indexOfKeyword(options, 'count');
    const count = countAt < 0 ? DEFAULT_CLAIM_COUNT : Number(options[countAt + 1]);
    const flags = indexOfKeyword(options, 'justid') < 0 ? [] : ['justid'];
    const pending = itemsOf(run('xpending', key, group, start, '+', String(10 * count + 1)));
    const ids = pending.map((entry) => textOf(itemsOf(entry)[0])!);
    const claimed: RedisValue[] = [];
    const deleted: RedisValue[] = [];
    let examined = 0;
    while (examined < Math.min(ids.length, 10 * count) && claimed.length + deleted.length < count) {
      const id = ids[examined++]!;
      if (itemsOf(run('xrange', key, id, id)).length === 0) deleted.push(bulk(id));
      claimed.push(...itemsOf(run('xclaim', key, group, consumer, String(Math.max(0, Number(minIdle))), id, ...flags)));
    }
    return array([bulk(ids[examined] ?? '0-0'), array(claimed), array(deleted)]);
  },

  xclaim({ args, proceed, refuse }) {
    if (args.slice(4).some((word) => /^(force|lastid)$/i.test(word))) refuse('XCLAIM with FORCE or LASTID');
    // Redis accepts a negative idle time and an empty id list. Clamp the time to 0, and add the id 0-0, which matches
    // no entry.
    return proceed(args.toSpliced(3, 1, args[3]!.replace(/^-\d+$/, '0'), '0-0'));
  },

  xdel: ifKeyIsMissing(integer(0)),

  xack(call) {
    const [key = '', group = ''] = call.args;
    return groupOf(call, key, group) === undefined ? integer(0) : call.proceed();
  },

  xpending({ name, args, run }) {
    const countAt = indexOfKeyword(args, 'idle', 2) === 2 ? 6 : 4;
    // Redis ignores up to two words after the consumer.
    const reply = run(name, ...(args.length > 8 ? args : args.slice(0, countAt + 2)));
    if (args.length > 2) return args[countAt] === '0' ? array([]) : reply;
    // The summary has the consumers in the order of their names, and their counts as strings.
    const summary = itemsOf(reply);
    const consumers = itemsOf(summary[3])
      .map((consumer) => itemsOf(consumer).map((item) => textOf(item)!))
      .sort(([a = ''], [b = '']) => (a < b ? -1 : 1))
      .map((texts) => array(texts.map(bulk)));
    return array([...summary.slice(0, 3), consumers.length === 0 ? { kind: 'null-array' } : array(consumers)]);
  },
};
