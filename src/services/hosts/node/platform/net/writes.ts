// Forwards socket writes to the simulated handle. This bypasses Node's write path, which changes even between minor
// versions.
import { Socket } from 'node:net';
import { versions } from 'node:process';
import { stepForWrite } from '../../process/steps.ts';
import { type Patch, patchMethod } from '../patch.ts';
import { ConnectionHandle } from './connection-handle.ts';
import { hiddenKey, statusOf } from './internals.ts';

/** Node 20 reports success for a write that `destroy` has cut short. */
const HIDES_CANCELLATION = versions.node.startsWith('20.');

interface Chunk {
  readonly chunk: Buffer | string;
  readonly encoding: BufferEncoding;
}

interface SocketInternals extends Socket {
  _handle: object | null;
  _pendingData: unknown;
  _unrefTimer(): void;
}

function bytesOf({ chunk, encoding }: Chunk): Buffer {
  return typeof chunk === 'string' ? Buffer.from(chunk, encoding) : chunk;
}

/** Tells Node the size of a pending write. Node postpones a socket's idle timeout while the write makes progress. */
function setPendingBytes(socket: Socket, count: number): void {
  Reflect.set(socket, hiddenKey(socket, 'lastWriteQueueSize')!, count);
}

export const WRITE_PATCHES: readonly Patch[] = [
  // Count steps here to detect endless write loops. Their data stays buffered in the stream and never reaches the
  // handle.
  patchMethod(Socket.prototype, 'write', function (_process, real, args) {
    stepForWrite((args[0] as Partial<Buffer> | undefined)?.length ?? 0);
    return real.apply(this, args);
  }),
  patchMethod(Socket.prototype as SocketInternals, '_writeGeneric', function (_process, real, args) {
    const handle = this._handle;
    if (this.connecting || !(handle instanceof ConnectionHandle)) return void real.apply(this, args);
    const [, data, encoding, done] = args as [
      boolean,
      Chunk[] | Chunk['chunk'],
      BufferEncoding,
      (error?: Error) => void,
    ];
    const bytes = Array.isArray(data) ? Buffer.concat(data.map(bytesOf)) : bytesOf({ chunk: data, encoding });
    this._pendingData = null;
    this._unrefTimer();
    // An empty writev never reaches the socket, so it cannot fail.
    if (Array.isArray(data) && bytes.length === 0) return done();
    let hasWaited = false;
    handle.write(bytes, (code) => {
      if (hasWaited) {
        setPendingBytes(this, 0);
        this._unrefTimer();
      }
      if (code === undefined || (this.destroyed && HIDES_CANCELLATION)) done();
      else done(Object.assign(new Error(`write ${code}`), { errno: statusOf(code), code, syscall: 'write' }));
    });
    hasWaited = handle.writeQueueSize > 0;
    if (hasWaited) setPendingBytes(this, bytes.length);
  }),
];
