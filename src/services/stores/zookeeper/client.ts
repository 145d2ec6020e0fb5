import type * as Net from 'node:net';
import { importPackage } from '../../support/machine.ts';
import {
  type ConnectionOptions,
  creatingTables,
  type HostChoice,
  hostChoice,
  readingLocally,
} from '../clients/database-client.ts';
import { type RegisterClient, registers } from '../clients/registers.ts';

export const PORT = 2181;
const SESSION_MILLIS = 60_000;

const CREATE = 1;
const GET_DATA = 4;
const SET_DATA = 5;

const NO_NODE = -101;
const BAD_VERSION = -103;
const NODE_EXISTS = -110;

/** An access list with one entry: all permissions for `world:anyone`. */
const OPEN_TO_ALL: readonly Buffer[] = [int(1), int(31), text('world'), text('anyone')];

/** @experimental */
export interface ZookeeperClientOptions extends ConnectionOptions {
  /** Whether a client writes before each read, which brings its server up to date. Default: true. */
  readonly writesBeforeRead?: boolean;
}

/**
 * The node that clients write to before each read. `sync` is not enough, because a leader that doesn't yet know it was
 * deposed still acknowledges a `sync`.
 */
const BARRIER = '/barrier';

/**
 * Checks that the nodes `/x`, `/y` and `/z` are linearizable and that the servers agree, over ZooKeeper's protocol.
 *
 * @experimental
 * @example
 * ```ts
 * import { clients, defineTest, zookeeper } from 'capcheck';
 *
 * export default defineTest({
 *   nodes: { keeper: zookeeper() },
 *   ...clients.zookeeperRegisters('keeper', { writesBeforeRead: true }),
 * });
 * ```
 */
export function zookeeperRegisters(role: string, options: ZookeeperClientOptions = {}): RegisterClient {
  const hostOf = hostChoice('zookeeperRegisters', role, options, ['writesBeforeRead']);
  const { port, writesBeforeRead = true } = options;
  return {
    setup: creatingTables(role, 'node:net', async (host) => {
      const session = await ZooKeeperSession.open(host, port);
      for (const path of [BARRIER, '/x', '/y', '/z']) await session.create(path, '');
      session.close();
    }),
    ...connecting(hostOf, port, writesBeforeRead),
    replicas: readingLocally(
      role,
      'read',
      connecting(({ home }) => home(role), port, false),
    ),
  };
}

function connecting(hostOf: HostChoice, port: number | undefined, writesBeforeRead: boolean): RegisterClient {
  return registers(async (context) => {
    const session = await ZooKeeperSession.open(await hostOf(context), port);
    const get = async (key: string) => {
      if (writesBeforeRead) await session.set(BARRIER, '');
      return session.get(`/${key}`);
    };
    return {
      async read(key) {
        const data = (await get(key))?.data ?? '';
        return data === '' ? null : Number(data);
      },
      write: (key, value) => session.set(`/${key}`, String(value)),
      async cas(key, from, to) {
        const node = await get(key);
        return node?.data === String(from) && session.set(`/${key}`, String(to), node.version);
      },
      close: () => session.close(),
    };
  });
}

/**
 * A session with one server, for the few requests that registers need. The server replies in order. A client library
 * would switch to another server by itself, and repeat requests.
 */
export class ZooKeeperSession {
  readonly #socket: Net.Socket;
  readonly #waiting: { resolve(reply: Buffer): void; reject(error: Error): void }[] = [];
  #received = Buffer.alloc(0);
  #requests = 0;

  /** @throws Error when the server cannot be reached, or has no majority */
  static async open(host: string, port: number = PORT): Promise<ZooKeeperSession> {
    const { connect } = await importPackage<typeof Net>('node:net');
    const session = new ZooKeeperSession(connect({ host, port, noDelay: true }));
    const protocol = int(0);
    const lastSeen = Buffer.alloc(8);
    const id = Buffer.alloc(8);
    const password = text('\0'.repeat(16));
    const readOnly = Buffer.of(0);
    await session.#send(protocol, lastSeen, int(SESSION_MILLIS), id, password, readOnly);
    return session;
  }

  private constructor(socket: Net.Socket) {
    this.#socket = socket;
    socket.on('data', (data: Buffer) => this.#receive(data));
    socket.on('error', (error) => this.#fail(error));
    socket.on('close', () => this.#fail(new Error('the server closed the connection')));
  }

  /** Does nothing if the node exists, so that it can be repeated after a lost reply. */
  async create(path: string, data: string): Promise<void> {
    await this.#request(CREATE, [text(path), text(data), ...OPEN_TO_ALL, int(0)], NODE_EXISTS);
  }

  /** The data on this server, and its version, which each write increments; undefined if the node doesn't exist. */
  async get(path: string): Promise<{ data: string; version: number } | undefined> {
    const reply = await this.#request(GET_DATA, [text(path), Buffer.of(0)], NO_NODE);
    if (reply === undefined) return undefined;
    const end = 4 + reply.readInt32BE(0);
    // Between the data and the version are four 8-byte numbers: the ids and times of the first and the last write.
    return { data: reply.toString('utf8', 4, end), version: reply.readInt32BE(end + 32) };
  }

  /** Writes if the node still has this version. Returns whether the write happened. */
  async set(path: string, data: string, version?: number): Promise<boolean> {
    return (await this.#request(SET_DATA, [text(path), text(data), int(version ?? -1)], BAD_VERSION)) !== undefined;
  }

  close(): void {
    this.#socket.destroy();
  }

  /** Returns undefined for the expected error, and throws any other. */
  async #request(type: number, fields: readonly Buffer[], expectedError?: number): Promise<Buffer | undefined> {
    const reply = await this.#send(int(this.#requests++), int(type), ...fields);
    // The error code comes after the request id and the last transaction id.
    const error = reply.readInt32BE(12);
    if (error === expectedError) return undefined;
    if (error !== 0) throw new Error(`ZooKeeper returned error ${error}`);
    return reply.subarray(16);
  }

  #send(...fields: readonly Buffer[]): Promise<Buffer> {
    const body = Buffer.concat(fields);
    return new Promise((resolve, reject) => {
      this.#waiting.push({ resolve, reject });
      this.#socket.write(Buffer.concat([int(body.length), body]));
    });
  }

  #receive(data: Buffer): void {
    this.#received = Buffer.concat([this.#received, data]);
    while (this.#received.length >= 4) {
      const end = 4 + this.#received.readInt32BE(0);
      if (this.#received.length < end) return;
      this.#waiting.shift()?.resolve(this.#received.subarray(4, end));
      this.#received = this.#received.subarray(end);
    }
  }

  #fail(error: Error): void {
    for (const { reject } of this.#waiting.splice(0)) reject(error);
  }
}

function int(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
}

function text(value: string): Buffer {
  const bytes = Buffer.from(value);
  return Buffer.concat([int(bytes.length), bytes]);
}
