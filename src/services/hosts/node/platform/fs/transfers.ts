// The asynchronous forms of `read` and `write` also return their buffer.
import type { Options } from './arguments.ts';

const DEFAULT_READ_BYTES = 16_384;

/** The property names for the count and the buffer in each function's result. */
export const TRANSFERS: Readonly<Record<string, readonly [count: string, buffer: string]>> = {
  read: ['bytesRead', 'buffer'],
  readv: ['bytesRead', 'buffers'],
  write: ['bytesWritten', 'buffer'],
  writev: ['bytesWritten', 'buffers'],
};

/**
 * Normalizes the arguments after the descriptor so that the buffer comes first. `read` also accepts the buffer as an
 * option, or no buffer at all.
 */
export function withBufferFirst(name: string, args: readonly unknown[]): readonly unknown[] {
  const [first] = args;
  if (name !== 'read' || ArrayBuffer.isView(first) || (first !== undefined && typeof first !== 'object')) return args;
  return [(first as Options | undefined)?.['buffer'] ?? Buffer.alloc(DEFAULT_READ_BYTES), first];
}
