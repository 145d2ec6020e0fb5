import type { ServerAddress } from '../../definition/nodes/live-role.ts';
import { type Gateway, Link, newDatabaseName, oneDatabase, RefusedRequest } from '../gateway/gateway.ts';
import { confine } from './confine.ts';
import { logIn, readAnswer } from './login.ts';
import { companionOf } from './session.ts';
import { COMMAND, encodePacket, HEADER, readPacket } from './wire.ts';

/** The database of a `mariadb()` node. */
const DEFAULT_ALIAS = 'test';
const ALLOWED = new Set<number>(Object.values(COMMAND).filter((command) => command !== COMMAND.changeUser));
const LAST_SEQUENCE = 255;
const WITHOUT_ESCAPES = /no_backslash_escapes/i;
/** Matches a privilege on all databases, other than logging in and seeing sessions. */
const GLOBAL_GRANT = /^GRANT (?!(USAGE|PROCESS) ON ).* ON \*\.\* /;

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
      const server = await Link.open(address, async (link) =>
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

/** Runs a statement outside any database, and returns its first column. */
async function query(address: ServerAddress, sql: string): Promise<string[]> {
  const server = await Link.open(address, (link) => logIn(link, { ...address, database: '' }));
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
