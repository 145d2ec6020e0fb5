// Blocking connections to the supervisor. They use raw pipes, because Node's child process streams need the event loop.
import { execFileSync, spawn } from 'node:child_process';
import { closeSync, constants, mkdtempSync, openSync, readSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildSupervisor } from './build-supervisor.ts';

const endedError = (): Error => new SupervisorError('the supervisor ended unexpectedly; it may have been killed');

const received = Buffer.allocUnsafe(2 ** 16);

let waitFlag: Int32Array = new Int32Array(1);

/** Sets `flag[0]` to 1 while this thread waits for a session, so that other threads can tell that it isn't stuck. */
export function showWaitsIn(flag: Int32Array): void {
  waitFlag = flag;
}

export class Channel {
  readonly #to: number;
  readonly #from: number;

  constructor(to: number, from: number) {
    this.#to = to;
    this.#from = from;
  }

  write(bytes: Buffer): void {
    try {
      for (let done = 0; done < bytes.length;) done += writeSync(this.#to, bytes, done);
    } catch (error) {
      throw (error as NodeJS.ErrnoException).code === 'EPIPE' ? endedError() : error;
    }
  }

  read(length: number): Buffer {
    const bytes = Buffer.allocUnsafe(length);
    for (let done = 0; done < length;) {
      const count = readSync(this.#from, bytes, done, length - done, null);
      if (count === 0) throw endedError();
      done += count;
    }
    return bytes;
  }

  /** Sends a batch to a session, and returns the reply without its length. */
  exchange(batch: Buffer): Buffer {
    Atomics.store(waitFlag, 0, 1);
    try {
      this.write(batch);
      return this.#readBatch();
    } finally {
      Atomics.store(waitFlag, 0, 0);
    }
  }

  /**
   * Reads a length-prefixed reply. No data follows a reply, so it is safe to read as much as possible at once, which
   * usually gets all of it.
   */
  #readBatch(): Buffer {
    const count = readSync(this.#from, received, 0, received.length, null);
    // A pipe never splits the 4-byte length prefix, so a shorter read means that the supervisor has exited.
    if (count < 4) throw endedError();
    const missing = received.readUInt32LE() + 4 - count;
    const start = received.subarray(4, count);
    return missing === 0 ? Buffer.from(start) : Buffer.concat([start, this.read(missing)]);
  }

  /** Returns when the other side has ended. */
  close(): void {
    closeSync(this.#to);
    while (readSync(this.#from, Buffer.alloc(4096)) > 0);
    closeSync(this.#from);
  }
}

function openPipes(): { read: number; write: number }[] {
  const folder = mkdtempSync(join(tmpdir(), 'capcheck-'));
  try {
    const paths = ['to', 'from'].map((name) => join(folder, name));
    execFileSync('mkfifo', paths);
    return paths.map((path) => {
      // Hold the pipe open in read-write mode first, because opening just one end blocks until the other end is open.
      const both = openSync(path, constants.O_RDWR);
      const ends = { read: openSync(path, constants.O_RDONLY), write: openSync(path, constants.O_WRONLY) };
      closeSync(both);
      return ends;
    });
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

interface Connection {
  readonly pid: number;
  readonly channel: Channel;
}

/** One server per thread and command prefix. It exits when the thread does, since that closes its input. */
const servers = new Map<string, Connection>();

function startServer(prefix: readonly string[]): Connection {
  const path = buildSupervisor();
  const [program, ...args] = [...prefix, path];
  const [to, from] = openPipes();
  // Detached, so that Ctrl+C does not reach the programs before capcheck has handled it.
  const child = spawn(program, args, { stdio: [to!.read, from!.write, 'ignore'], detached: true, cwd: '/' });
  child.on('error', () => {}).unref();
  closeSync(to!.read);
  closeSync(from!.write);
  const channel = new Channel(to!.write, from!.read);
  if (child.pid !== undefined) return { pid: child.pid, channel };
  channel.close();
  throw new SupervisorError(
    `cannot execute ${path}. Set XDG_CACHE_HOME to a folder from which programs can be executed.`,
  );
}

/**
 * Starts a session of the supervisor; `main.c` describes the request. Closing the channel kills the session's programs.
 *
 * @throws Error if the supervisor cannot be built or started
 */
export function openChannel(prefix: readonly string[]): Connection {
  const { pid, channel } = servers.getOrInsertComputed(prefix.join(), () => startServer(prefix));
  try {
    channel.write(Buffer.alloc(1));
    const reply = channel.read(12);
    const open = (offset: number, flags: number): number =>
      openSync(`/proc/${pid}/fd/${reply.readInt32LE(offset)}`, flags);
    const session = new Channel(open(4, constants.O_WRONLY), open(8, constants.O_RDONLY));
    channel.write(Buffer.alloc(1));
    return { pid: reply.readInt32LE(), channel: session };
  } catch (error) {
    servers.delete(prefix.join());
    channel.close();
    throw error;
  }
}

/** The supervisor cannot start or continue. The caller adds the host name and suggests an alternative. */
export class SupervisorError extends Error {
  override readonly name = 'SupervisorError';
}
