import { fstatSync, readFileSync, readSync, writeSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import type { Machine } from '../../definition/nodes/node-implementation.ts';
import type { Peer, StoreSession } from '../tcp/session.ts';
import { LockstepScheduler, type MachineClocks, type ServerCommand } from './scheduler.ts';
import type { Workspace } from './workspace.ts';

export interface LockstepOptions extends ServerCommand {
  /** Path of the server's Unix socket. */
  readonly socket: string;
  readonly seed: number;
  /** Called after each turn, before its output is sent. */
  afterTurn?(): void;
}

/** A process that wrote at least this much may be blocked on a full socket buffer, so it gets another turn. */
const MAY_FILL_BUFFER_BYTES = 1024;

/**
 * Sleeps shorter than this count as work, because a store's extension uses them to simulate CPU time. See
 * `sleep_in_simulation`.
 */
export const MAX_PAUSE_MICROS = 4_000;

const scratch = Buffer.allocUnsafe(1 << 16);

interface Link {
  readonly socket: UnixSocket;
  readonly peer: Peer;
  /** Index of the process that serves the connection. */
  readonly process: number;
}

/**
 * A real server behind simulated connections. It works only within events of its machine, and takes no virtual time.
 * After each input, every process that can continue does so, in a fixed order, until all are idle.
 */
export class LockstepServer {
  readonly #machine: MachineClocks & Pick<Machine, 'after' | 'expectWork'>;
  readonly #options: LockstepOptions;
  readonly #scheduler: LockstepScheduler;
  readonly #links = new Set<Link>();
  #timer: { readonly deadline: number; cancel(): void } | undefined = undefined;

  constructor(
    workspace: Workspace,
    machine: MachineClocks & Pick<Machine, 'after' | 'expectWork'>,
    options: LockstepOptions,
  ) {
    this.#machine = machine;
    this.#options = options;
    this.#scheduler = new LockstepScheduler(workspace, options, machine, options.seed);
  }

  /** Lets the server start, until `isReady` returns true. */
  start(isReady: () => boolean): void {
    this.#scheduler.waitUntil(() => {
      // Check readiness first, so that any processes created by a ready server still get their turn.
      const wasReady = isReady();
      this.#settle();
      return wasReady;
    });
    this.#setTimer();
  }

  open(peer: Peer): StoreSession {
    const { table } = this.#scheduler;
    const process = this.#options.forksPerConnection ? table.count : 0;
    this.#scheduler.syncClocks();
    const link = { socket: new UnixSocket(this.#options.socket), peer, process };
    this.#links.add(link);
    this.#scheduler.waitUntil(() => table.count > process);
    this.#step(process);
    return {
      receive: (bytes) => {
        if (!this.#links.has(link)) return;
        link.socket.write(bytes);
        this.#step(process);
      },
      close: () => {
        if (!this.#links.delete(link)) return;
        this.#scheduler.waitUntil(link.socket.hangUp());
        this.#step(process);
      },
      // This is what pg_terminate_backend does. Unlike a disconnect, it interrupts a statement that waits for a lock.
      terminate: () => {
        if (!this.#options.forksPerConnection || !this.#links.has(link)) return;
        this.#scheduler.signal('SIGTERM', process);
        this.#step(process);
      },
    };
  }

  /** Asks the server to shut down cleanly, and waits for that. Clients are not notified. */
  shutDown(signal: NodeJS.Signals): void {
    this.#closeLinks();
    this.#scheduler.signal(signal);
    this.#scheduler.waitUntil(() => {
      this.#settle();
      return !this.#scheduler.isRunning;
    });
  }

  /** Ends the server as a crash does, and releases its resources. Clients are not notified. */
  kill(): void {
    this.#scheduler.kill();
    this.#closeLinks();
  }

  #closeLinks(): void {
    for (const { socket } of this.#links) socket.close();
    this.#links.clear();
  }

  #step(process?: number): void {
    this.#scheduler.syncClocks();
    if (process !== undefined) this.#run(process);
    this.#settle();
    this.#setTimer();
  }

  #settle(): void {
    const scheduler = this.#scheduler;
    for (;;) {
      const next = scheduler
        .idleProcesses()
        .find(({ isSignalled, deadline }) => isSignalled || deadline <= scheduler.now);
      if (next === undefined) return;
      this.#run(next.index);
    }
  }

  /** Runs a process repeatedly, until it has no more socket data to send or receive. */
  #run(process: number): void {
    for (let mayContinue = true; mayContinue;) {
      const isAlive = this.#scheduler.turn(process);
      this.#options.afterTurn?.();
      mayContinue = false;
      for (const link of this.#links) {
        if (link.process !== process) continue;
        const { socket, peer } = link;
        const output = socket.read();
        if (output.length > 0) peer.write(output);
        if (isAlive && !socket.hasEnded) {
          if (socket.flush() || output.length >= MAY_FILL_BUFFER_BYTES) mayContinue = true;
          continue;
        }
        this.#links.delete(link);
        socket.close();
        peer.close();
      }
    }
  }

  #setTimer(): void {
    const deadline = Math.min(...this.#scheduler.idleProcesses().map((process) => process.deadline));
    const micros = deadline - this.#scheduler.now;
    if (micros < MAX_PAUSE_MICROS) this.#machine.expectWork(micros);
    if (deadline === this.#timer?.deadline) return;
    this.#timer?.cancel();
    this.#timer = undefined;
    if (deadline === Infinity) return;
    const timer = this.#machine.after(micros, () => {
      this.#timer = undefined;
      this.#step();
    });
    this.#timer = { deadline, cancel: () => timer.cancel() };
  }
}

/**
 * A synchronous Unix socket connection, needed because the event loop is blocked during a run. Node has no public API
 * for synchronous socket I/O, but a Unix socket's descriptor is usable as soon as `connect` returns.
 */
class UnixSocket {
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
