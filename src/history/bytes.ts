// Replacements for Node's `Buffer` and `zlib` on plain byte arrays, since the readers also run in browsers.
import checksums from 'crc-32';

/** A copy of the bytes. Unlike `slice`, it also copies a `Buffer`. */
export function copyOf(bytes: Uint8Array): Uint8Array {
  return new Uint8Array(bytes);
}

export function concat(pieces: readonly Uint8Array[]): Uint8Array {
  const joined = new Uint8Array(pieces.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const piece of pieces) {
    joined.set(piece, at);
    at += piece.length;
  }
  return joined;
}

/** Joins all chunks of a source, which may reuse one buffer for them. */
export async function allBytes(chunks: AsyncIterable<Uint8Array>): Promise<Uint8Array> {
  const pieces: Uint8Array[] = [];
  for await (const chunk of chunks) pieces.push(copyOf(chunk));
  return concat(pieces);
}

/** A view for reading numbers. Reading beyond the bytes throws a RangeError. */
export function viewOf({ buffer, byteOffset, byteLength }: Uint8Array): DataView {
  return new DataView(buffer, byteOffset, byteLength);
}

const UTF8 = new TextDecoder('utf-8', { ignoreBOM: true });

/** Decodes UTF-8. Invalid bytes become U+FFFD. */
export function utf8Of(bytes: Uint8Array): string {
  return UTF8.decode(bytes);
}

/**
 * CRC-32 as in gzip (RFC 1952).
 *
 * @param previous the checksum of the preceding bytes
 */
export function crc32(bytes: Uint8Array, previous = 0): number {
  return checksums.buf(bytes, previous) >>> 0;
}
