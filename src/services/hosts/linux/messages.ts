// The messages between capcheck and a session of the supervisor. `c/messages.h` has the same list. Each comment names
// the id, the values and the bytes. Addresses are IPv4 as numbers, and each string ends with NUL. A range is three
// doubles (from, to, the file's size before the call), and then the replaced parts: two doubles (offset, length) and bytes.
import type { ContentChange, Extent } from '../files/file-changes.ts';

const TYPES = [
  'configure', // whether to report paths; values: CPU milliseconds of a step, whether to interrupt, whether to report stops
  'isolate', // values: address, size of the disk in MiB, visible_count; strings: host name, test folder, paths (c/mounts.h)
  'seed', // values: the seed of random bytes and of the order of threads
  'spawn', // command; values: number of arguments; strings: arguments, working directory, environment
  'input', // bytes: for the standard input
  'terminate', // command
  'kill',
  'lose-power',
  'disk', // values: whether a crash waits for a file operation, free pages or -1, whether writes may be short; starts the reports of files
  'follow', // string: the path of a log file
  'synced', // thread; values: errno or 0
  'failed-pages', // file; values: whether it has data that is only in the cache, since a sync has failed
  'restore-bytes', // file; double: offset; bytes
  'restore-size', // file; double: size
  'release', // all changes are durable, and all numbers of files end, except for files with failed pages
  'accept', // connection, negative; values: remote address, remote port, local port
  'open', // connection
  'acknowledge', // connection; values: number of bytes that have left the send buffer
  'error', // connection; values: errno
  'open-window', // window of stalls; values: flags, site, microseconds for each site; double: monotonic time of its start
  'close-window', // window, whose threads remain stalled
  'release-thread', // thread
  'step', // doubles: monotonic and wall time in microseconds

  // In both directions.
  'data', // connection; bytes
  'end', // connection
  'datagram', // values: remote address, remote port, local port; bytes
  'unreachable', // values: the same, for a datagram that found no socket
  'move', // file; values: old folder, new folder, replaced file, each or 0; strings: both names. Sent back, it is undone.
  'exchange', // the same, for two files that swap their names

  // From the session.
  'output', // 1 or 2; bytes
  'log', // the position of its `follow`, from 0; bytes: one write, or the contents of a new file
  'exit', // command; values: exit code, signal or 0
  'listen', // listener; values: port, whether only for IPv6; text: address
  'unlisten', // listener
  'connect', // connection; values: remote address, remote port, local port
  'options', // connection; 32-bit integers: see `TcpOptions`
  'read', // connection; values: number of bytes that have left the receive buffer
  'full', // connection, which waits for the next acknowledgement
  'close', // connection
  'reset', // connection
  'hold', // the number of a file or folder in later messages; values: volume; text: path, if it has one
  'before-write', // file
  'write', // file; values: descriptor, or 0 for a mapping; range
  'resize', // file; range, which begins at the new size
  'delete', // file, which loses its last name in the next move; values: whether it is a folder; range
  'sync', // file; values: thread, descriptor; range
  'sync-volume', // volume; values: thread
  'evict', // file, which a program wants to read from the disk; values: thread, which waits for `synced`
  'space', // values: free pages, whether a call has lacked some
  'stall', // window; values: thread, system call or -1 for the clock, site; strings: name of the thread, address and file of each caller
  'stall-ended', // thread, which has ended while it was stalled
  'limit', // text: the name of a limit that the program has reached
  'stop', // text: the state of a thread
  'path', // whether it is a folder that is listed; text: an absolute path that a program uses
  'failure', // text: why the session has ended
  'internal-error', // text: the place of a bug that has ended the session
  'idle', // values: stops in the step, whether a thread can run; double: monotonic time of the next step in microseconds
] as const;

const HEADER_BYTES = 24;
const NO_BYTES = Buffer.alloc(0);

export interface SupervisorMessage {
  readonly type: (typeof TYPES)[number];
  readonly id?: number;
  /** Up to three 32-bit integers. */
  readonly values?: readonly number[];
  readonly bytes?: Buffer;
}

/** A message from the session. */
export interface SessionReport extends Required<SupervisorMessage> {
  readonly values: readonly [number, number, number];
}

export function encodeStrings(strings: readonly string[]): Buffer {
  return Buffer.from(strings.map((text) => `${text}\0`).join(''));
}

export function encodeNumber(number: number): Buffer {
  return Buffer.from(Float64Array.of(number).buffer);
}

export type FileRange = Pick<ContentChange, 'from' | 'to' | 'oldSize' | 'replaced'>;

/** The result shares memory with `bytes`. */
export function decodeRange(bytes: Buffer): FileRange {
  let end = 0;
  const take = (length: number): Buffer => bytes.subarray(end, (end += length));
  const number = (): number => take(Float64Array.BYTES_PER_ELEMENT).readDoubleLE();
  const range = { from: number(), to: number(), oldSize: number(), replaced: [] as Extent[] };
  while (end < bytes.length) range.replaced.push({ offset: number(), bytes: take(number()) });
  return range;
}

/** A batch, with its length in front. */
export function encodeBatch(messages: readonly SupervisorMessage[]): Buffer {
  const length = messages.reduce((sum, { bytes = NO_BYTES }) => sum + HEADER_BYTES + bytes.length, 0);
  const batch = Buffer.allocUnsafe(4 + length);
  let offset = batch.writeUInt32LE(length);
  for (const { type, id = 0, values: [a = 0, b = 0, c = 0] = [], bytes = NO_BYTES } of messages) {
    for (const field of [TYPES.indexOf(type), id, a, b, c, bytes.length])
      offset = batch.writeInt32LE(field | 0, offset);
    offset += bytes.copy(batch, offset);
  }
  return batch;
}

/** @param batch without its length */
export function* decodeBatch(batch: Buffer): Generator<SessionReport> {
  for (let start = 0, end; start < batch.length; start = end) {
    const field = (index: number): number => batch.readInt32LE(start + 4 * index);
    end = start + HEADER_BYTES + field(5);
    const bytes = batch.subarray(start + HEADER_BYTES, end);
    yield { type: TYPES[field(0)]!, id: field(1), values: [field(2), field(3), field(4)], bytes };
  }
}
