// Relays a MySQL login, replacing only the credentials, so that the client and server still negotiate capabilities with
// each other.
import { createHash, publicEncrypt } from 'node:crypto';
import type { ServerAddress } from '../../definition/nodes/live-role.ts';
import type { Link } from '../gateway/gateway.ts';
import { CAPABILITY, encodePacket, HEADER, type Packet, readPacket, UNREADABLE } from './wire.ts';

const NATIVE = 'mysql_native_password';
const SHA2 = 'caching_sha2_password';
const SHA2_STEP = { moreData: 1, requestKey: 2, accepted: 3, needsPassword: 4 } as const;
const NONCE_BYTES = 20;
/** The start of a login has the capabilities, the largest packet and the character set. */
const SETTINGS_BYTES = 32;
const UTF8MB4 = 45;
const REQUIRED = CAPABILITY.database | CAPABILITY.protocol41 | CAPABILITY.secureLogin | CAPABILITY.plugins;

const word = (text: string): Buffer => Buffer.from(`${text}\0`);
const xor = (bytes: Buffer, key: Buffer): Buffer => Buffer.from(bytes.map((byte, i) => byte ^ key[i % key.length]!));

/** @throws Error if the server sends an error */
export async function readAnswer(server: Link): Promise<Packet & { readonly raw: Buffer }> {
  const packet = await server.read(readPacket);
  if (packet.payload[0] === HEADER.error) throw new Error(packet.payload.toString('utf8', 3).replace(/^#.{5}/, ''));
  return packet;
}

/** Logs in with the credentials and the database of an address. Returns the database that the client has asked for, if any. */
export async function logIn(
  server: Link,
  { user, password, database }: ServerAddress,
  client?: Link,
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

function parseLogin(packet: Packet): { settings: Buffer; database: string; hasSha2Token: boolean } {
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
