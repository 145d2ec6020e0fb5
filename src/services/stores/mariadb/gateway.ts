import { createHash, publicEncrypt } from 'node:crypto';
import type { ServerAddress } from '../../definition/nodes/live-role.ts';
import { type Gateway, MessageStream, newDatabaseName, oneDatabase, RefusedRequest } from '../gateway/gateway.ts';
import { isServerWide, nestedStatements } from '../sql/server-wide.ts';
import { withoutPrefix } from '../sql/statement.ts';
import { identifierOf, tablesOf } from '../sql/tables.ts';
import { keywords, splitStatements, type Token, tokenize } from '../sql/tokens.ts';
import { statementName } from '../sql/wording.ts';
import { companionOf } from './session.ts';
import { CAPABILITY, COMMAND, encodePacket, HEADER, readPacket, UNREADABLE, type WirePacket } from './wire.ts';

/** The database of a `mariadb()` node. */
const DEFAULT_ALIAS = 'test';
const ALLOWED = new Set<number>(Object.values(COMMAND).filter((command) => command !== COMMAND.changeUser));
const LAST_SEQUENCE = 255;
const WITHOUT_ESCAPES = /no_backslash_escapes/i;
/** Matches a privilege on all databases, other than logging in and seeing sessions. */
const GLOBAL_GRANT = /^GRANT (?!(USAGE|PROCESS) ON ).* ON \*\.\* /;

const NATIVE = 'mysql_native_password';
const SHA2 = 'caching_sha2_password';
const SHA2_STEP = { moreData: 1, requestKey: 2, accepted: 3, needsPassword: 4 } as const;
const NONCE_BYTES = 20;
/** The start of a login has the capabilities, the largest packet and the character set. */
const SETTINGS_BYTES = 32;
const UTF8MB4 = 45;
const REQUIRED = CAPABILITY.database | CAPABILITY.protocol41 | CAPABILITY.secureLogin | CAPABILITY.plugins;

const BEFORE_TABLES = keywords(
  'join into table tables exists references truncate call view trigger procedure function event sequence to',
);
const BEFORE_SEQUENCES = /^((NEXT|LAST|SET)VAL \(|VALUE FOR)$/;
const CATALOGUES = /^(information_schema|performance_schema|mysql|sys)$/i;

interface DatabaseNames {
  /** The real name of the test's database. */
  readonly database: string;
  /** Other names that refer to the test's database. */
  readonly aliases: ReadonlySet<string>;
  /** The other databases of the server, in lower case. */
  readonly others: ReadonlySet<string>;
}

const word = (text: string): Buffer => Buffer.from(`${text}\0`);
const xor = (bytes: Buffer, key: Buffer): Buffer => Buffer.from(bytes.map((byte, i) => byte ^ key[i % key.length]!));

const identifier = (token: Token): string => identifierOf(token, 'mysql');

export async function openMariadb(address: ServerAddress): Promise<Gateway> {
  const database = newDatabaseName();
  const own = [database, companionOf(database)];
  const others = new Set((await query(address, 'show databases')).map((name) => name.toLowerCase()));
  const isPrivileged = (await query(address, 'show grants')).some((grant) => GLOBAL_GRANT.test(grant));
  let mayLackEscapes = WITHOUT_ESCAPES.test((await query(address, 'select @@sql_mode')).join());
  const aliases = new Set([DEFAULT_ALIAS]);
  const use = oneDatabase();
  const addAlias = (alias: string | undefined): void => {
    if (!alias || alias === database) return;
    use(alias);
    aliases.add(alias);
  };
  const translate = (command: number, text: string): string => {
    if (!ALLOWED.has(command)) throw new RefusedRequest(`command ${command} of the protocol`);
    mayLackEscapes ||= WITHOUT_ESCAPES.test(text);
    if (command === COMMAND.query || command === COMMAND.prepare)
      return confine(text, { database, aliases, others }, mayLackEscapes);
    if (command !== COMMAND.useDatabase) return text;
    addAlias(text);
    return database;
  };
  for (const name of own) await query(address, `create database ${name}`);
  return {
    database: own.join(' and '),
    isPrivileged,
    async serve(client) {
      const server = await MessageStream.open(address, async (link) =>
        addAlias(await logIn(link, { ...address, database }, client)),
      );
      let isUploading = false;
      await server.relay(client, async () => {
        const { raw, payload } = await client.read(readPacket);
        // A command has the sequence number 0, but so has a packet of a long upload when the numbers wrap around.
        const isCommand = raw[3] === 0 && !isUploading;
        isUploading = raw[3] === LAST_SEQUENCE && payload.length > 0;
        if (!isCommand) return raw;
        // Statements may have binary values.
        const text = payload.toString('latin1', 1);
        const translated = translate(payload[0]!, text);
        return translated === text ? raw : encodePacket(0, payload.subarray(0, 1), Buffer.from(translated, 'latin1'));
      });
    },
    async close() {
      // Kill leftover sessions, since a session waiting for a lock doesn't notice that its client has gone. Ignore
      // errors from sessions that have just ended.
      for (const id of await query(address, `select id from information_schema.processlist where db = '${database}'`))
        await query(address, `kill ${id}`).catch(() => undefined);
      for (const name of own) await query(address, `drop database ${name}`);
    },
  };
}

/**
 * A MySQL session can reach any database by name, so database names in its statements are checked and rewritten.
 *
 * Replaces aliases of the test's database in `sql` with its real name.
 * @param mayLackEscapes whether the session's `sql_mode` may make a backslash an ordinary character
 * @throws RefusedRequest if the SQL refers to anything outside that database
 */
export function confine(sql: string, { database, aliases, others }: DatabaseNames, mayLackEscapes = false): string {
  const hasTrigger = /\bfor\s+each\s+row\b/i.test(sql);
  const isAlias = (token: Token): boolean => aliases.has(identifier(token));
  const renamed = splitStatements(tokenize(sql, 'mysql').tokens).flatMap((tokens) => {
    const isLookup = tokens.some(({ text }) => /^`?information_schema`?$/i.test(text));
    const isLookedUp = (i: number): boolean =>
      isLookup && tokens[i]!.type === 'literal' && /schema(_name)?`?$/i.test(tokens[i - 2]?.text ?? '');
    return tokens.filter((token, i) => isAlias(token) && (isLookedUp(i) || namesDatabase(tokens, i, hasTrigger)));
  });
  const result = renamed.reduceRight(
    (whole, token) =>
      whole.slice(0, token.end - token.text.length) +
      token.text.replace(identifier(token), database) +
      whole.slice(token.end),
    sql,
  );
  const readings = mayLackEscapes ? [result, result.replaceAll('\\', ' ')] : [result];
  for (const tokens of readings.flatMap((text) => [...nestedStatements(text, 'mysql')])) {
    if (isServerWide(withoutPrefix(tokens), 'mysql')) throw new RefusedRequest(statementName(tokens));
    const isQuery = /^(SELECT|SHOW|\()$/.test(tokens[0]!.key);
    const foreign = tokens.map(identifier).find((name, i) => {
      if (name === database || name === companionOf(database)) return false;
      if (i === 1 && tokens[0]!.key === 'USE') return true;
      if (/^information_schema$/i.test(name) || (isQuery && CATALOGUES.test(name))) return false;
      return others.has(name.toLowerCase()) && namesDatabase(tokens, i, hasTrigger);
    });
    if (foreign !== undefined) throw new RefusedRequest(statementName(tokens), `refers to the database ${foreign}`);
  }
  return result;
}

/** In `a.b`, `a` is a database, unless the statement uses a table named `a`, in which case `b` may be its column. */
function namesDatabase(tokens: readonly Token[], i: number, hasTrigger: boolean): boolean {
  const keyAt = (index: number): string => tokens[index]?.key ?? '';
  const verb = keyAt(0);
  const before = keyAt(i - 1);
  if (verb === 'USE') return i === 1;
  if (verb === 'SHOW' && /^(TABLES|STATUS|TRIGGERS) (FROM|IN)$/.test(`${keyAt(i - 2)} ${before}`)) return true;
  if (keyAt(i + 1) !== '.' || before === '.' || before === '@') return false;
  if (keyAt(i + 3) === '.' || keyAt(i + 3) === '(' || BEFORE_TABLES.has(before)) return true;
  if (BEFORE_SEQUENCES.test(`${keyAt(i - 2)} ${before}`) || tablesOf(tokens, 'mysql').mentions.includes(i + 2))
    return true;
  const name = identifier(tokens[i]!);
  // In the body of a trigger, these are the changed row.
  if (hasTrigger && /^(old|new)$/i.test(name) && !tokens.slice(i).some(({ key }) => key === 'EACH')) return false;
  const isChange =
    /^(CREATE|ALTER|DROP|RENAME|LOCK)$/.test(verb) && !tokens.some(({ key }) => /^(SELECT|WHERE|SET)$/.test(key));
  return isChange || !tokens.some((token, other) => identifier(token) === name && keyAt(other + 1) !== '.');
}

/** Runs a statement outside any database, and returns its first column. */
async function query(address: ServerAddress, sql: string): Promise<string[]> {
  const server = await MessageStream.open(address, (link) => logIn(link, { ...address, database: '' }));
  try {
    server.write(encodePacket(0, Buffer.of(COMMAND.query), Buffer.from(sql)));
    if ((await readAnswer(server)).payload[0] === HEADER.ok) return [];
    while (!(await readAnswer(server)).isEof);
    const values: string[] = [];
    for (let row; !(row = await readAnswer(server)).isEof;) values.push(row.string()!.toString('latin1'));
    return values;
  } finally {
    server.socket.end(encodePacket(0, Buffer.of(COMMAND.quit)));
  }
}

/** @throws Error if the server sends an error */
async function readAnswer(server: MessageStream): Promise<WirePacket & { readonly raw: Buffer }> {
  const packet = await server.read(readPacket);
  if (packet.payload[0] === HEADER.error) throw new Error(packet.payload.toString('utf8', 3).replace(/^#.{5}/, ''));
  return packet;
}

/**
 * Relays a MySQL login, replacing only the credentials, so that the client and server still negotiate capabilities with
 * each other.
 *
 * Logs in with the credentials and the database of an address. Returns the database that the client has asked for, if any.
 */
async function logIn(
  server: MessageStream,
  { user, password, database }: ServerAddress,
  client?: MessageStream,
): Promise<string | undefined> {
  const greeting = await readAnswer(server);
  greeting.skip(1).word();
  const fields = greeting.bytes(44);
  let nonce: Buffer = Buffer.concat([fields.subarray(4, 12), fields.subarray(31, 43)]);
  const plugin = greeting.word() === SHA2 ? SHA2 : NATIVE;
  fields.writeUInt16LE(fields.readUInt16LE(13) & ~UNREADABLE, 13);
  fields.writeUInt16LE(fields.readUInt16LE(18) & ~(UNREADABLE >> 16), 18);
  client?.write(encodePacket(0, greeting.payload));

  const request = client && parseLogin(await client.read(readPacket));
  const settings = request?.settings ?? Buffer.alloc(SETTINGS_BYTES);
  settings[8] ||= UTF8MB4;
  settings.writeInt32LE((settings.readInt32LE() | REQUIRED) & ~(UNREADABLE | CAPABILITY.attributes));
  const token = scramble(plugin, password, nonce);
  server.write(
    encodePacket(1, settings, word(user || 'root'), Buffer.of(token.length), token, word(database), word(plugin)),
  );
  for (;;) {
    const packet = await readAnswer(server);
    const [header, step] = packet.payload;
    const reply = (bytes: Buffer): void => server.write(encodePacket(packet.raw[3]! + 1, bytes));
    if (header === HEADER.ok) {
      const steps = plugin === SHA2 && request?.hasSha2Token ? [Buffer.of(SHA2_STEP.moreData, SHA2_STEP.accepted)] : [];
      for (const [i, payload] of [...steps, packet.payload].entries()) client?.write(encodePacket(2 + i, payload));
      return request?.database;
    }
    if (header === HEADER.eof) reply(scramble(packet.skip(1).word(), password, (nonce = packet.bytes(NONCE_BYTES))));
    else if (step === SHA2_STEP.needsPassword) reply(Buffer.of(SHA2_STEP.requestKey));
    else if (step !== SHA2_STEP.accepted) reply(publicEncrypt(packet.skip(1).bytes(), xor(word(password), nonce)));
  }
}

function parseLogin(packet: WirePacket): { settings: Buffer; database: string; hasSha2Token: boolean } {
  const settings = packet.bytes(SETTINGS_BYTES);
  const has = (capability: number): boolean => (settings.readInt32LE() & capability) !== 0;
  packet.word();
  const token = packet.string()!;
  const database = has(CAPABILITY.database) ? packet.word() : '';
  return { settings, database, hasSha2Token: token.length > 1 && has(CAPABILITY.plugins) && packet.word() === SHA2 };
}

function scramble(plugin: string, password: string, nonce: Buffer): Buffer {
  if (plugin !== NATIVE && plugin !== SHA2)
    throw new Error(`the user has the plugin ${plugin}; expected ${NATIVE} or ${SHA2}`);
  if (password === '') return Buffer.alloc(0);
  const hash = (...parts: Buffer[]): Buffer =>
    createHash(plugin === NATIVE ? 'sha1' : 'sha256')
      .update(Buffer.concat(parts))
      .digest();
  const secret = hash(Buffer.from(password));
  return xor(secret, plugin === NATIVE ? hash(nonce, hash(secret)) : hash(hash(secret), nonce));
}
