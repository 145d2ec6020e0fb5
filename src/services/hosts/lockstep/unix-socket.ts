import { fstatSync, readFileSync, readSync, writeSync } from 'node:fs';
import { connect, type Socket } from 'node:net';

const scratch = Buffer.allocUnsafe(1 << 16);

/**
 * A synchronous Unix socket connection, needed because the event loop is blocked during a run. Node has no public API
 * for synchronous socket I/O, but a Unix socket's descriptor is usable as soon as `connect` returns.
 */
export class UnixSocket {
  /** Whether the server has closed the connection. */
  hasEnded = false;
  readonly #socket: Socket;
  readonly #descriptor: number;
  #unsent: Buffer = Buffer.alloc(0);

  constructor(path: string) {
    // Ignore error events, since the synchronous reads and writes report the same errors.
    this.#socket = connect(path).on('error', () => undefined);
    this.#descriptor = (this.#socket.pause() as Socket & { _handle: { fd: number } })._handle.fd;
  }

  write(bytes: Buffer): void {
    this.#unsent = Buffer.concat([this.#unsent, bytes]);
    this.flush();
  }

  /** Sends as much as fits in the socket's buffer. Returns whether any bytes were sent. */
  flush(): boolean {
    if (this.#unsent.length === 0) return false;
    const sent = withoutBlocking(() => writeSync(this.#descriptor, this.#unsent)) ?? 0;
    this.#unsent = this.#unsent.subarray(sent);
    return sent > 0;
  }

  /** All bytes that have arrived. */
  read(): Buffer {
    const chunks: Buffer[] = [];
    for (;;) {
      const length = withoutBlocking(() => readSync(this.#descriptor, scratch));
      this.hasEnded = length === 0;
      if (!length) return Buffer.concat(chunks);
      chunks.push(Buffer.from(scratch.subarray(0, length)));
    }
  }

  /**
   * Closes the socket, and returns a function that tells whether the server can see the close yet. There can be a
   * delay: if another thread is spawning a process, the child holds a copy of the descriptor until it calls `exec`.
   */
  hangUp(): () => boolean {
    const entry = new RegExp(` ${fstatSync(this.#descriptor).ino}\\s`);
    this.close();
    return () => !entry.test(readFileSync('/proc/net/unix', 'latin1'));
  }

  close(): void {
    this.#socket.destroy();
  }
}

/** Returns the number of bytes transferred: 0 if the connection is closed, undefined if the call would block. */
function withoutBlocking(transfer: () => number): number | undefined {
  const { stackTraceLimit } = Error;
  // Most reads throw EAGAIN, and capturing those stack traces would take longer than the rest of the turn.
  Error.stackTraceLimit = 0;
  try {
    return transfer();
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'EAGAIN') return undefined;
    if (code === 'EPIPE' || code === 'ECONNRESET') return 0;
    throw error;
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}
