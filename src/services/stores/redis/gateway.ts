import { exists, hasFlag } from '@ioredis/commands';
import type { ServerAddress } from '../../definition/nodes/live-role.ts';
import { type Gateway, MessageStream, newDatabaseName, oneDatabase, RefusedRequest } from '../gateway/gateway.ts';
import { SNAPSHOT_PASSWORD } from './connection.ts';
import { readCommand } from './protocol.ts';
import { encodeCommand, parseValue } from './resp.ts';

/** Each character stands for one byte. */
type Words = readonly string[];

/** These commands are refused, like those with the flag `admin`. RESET would select the database 0. */
const SERVER_WIDE = [
  /^(swapdb|move|migrate|reset) /,
  /^(config|acl|function|module|cluster|slowlog|latency) (?!(get|whoami|list|info|slots|shards|nodes) )/,
  /^(client (kill|pause|unpause|unblock)|script (flush|kill|debug)) /,
];
/** Matches a call in a script whose arguments would be a server-wide command. The first group is the function. */
const SERVER_WIDE_CALL = /(\w+)\s*[(,]\s*['"](?:select|flushall|swapdb|move|migrate|copy(?=['"].*['"]db['"]))['"]/gi;
/** Matches the line in CLIENT LIST of a client whose last command suggests that it only monitors the server. */
const WATCHES = / cmd=(NULL|auth|hello|select|ping|info|dbsize|command\S*|client\S*) /;

export async function openRedis(address: ServerAddress): Promise<Gateway> {
  const database = String(Number(address.database));
  const { user, password } = address;
  const connect = (): Promise<MessageStream> =>
    MessageStream.open(address, async (server) => {
      const credentials = [user || [], password].flat().map((text) => Buffer.from(text).toString('latin1'));
      if (password) await call(server, 'AUTH', ...credentials);
      await call(server, 'SELECT', database);
    });
  const own = await connect();
  const isPrivileged = await call(own, 'SELECT', database === '0' ? '1' : '0').then(
    () => true,
    () => false,
  );
  await call(own, 'SELECT', database);
  await claim(own, database);
  const use = oneDatabase();
  const sessions = new Set<Promise<unknown>>();
  return {
    database,
    isPrivileged,
    async serve(client) {
      const server = await connect();
      const closed: Promise<unknown> = new Promise((resolve) =>
        server.socket.on('close', () => resolve(sessions.delete(closed))),
      );
      sessions.add(closed);
      const translate = translatorFor(database, use);
      await server.relay(client, async () =>
        encodeCommand(translate((await client.read(readCommand)).words.map((word) => word.toString('latin1')))),
      );
    },
    async close() {
      // Wait for all sessions to end, so that their last commands can't arrive after the flush.
      await Promise.all(sessions);
      await call(await connect(), 'FLUSHDB');
    },
  };
}

/**
 * Claims the database for this run. The connection stays open, and its client name tells other runs that the database
 * is taken.
 */
async function claim(server: MessageStream, database: string): Promise<void> {
  const name = newDatabaseName();
  await call(server, 'CLIENT', 'SETNAME', name);
  const isUsed = (await call(server, 'CLIENT', 'LIST', 'TYPE', 'normal'))
    .split('\n')
    .filter((line) => line.includes(` db=${database} `) && !line.includes(name))
    .some((line) => line.includes(' name=capcheck_') || !WATCHES.test(line));
  const advice = 'end the URL with the number of an empty, unused database, as in redis://localhost/9';
  if ((await call(server, 'DBSIZE')) !== '0') throw new Error(`its database ${database} is not empty; ${advice}`);
  if (isUsed) throw new Error(`another client uses its database ${database}; ${advice}`);
}

/** Returns a function that keeps the commands of one connection within the database. */
function translatorFor(database: string, use: (name: string) => void): (words: Words) => Words {
  let selected = '0';
  let isSnapshot = false;
  return (words) => {
    const [name = '', first = ''] = words.slice(0, 2).map((word) => word.toLowerCase());
    const has = (flag: string): boolean => exists(name) && hasFlag(name, flag);
    const script = name === 'script' ? words[2] : name.startsWith('eval') ? words[1] : undefined;
    const copiesOut = name === 'copy' && words.slice(3).some((word) => /^db$/i.test(word));
    if (
      has('admin') ||
      copiesOut ||
      SERVER_WIDE.some((start) => start.test(`${name} ${first} `)) ||
      isServerWideScript(script ?? '')
    )
      throw new RefusedRequest(words.slice(0, 2).join(' '));
    if (name === 'select') selected = first;
    isSnapshot ||= name === 'auth' && first === SNAPSHOT_PASSWORD;
    if (!isSnapshot && (has('write') || has('readonly') || name.startsWith('eval'))) use(selected);
    // The gateway has already logged in, so replace AUTH with a SELECT, which also replies OK.
    if (name === 'select' || name === 'auth') return ['SELECT', database];
    if (name === 'flushall') return ['FLUSHDB'];
    if (name === 'info' && isSnapshot) return ['ECHO', ''];
    const credentials = name === 'hello' ? words.findIndex((word) => /^auth$/i.test(word)) : -1;
    return credentials < 0 ? words : words.toSpliced(credentials, 3);
  };
}

/** Scripts often give `redis.call` a shorter name. */
export function isServerWideScript(script: string): boolean {
  const names = ['call', 'pcall', ...(script.match(/\w+(?=\s*=\s*redis\.p?call\b(?!\s*\())/g) ?? [])];
  return [...script.matchAll(SERVER_WIDE_CALL)].some(([, name]) => names.includes(name!));
}

async function call(server: MessageStream, ...words: Words): Promise<string> {
  server.write(encodeCommand(words));
  const { type, bytes } = await server.read((input) => {
    const value = parseValue(input, 0);
    return value && { ...value, length: value.end };
  });
  if (type === '-') throw new Error(String(bytes));
  return String(bytes);
}
