import { createHash, createHmac, pbkdf2Sync, randomBytes } from 'node:crypto';
import { serialize } from 'pg-protocol';
import { memoized } from '../../../support/memoized.ts';
import type { ServerAddress } from '../../definition/nodes/live-role.ts';
import { type Gateway, MessageStream, newDatabaseName, oneDatabase, RefusedRequest } from '../gateway/gateway.ts';
import { isServerWide, nestedStatements } from '../sql/server-wide.ts';
import { statementName } from '../sql/wording.ts';
import { POSTGRES } from './engine.ts';
import {
  asksForEncryption,
  encode,
  messageAt,
  messageSize,
  parametersOf,
  REQUEST,
  rowsOf,
  sqlOf,
  type WireMessage,
} from './wire.ts';

const AUTHENTICATED = encode({ type: 'R', body: Buffer.alloc(4) });

const AUTHENTICATION = { ok: 0, clear: 3, md5: 5, sasl: 10, saslContinue: 11, saslFinal: 12 } as const;

const md5 = (...parts: readonly (string | Buffer)[]): string =>
  parts.reduce((hash, part) => hash.update(part), createHash('md5')).digest('hex');
const hmac = (key: Buffer, text: string): Buffer => createHmac('sha256', key).update(text).digest();
/** Cached, since PBKDF2 is slow by design, and many services connect for each request. */
const saltedPassword = memoized((inputs: string) => {
  const [password, salt, rounds] = JSON.parse(inputs) as [string, string, string];
  return pbkdf2Sync(password.normalize('NFKC'), Buffer.from(salt, 'base64'), Number(rounds), 32, 'sha256');
});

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
        await MessageStream.open(address, async ({ socket }) => socket.end(raw));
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
          if (isServerWide(tokens, 'postgres')) throw new RefusedRequest(statementName(tokens));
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

function readMessage(link: MessageStream, typeLength?: number): Promise<WireMessage & { readonly raw: Buffer }> {
  return link.read((input) => {
    const message = messageAt(input, 0, typeLength);
    return message && { ...message, length: messageSize(message) };
  });
}

/** @throws DatabaseError if the server sends an error */
async function readAnswer(server: MessageStream): Promise<WireMessage> {
  const message = await readMessage(server);
  if (message.type === 'E') rowsOf(message.raw);
  return message;
}

/** Opens a session as the user of an address, and reads up to AuthenticationOk. */
function logIn(address: ServerAddress, parameters: Readonly<Record<string, string>>): Promise<MessageStream> {
  const { password } = address;
  const user = address.user || POSTGRES;
  const greeting = `n=*,r=${randomBytes(18).toString('base64')}`;
  return MessageStream.open(address, async (server) => {
    server.write(serialize.startup({ ...parameters, user }));
    for (;;) {
      const { body } = await readAnswer(server);
      const method = body.readInt32BE();
      const data = body.subarray(4);
      if (method === AUTHENTICATION.ok) return;
      if (method === AUTHENTICATION.clear) server.write(serialize.password(password));
      else if (method === AUTHENTICATION.md5) server.write(serialize.password(`md5${md5(md5(password, user), data)}`));
      else if (method === AUTHENTICATION.sasl)
        server.write(serialize.sendSASLInitialResponseMessage('SCRAM-SHA-256', `n,,${greeting}`));
      else if (method === AUTHENTICATION.saslContinue)
        server.write(serialize.sendSCRAMClientFinalMessage(answerScram(password, greeting, data.toString())));
      else if (method !== AUTHENTICATION.saslFinal)
        throw new Error('it accepts no password; use scram-sha-256, md5 or trust');
    }
  });
}

/** The last message of a client in RFC 5802. */
function answerScram(password: string, greeting: string, challenge: string): string {
  const [nonce, salt, rounds] = challenge.split(',').map((field) => field.slice(2));
  const answer = `c=biws,r=${nonce}`;
  const key = hmac(saltedPassword(JSON.stringify([password, salt, rounds])), 'Client Key');
  const signature = hmac(createHash('sha256').update(key).digest(), [greeting, challenge, answer].join());
  return `${answer},p=${Buffer.from(key.map((byte, i) => byte ^ signature[i]!)).toString('base64')}`;
}
