// Saves and restores the keys of a running server, and presents them as rows.
import type * as Net from 'node:net';
import { isUtf8 } from 'node:buffer';
import { sameValue } from '../../../history/canonical.ts';
import type { Row, RowChange } from '../../atomicity/checker/trial.ts';
import { changesOfTable, type Snapshot } from '../../definition/nodes/snapshot.ts';
import { importPackage } from '../../support/machine.ts';
import { keyPatternOf } from './command.ts';
import { PORT } from './connection.ts';
import { encodeCommand, parseValue, type RespValue } from './resp.ts';

/**
 * Keys that expire within this time are not saved, and are reported as short-lived. Whether they exist depends on how
 * long an experiment took.
 */
const SHORT_TTL_MILLIS = 5_000;
/** Restored keys get at least this TTL, so that they don't expire during the next experiment. */
const MIN_RESTORED_TTL_MILLIS = 30_000;
/** TTL changes smaller than this are ignored, since they could just be elapsed time. */
const TTL_TOLERANCE_MILLIS = 45_000;

const MAX_PENDING = 1_000_000;

type Words = readonly string[];

/** Sends a command, and returns its reply. Each character of a string stands for one byte. Commands may overlap. */
type Send = <Reply = string>(...words: readonly (string | number)[]) => Promise<Reply>;

interface Entry {
  readonly type: string;
  readonly content: Words;
  /** Negative if it does not expire. */
  readonly ttlMillis: number;
  /** The commands that create the key with this content. */
  readonly commands: readonly Words[];
}

interface DataType {
  /** A command without its key. */
  readonly read: Words;
  /** Only the real server has DUMP and RESTORE, so the common types are written with their own commands. */
  write(key: string, content: Words, send: Send): readonly Words[] | Promise<readonly Words[]>;
  rows(content: Words): readonly Row[];
  /** The column that identifies a row within its key, if there are several. */
  readonly column?: string;
}

const pairsOf = (words: Words): (readonly [string, string])[] =>
  words.flatMap((word, i) => (i % 2 === 0 ? [[decode(word), decode(words[i + 1]!)] as const] : []));

const OTHER_TYPE: DataType = {
  read: ['DUMP'],
  write: (key, content) => [['RESTORE', key, '0', ...content]],
  rows: ([value]) => [{ value: decode(value!) }],
};

const TYPES: Readonly<Record<string, DataType>> = {
  string: { ...OTHER_TYPE, read: ['GET'], write: (key, content) => [['SET', key, ...content]] },
  hash: {
    read: ['HGETALL'],
    write: (key, content) => [['HSET', key, ...content]],
    rows: rowsOfHash,
    column: '(field)',
  },
  list: {
    read: ['LRANGE', '0', '-1'],
    write: (key, content) => [['RPUSH', key, ...content]],
    rows: (content) => content.map((item) => ({ item: decode(item) })),
    column: 'item',
  },
  set: {
    read: ['SMEMBERS'],
    write: (key, content) => [['SADD', key, ...content]],
    rows: (content) => content.map((member) => ({ member: decode(member) })),
    column: 'member',
  },
  zset: {
    read: ['ZRANGE', '0', '-1', 'WITHSCORES'],
    write: (key, content) => [['ZADD', key, ...content.toReversed()]],
    rows: (content) => pairsOf(content).map(([member, score]) => ({ member, score })),
    column: 'member',
  },
  stream: {
    read: ['XRANGE', '-', '+'],
    write: (key, content, send) => streamCommands(send, key, content as unknown as StreamEntry[]),
    rows: (content) =>
      (content as unknown as StreamEntry[]).map(([id, fields]) => ({
        '(id)': id,
        ...Object.fromEntries(pairsOf(fields)),
      })),
    column: '(id)',
  },
};

type StreamEntry = readonly [id: string, fields: Words];

/**
 * Converts a hash to rows. Fields with fixed names become the columns of a single row. Fields whose names contain an id
 * each become a separate row.
 */
function rowsOfHash(content: Words): readonly Row[] {
  const pairs = pairsOf(content);
  const columns = pairs.filter(([field]) => keyPatternOf(field) === field);
  const others = pairs.flatMap(([field, value]) =>
    keyPatternOf(field) === field ? [] : [{ '(field)': field, value }],
  );
  return columns.length === 0 ? others : [Object.fromEntries(columns), ...others];
}

function decode(word: string): string {
  const bytes = Buffer.from(word, 'latin1');
  return isUtf8(bytes) ? bytes.toString() : word;
}

export async function saveKeys(host: string, password: string | undefined): Promise<Snapshot> {
  const send = await openSession(host);
  if (password) await send('AUTH', Buffer.from(password).toString('latin1'));
  const saved = new Map<number, ReadonlyMap<string, Entry>>();
  const databases = async (): Promise<ReadonlySet<number>> => {
    const used = [...(await send('INFO', 'keyspace')).matchAll(/^db(\d+):/gm)].map(([, number]) => Number(number));
    return new Set([0, ...saved.keys(), ...used]);
  };
  for (const database of await databases()) saved.set(database, lasting(await readAll(send, database)));
  const expiring = [...saved.values()]
    .flatMap((entries) => [...entries])
    .filter(([, { ttlMillis }]) => ttlMillis >= 0)
    .sort(([, a], [, b]) => a.ttlMillis - b.ttlMillis);
  const lifetimes = new Map(expiring.map(([key, entry]) => [keyPatternOf(decode(key)), restoredTtlOf(entry)]));
  return {
    capabilities: { expiry: { lifetimes } },
    async restore(isKept) {
      const changes: RowChange[] = [];
      for (const database of await databases()) {
        const old = saved.get(database) ?? new Map<string, Entry>();
        const now = await readAll(send, database);
        const keys = [...new Set([...old.keys(), ...now.keys()])].filter((key) => !isKept?.(decode(key))).sort();
        const kept = lasting(now);
        for (const key of keys) changes.push(...compareEntries(database, key, old.get(key), kept.get(key)));
        for (const key of keys.filter((one) => !old.has(one) && !kept.has(one)))
          for (const change of compareEntries(database, key, undefined, now.get(key)))
            changes.push({ ...change, isShortLived: true });
        const commands = keys.flatMap((key) => undo(key, old.get(key), now.get(key)));
        // Restore in a transaction, so that a client blocked on a stream never sees the stream deleted.
        if (commands.length > 0) await Promise.all([['MULTI'], ...commands, ['EXEC']].map((words) => send(...words)));
      }
      return changes;
    },
  };
}

function lasting(entries: ReadonlyMap<string, Entry>): ReadonlyMap<string, Entry> {
  return new Map([...entries].filter(([, { ttlMillis }]) => ttlMillis < 0 || ttlMillis > SHORT_TTL_MILLIS));
}

/** Reads all keys in a database. The database stays selected afterwards. */
async function readAll(send: Send, database: number): Promise<ReadonlyMap<string, Entry>> {
  const [, keys] = await Promise.all([send('SELECT', database), send<Words>('KEYS', '*')]);
  const entries = keys.toSorted().map(async (key): Promise<(readonly [string, Entry])[]> => {
    const type = await send('TYPE', key);
    if (type === 'none') return [];
    const { read, write } = TYPES[type] ?? OTHER_TYPE;
    const [value, ttl] = await Promise.all([
      send<Words | string | null>(read[0]!, key, ...read.slice(1)),
      send('PTTL', key),
    ]);
    if (value === null || ttl === '-2') return [];
    const content = [value].flat();
    return [[key, { type, content, ttlMillis: Number(ttl), commands: await write(key, content, send) }]];
  });
  return new Map((await Promise.all(entries)).flat());
}

function compareEntries(
  database: number,
  name: string,
  old: Entry | undefined,
  now: Entry | undefined,
): readonly RowChange[] {
  if ((old ?? now) === undefined) return [];
  const place = { ...(database > 0 && { '(database)': database }), '(key)': decode(name) };
  const expiryOf = ({ ttlMillis }: Entry): string | null => {
    if (ttlMillis < 0) return null;
    const isAsSaved =
      old !== undefined && old.ttlMillis >= 0 && Math.abs(ttlMillis - old.ttlMillis) < TTL_TOLERANCE_MILLIS;
    return isAsSaved ? 'as saved' : new Date(Date.now() + ttlMillis).toISOString();
  };
  const rowsOf = (entry: Entry | undefined): readonly Row[] =>
    entry === undefined
      ? []
      : (TYPES[entry.type] ?? OTHER_TYPE).rows(entry.content).map((row) => ({
          ...place,
          ...row,
          '(expires)': expiryOf(entry),
        }));
  const { column } = TYPES[(now ?? old)!.type] ?? OTHER_TYPE;
  const changes = changesOfTable(
    keyPatternOf(decode(name)),
    [...Object.keys(place), ...(column ? [column] : [])],
    rowsOf(old),
    rowsOf(now),
  );
  const expires = now !== undefined && now.ttlMillis >= 0;
  return changes.map((change) => ({ ...change, fullName: decode(name), ...(expires && { expires }) }));
}

/** The commands that restore a key. Its TTL is reset, so that it doesn't expire before a later experiment. */
function undo(key: string, old: Entry | undefined, now: Entry | undefined): readonly Words[] {
  if (old === undefined) return [['DEL', key]];
  const expiry = old.ttlMillis < 0 ? ['PERSIST', key] : ['PEXPIRE', key, String(restoredTtlOf(old))];
  if (!sameValue(old.commands, now?.commands)) return [['DEL', key], ...old.commands, expiry];
  return old.ttlMillis < 0 && now!.ttlMillis < 0 ? [] : [expiry];
}

function restoredTtlOf({ ttlMillis }: Entry): number {
  return Math.max(ttlMillis, MIN_RESTORED_TTL_MILLIS);
}

/** The commands that create a stream with its groups and their pending entries. Idle times and delivery counts begin again. */
async function streamCommands(send: Send, key: string, entries: readonly StreamEntry[]): Promise<readonly Words[]> {
  const commands = entries.map(([id, fields]) => ['XADD', key, id, ...fields]);
  if (entries.length === 0) commands.push(['XADD', key, 'MAXLEN', '0', '0-1', '', '']);
  const previous = new Map(entries.map(([id], i) => [id, entries[i - 1]?.[0] ?? '0']));
  for (const info of await send<Words[]>('XINFO', 'GROUPS', key)) {
    const group = info[1]!;
    commands.push(['XGROUP', 'CREATE', key, group, '0']);
    for (const [id, consumer] of await send<[string, string][]>('XPENDING', key, group, '-', '+', MAX_PENDING))
      if (previous.has(id))
        commands.push(
          ['XGROUP', 'SETID', key, group, previous.get(id)!],
          ['XREADGROUP', 'GROUP', group, consumer, 'COUNT', '1', 'STREAMS', key, '>'],
        );
    commands.push(['XGROUP', 'SETID', key, group, info[info.indexOf('last-delivered-id') + 1]!]);
  }
  return commands;
}

/** Connects without a client library, since a non-JavaScript project won't have one installed. */
async function openSession(host: string): Promise<Send> {
  const { connect } = await importPackage<typeof Net>('node:net');
  const socket = connect({ port: PORT, host, noDelay: true });
  const waiting: ((reply: RespValue | Error) => void)[] = [];
  let rest: Buffer = Buffer.alloc(0);
  socket.on('data', (bytes: Buffer) => {
    rest = Buffer.concat([rest, bytes]);
    for (let value; (value = parseValue(rest, 0)) !== undefined; rest = rest.subarray(value.end))
      waiting.shift()!(errorIn(value) ?? value);
  });
  const fail = (error: Error): void => waiting.splice(0).forEach((settle) => settle(error));
  socket.on('error', fail).on('close', () => fail(new Error('the server closed the connection')));
  return <Reply>(...words: readonly (string | number)[]) =>
    new Promise<Reply>((resolve, reject) => {
      waiting.push((reply) => (reply instanceof Error ? reject(reply) : resolve(toData(reply) as Reply)));
      socket.write(encodeCommand(words), (error) => error && fail(error));
    });
}

/** The reply to EXEC has the errors of its commands as items. */
function errorIn(value: RespValue): Error | undefined {
  const failure = [value, ...(value.items ?? [])].find(({ type }) => type === '-');
  return failure && new Error(String(failure.bytes));
}

function toData({ items, bytes }: RespValue): unknown {
  return items?.map(toData) ?? bytes?.toString('latin1') ?? null;
}
