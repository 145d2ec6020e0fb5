// As much of dqlite's wire protocol as the test needs. Messages consist of little-endian words of eight bytes.
import { connect, type Socket } from 'node:net';

export const PORT = 9001;

const WORD = 8;
const VERSION = 1n;
const REQUEST = { leader: 0, open: 3, exec: 8, query: 9, remove: 14, cluster: 16 };
const FAILURE = 0;
const INTEGER = 1n;
const END_OF_ROWS = 0xffff_ffff_ffff_ffffn;
const WITH_ROLES = 1n;
/** A connection has only one database, so its id is always the same. */
const DATABASE = 0n;

export interface Member {
  readonly id: bigint;
  readonly address: string;
  readonly isVoter: boolean;
}

/** An error that the server has sent, with SQLite's result code. */
export class ServerError extends Error {
  readonly code: number;

  constructor(code: number, message: string) {
    super(`${message} (${code})`);
    this.code = code;
  }
}

/** Text ends with a zero byte, and is padded to whole words. */
const paddedSize = (bytes: number) => Math.ceil((bytes + 1) / WORD) * WORD;

function encode(field: bigint | string): Buffer {
  if (typeof field === 'string') return Buffer.concat([Buffer.from(field)], paddedSize(Buffer.byteLength(field)));
  const word = Buffer.alloc(WORD);
  word.writeBigUInt64LE(field);
  return word;
}

/** Reads the fields of a reply in order. */
function decode(body: Buffer) {
  let offset = 0;
  const take = (size: number) => body.subarray(offset, (offset += size));
  return {
    word: () => take(WORD).readBigUInt64LE(),
    text() {
      const length = body.indexOf(0, offset) - offset;
      return take(paddedSize(length)).toString('utf8', 0, length);
    },
  };
}

/** Sends one request at a time, and never retries. */
export class Connection {
  readonly #socket: Socket;
  readonly #chunks: AsyncIterator<Buffer>;
  #received = Buffer.alloc(0);

  constructor(host: string) {
    this.#socket = connect({ host, port: PORT, noDelay: true });
    this.#socket.on('error', () => {}); // The next read throws it.
    this.#chunks = this.#socket[Symbol.asyncIterator]();
    this.#socket.write(encode(VERSION));
  }

  /** The address of the leader as far as this server knows, or an empty string. */
  async leader(): Promise<string> {
    const reply = await this.#call(REQUEST.leader, 0n);
    reply.word(); // Its id.
    return reply.text();
  }

  async members(): Promise<Member[]> {
    const { word, text } = await this.#call(REQUEST.cluster, WITH_ROLES);
    return Array.from({ length: Number(word()) }, () => ({ id: word(), address: text(), isVoter: word() === 0n }));
  }

  async remove({ id }: Member): Promise<void> {
    await this.#call(REQUEST.remove, id);
  }

  async open(database: string): Promise<void> {
    await this.#call(REQUEST.open, database, 0n, 'volatile');
  }

  async exec(sql: string): Promise<void> {
    await this.#call(REQUEST.exec, DATABASE, sql);
  }

  /** Queries one column of natural numbers. The result must fit into one message, which holds about 250 rows. */
  async numbers(sql: string): Promise<number[]> {
    const { word, text } = await this.#call(REQUEST.query, DATABASE, sql);
    if (word() !== 1n) throw new TypeError('expected one column');
    text(); // Its name.
    const values: number[] = [];
    for (let type = word(); type !== END_OF_ROWS; type = word()) {
      if (type !== INTEGER) throw new TypeError(`unexpected row header ${type.toString(16)}`);
      values.push(Number(word()));
    }
    return values;
  }

  close(): void {
    this.#socket.destroy();
  }

  async #call(type: number, ...fields: (bigint | string)[]) {
    const body = Buffer.concat(fields.map(encode));
    const header = Buffer.alloc(WORD);
    header.writeUInt32LE(body.length / WORD);
    header.writeUInt8(type, 4);
    this.#socket.write(Buffer.concat([header, body]));

    const timer = setTimeout(() => this.#socket.destroy(new Error('no reply within a second')), 1_000);
    try {
      const replyHeader = await this.#read(WORD);
      const reply = decode(await this.#read(replyHeader.readUInt32LE() * WORD));
      if (replyHeader.readUInt8(4) === FAILURE) throw new ServerError(Number(reply.word()), reply.text());
      return reply;
    } finally {
      clearTimeout(timer);
    }
  }

  async #read(size: number): Promise<Buffer> {
    while (this.#received.length < size) {
      const chunk = await this.#chunks.next();
      if (chunk.done) throw new Error('connection closed');
      this.#received = Buffer.concat([this.#received, chunk.value]);
    }
    const bytes = this.#received.subarray(0, size);
    this.#received = this.#received.subarray(size);
    return bytes;
  }
}

export async function withConnection<T>(host: string, use: (connection: Connection) => Promise<T>): Promise<T> {
  const connection = new Connection(host);
  return use(connection).finally(() => connection.close());
}
