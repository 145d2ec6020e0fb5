import { serialize } from 'pg-protocol';
import type { ServerAddress } from '../../definition/nodes/live-role.ts';
import { type Gateway, Link, newDatabaseName, oneDatabase, RefusedRequest } from '../gateway/gateway.ts';
import { isServerWide, nestedStatements } from '../sql/server-wide.ts';
import { nameOf } from '../sql/wording.ts';
import { POSTGRES } from './engine.ts';
import { logIn, readAnswer, readMessage } from './login.ts';
import { asksForEncryption, encode, parametersOf, REQUEST, sqlOf } from './wire.ts';

const AUTHENTICATED = encode({ type: 'R', body: Buffer.alloc(4) });

export async function openPostgres(address: ServerAddress): Promise<Gateway> {
  const database = newDatabaseName();
  const use = oneDatabase();
  const isPrivileged = await execute(address, 'select from pg_roles where rolname = current_user and rolsuper');
  // Use `template0`, because copying `template1` fails while another session is connected to it.
  await execute(address, `create database ${database} template template0`);
  return {
    database,
    isPrivileged,
    async serve(client) {
      let startup;
      while (asksForEncryption((startup = await readMessage(client, 0)))) client.write(Buffer.from('N'));
      const { raw, body } = startup;
      if (body.readInt32BE() === REQUEST.cancel) {
        await Link.open(address, async ({ socket }) => socket.end(raw));
        return;
      }
      const { user = POSTGRES, database: alias = user, ...settings } = parametersOf(startup);
      if ('replication' in settings) throw new RefusedRequest('a connection for replication');
      if (alias !== POSTGRES && alias !== database) use(alias);
      const server = await logIn(address, { ...settings, database });
      client.write(AUTHENTICATED);
      await server.relay(client, async () => {
        const message = await readMessage(client);
        for (const tokens of nestedStatements(sqlOf(message) ?? '', 'postgres'))
          if (isServerWide(tokens, 'postgres')) throw new RefusedRequest(nameOf(tokens));
        return message.raw;
      });
    },
    close: async () => void (await execute(address, `drop database ${database} with (force)`)),
  };
}

/** Returns whether the statement returned a row. */
async function execute(address: ServerAddress, sql: string): Promise<boolean> {
  const server = await logIn(address, { database: address.database || POSTGRES });
  try {
    server.write(serialize.query(sql));
    for (;;) {
      const { type } = await readAnswer(server);
      if (type === 'C' || type === 'D') return type === 'D';
    }
  } finally {
    server.socket.end(serialize.end());
  }
}
