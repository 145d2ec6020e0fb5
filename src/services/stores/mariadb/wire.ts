// The framing and the basic types of the protocol of MySQL and MariaDB.
const HEADER_BYTES = 4;
/** A payload of this size continues in the next packet. */
const MAX_PAYLOAD_BYTES = 0xff_ff_ff;
const INTEGER_BYTES: Readonly<Record<number, number>> = { 0xfc: 2, 0xfd: 3, 0xfe: 8 };

/** The first byte of each special server packet. The `null` byte also starts a request for a local file. */
export const HEADER = { ok: 0, null: 0xfb, eof: 0xfe, error: 0xff } as const;

export const COMMAND = {
  quit: 1,
  useDatabase: 2,
  query: 3,
  fieldList: 4,
  statistics: 9,
  ping: 14,
  changeUser: 17,
  prepare: 22,
  execute: 23,
  longData: 24,
  close: 25,
  resetStatement: 26,
  setOption: 27,
  fetch: 28,
  resetConnection: 31,
  bulkExecute: 250,
} as const;

export const CAPABILITY = {
  database: 0x8,
  compress: 0x20,
  protocol41: 0x2_00,
  tls: 0x8_00,
  secureLogin: 0x80_00,
  plugins: 0x8_00_00,
  attributes: 0x10_00_00,
  omitsEof: 0x1_00_00_00,
  zstd: 0x4_00_00_00,
  queryAttributes: 0x8_00_00_00,
} as const;
export const UNREADABLE: number = CAPABILITY.compress | CAPABILITY.tls | CAPABILITY.zstd | CAPABILITY.queryAttributes;

/** A message, and a position in its payload. */
export class WirePacket {
  readonly payload: Buffer;
  /** The number of bytes on the wire, including the headers. */
  readonly length: number;
  #offset = 0;

  constructor(payload: Buffer, length: number) {
    this.payload = payload;
    this.length = length;
  }

  /** A row can begin with the same byte as EOF, but only if it has at least 16 MiB. */
  get isEof(): boolean {
    return this.payload[0] === HEADER.eof && this.payload.length < MAX_PAYLOAD_BYTES;
  }

  get isAtEnd(): boolean {
    return this.#offset >= this.payload.length;
  }

  /** Reads a null-terminated string. */
  word(): string {
    const word = this.bytes(this.payload.indexOf(0, this.#offset) - this.#offset);
    this.skip(1);
    return word.toString();
  }

  /** Reads some bytes; by default, the rest of the payload. */
  bytes(count: number = this.payload.length - this.#offset): Buffer {
    return this.payload.subarray(this.#offset, (this.#offset += count));
  }

  skip(count: number): this {
    this.#offset += count;
    return this;
  }

  integer(size: number): number {
    return this.bytes(size).readUIntLE(0, Math.min(size, 6));
  }

  /** Reads a length-encoded integer. */
  count(): number {
    const first = this.integer(1);
    return first in INTEGER_BYTES ? this.integer(INTEGER_BYTES[first]!) : first;
  }

  /** Reads length-prefixed bytes. Returns undefined for NULL. */
  string(): Buffer | undefined {
    return this.payload[this.#offset] === HEADER.null ? void this.skip(1) : this.bytes(this.count());
  }
}

/** Returns undefined if the first message is incomplete. */
export function readPacket(input: Buffer): WirePacket | undefined {
  const pieces: Buffer[] = [];
  for (let offset = 0; offset + HEADER_BYTES <= input.length;) {
    const size = input.readUIntLE(offset, 3);
    offset += HEADER_BYTES + size;
    if (offset > input.length) break;
    pieces.push(input.subarray(offset - size, offset));
    if (size < MAX_PAYLOAD_BYTES)
      return new WirePacket(pieces.length === 1 ? pieces[0]! : Buffer.concat(pieces), offset);
  }
  return undefined;
}

/** Encodes a payload, which must fit in a single packet. */
export function encodePacket(sequence: number, ...parts: readonly Buffer[]): Buffer {
  const packet = Buffer.concat([Buffer.of(0, 0, 0, sequence), ...parts]);
  packet.writeUIntLE(packet.length - HEADER_BYTES, 0, 3);
  return packet;
}
