import { spawn } from 'node:child_process';
import { closeSync, fchmodSync, ftruncateSync, openSync, readFileSync, readSync, rmSync, writeSync } from 'node:fs';
import { basename } from 'node:path';
import { attempt } from '../../../support/attempt.ts';
import { SEARCH_PATH } from '../../../support/find-program.ts';
import type { Machine } from '../../definition/nodes/node-implementation.ts';
import { ServiceError } from '../../definition/tests/service-error.ts';
import { asNobody } from '../../support/machine.ts';
import { endWithThisProcess } from '../../support/processes.ts';
import type { Workspace } from './workspace.ts';

export interface ServerCommand {
  readonly program: string;
  readonly args: readonly string[];
  /**
   * True for PostgreSQL: the first process only creates the others, one for each connection. It takes no turns, does not
   * run as root, and must be stopped by SIGQUIT to free its shared memory.
   */
  readonly forksPerConnection: boolean;
}

export type MachineClocks = Pick<Machine, 'wallClockMicros' | 'monotonicMicros'>;

/** Real time after which a server counts as hung. It ends the run with an error, so it cannot change a verdict. */
const HANG_MILLIS = 45_000;
const MAX_LOG_LINES = 10;
/** Keeps monotonic times above 0, which stands for no deadline. */
const MONOTONIC_OFFSET = 1_000_000;
const sleeper = new Int32Array(new SharedArrayBuffer(4));

const MAX_PROCESSES = 32_768;
const WORD = 8;
const HEADER_WORDS = 5;
const PROCESS_WORDS = 4;
const STATES = ['running', 'idle', 'exited'] as const;
const RUNNING = Uint8Array.of(STATES.indexOf('running'));

interface ProcessEntry {
  /** Position in the order of creation; 0 is the server's first process. */
  readonly index: number;
  readonly state: (typeof STATES)[number];
  /** Whether the process is new, or has been signalled by another process since its last turn. */
  readonly isSignalled: boolean;
  /** Monotonic time in microseconds at which its wait ends; `Infinity` if it has no timeout. */
  readonly deadline: number;
  /** Its real process id; 0 until it has started. */
  readonly pid: number;
}

/** Starts a real server and gives turns to its processes, one at a time. All methods block until they are done. */
export class LockstepScheduler {
  readonly table: ProcessTable;
  readonly #command: ServerCommand;
  readonly #clocks: MachineClocks;
  readonly #log: string;
  readonly #pid: number;
  #now = 0;

  constructor(workspace: Workspace, command: ServerCommand, clocks: MachineClocks, seed: number) {
    this.#command = command;
    this.#clocks = clocks;
    this.#log = workspace.path('server.log');
    this.table = new ProcessTable(workspace.path('processes'), seed, !command.forksPerConnection);
    this.syncClocks();
    const [program = '', ...args] = [
      ...workspace.prefix,
      ...(command.forksPerConnection ? asNobody() : []),
      ...endWithThisProcess(this.#killSignal),
      'env',
      `--chdir=${workspace.folder}`,
      `LD_PRELOAD=${workspace.library}`,
      command.program,
      ...command.args,
    ];
    const log = openSync(this.#log, 'w');
    const env = { PATH: SEARCH_PATH, TZ: 'UTC', CAPCHECK_LOCKSTEP: workspace.path('processes') };
    // Detached, so that Ctrl-C does not reach the server first.
    const child = spawn(program, args, { env, stdio: ['ignore', log, log], detached: true });
    closeSync(log);
    child.on('error', () => undefined).unref();
    if (child.pid === undefined) throw this.#failure('could not be started');
    this.#pid = child.pid;
  }

  /** The server's monotonic clock, in microseconds. */
  get now(): number {
    return this.#now;
  }

  get isRunning(): boolean {
    return isAlive(this.#pid);
  }

  /** Sets the server's clocks to the simulated machine's time. */
  syncClocks(): void {
    this.#now = MONOTONIC_OFFSET + this.#clocks.monotonicMicros();
    this.table.setClocks(this.#clocks.wallClockMicros(), this.#now);
  }

  /** The processes that take turns, once all of them are idle. */
  idleProcesses(): readonly ProcessEntry[] {
    for (;;) {
      const processes = this.table.living().filter(({ index }) => index > 0 || !this.#command.forksPerConnection);
      const running = processes.find(({ state }) => state === 'running');
      if (running === undefined) return processes;
      this.#awaitIdle(running.index);
    }
  }

  /** Lets a process work until it would block. Returns false if it has exited. */
  turn(index: number): boolean {
    const { state, pid } = this.#awaitIdle(index);
    if (state === 'exited') return false;
    this.table.markRunning(index);
    // Wake the process. SIGWINCH is ignored by default, so it is harmless if it arrives late.
    signal(pid, 'SIGWINCH');
    return this.#awaitIdle(index).state !== 'exited';
  }

  /** @throws ServiceError if the server, or the process with the given id, ends first or hangs */
  waitUntil(isDone: () => boolean, pidOf: () => number = () => 0): void {
    const start = performance.now();
    for (let polls = 1; !isDone(); polls++) {
      Atomics.wait(sleeper, 0, 0, Math.min(2, 0.01 * polls));
      if (polls % 50 !== 0) continue;
      const hasDied = !this.isRunning || !isAlive(pidOf() || this.#pid);
      if (hasDied && !isDone()) throw this.#failure('has ended unexpectedly');
      if (performance.now() - start > HANG_MILLIS) throw this.#failure('hangs in a command, script or statement');
    }
  }

  /** Signals the process at an index of the table; by default, the first. */
  signal(name: NodeJS.Signals, index = 0): void {
    signal(index === 0 ? this.#pid : this.table.entry(index).pid, name);
  }

  /** Ends all processes at once, as a crash does. */
  kill(): void {
    this.signal(this.#killSignal);
    this.waitUntil(() => !this.isRunning);
    this.table.close();
  }

  get #killSignal(): NodeJS.Signals {
    return this.#command.forksPerConnection ? 'SIGQUIT' : 'SIGKILL';
  }

  #awaitIdle(index: number): ProcessEntry {
    const { table } = this;
    this.waitUntil(
      () => table.entry(index).state !== 'running',
      () => table.entry(index).pid,
    );
    // Read again, since the fields of an entry are not read atomically.
    const entry = table.entry(index);
    if (index === 0 && entry.state === 'exited') throw this.#failure('has exited');
    return entry;
  }

  #failure(event: string): ServiceError {
    const log = readFileSync(this.#log, 'utf8').trim().split('\n').slice(-MAX_LOG_LINES).join('\n');
    return new ServiceError(`${basename(this.#command.program)} ${event}. The end of its log:\n${log}`);
  }
}

/** Treats zombies as dead, because Node doesn't reap an exited child until the event loop runs. */
function isAlive(pid: number): boolean {
  return attempt(() => !/\) [ZX] /.test(readFileSync(`/proc/${pid}/stat`, 'latin1'))) === true;
}

/** Ignores a process that has already exited. The next wait will report the exit. */
function signal(pid: number, name: NodeJS.Signals): void {
  attempt(() => process.kill(pid, name));
}

/**
 * Reads and writes the process table, a file that every process of a lockstep server maps into memory. The layout is
 * `struct table` in library.c.
 */
class ProcessTable {
  readonly #file: number;
  /** A reusable buffer, since every turn accesses the table several times. */
  readonly #words = new BigInt64Array(offsetOf(MAX_PROCESSES));
  #count = 1;

  constructor(path: string, seed: number, rootTakesTurns: boolean) {
    // Create a new file, because a process of an earlier server may still have the old file mapped.
    rmSync(path, { force: true });
    this.#file = openSync(path, 'w+');
    fchmodSync(this.#file, 0o666);
    ftruncateSync(this.#file, WORD * offsetOf(MAX_PROCESSES));
    this.#write(2, [seed, Number(rootTakesTurns), 1]);
  }

  setClocks(wallMicros: number, monotonicMicros: number): void {
    this.#write(0, [wallMicros, monotonicMicros]);
  }

  /** Number of processes that were ever created. */
  get count(): number {
    return Number(this.#read(HEADER_WORDS - 1, 1)[0]);
  }

  /** The processes that have not exited. */
  living(): ProcessEntry[] {
    const words = this.#read(0, offsetOf(this.#count));
    const count = Number(words[HEADER_WORDS - 1]);
    if (count > this.#count) {
      this.#count = count;
      return this.living();
    }
    const living: ProcessEntry[] = [];
    for (let index = 0; index < count; index++)
      if (STATES[Number(words[offsetOf(index)])] !== 'exited') living.push(entryOf(index, words, offsetOf(index)));
    return living;
  }

  entry(index: number): ProcessEntry {
    return entryOf(index, this.#read(offsetOf(index), PROCESS_WORDS), 0);
  }

  /** Lets an idle process continue, and clears its signal. */
  markRunning(index: number): void {
    this.#write(offsetOf(index) + 1, [0]);
    // Write the state last, and only the byte that changes: the process may resume and update its entry immediately.
    writeSync(this.#file, RUNNING, 0, 1, WORD * offsetOf(index));
  }

  close(): void {
    closeSync(this.#file);
  }

  #read(offset: number, length: number): BigInt64Array {
    readSync(this.#file, this.#words, 0, WORD * length, WORD * offset);
    return this.#words;
  }

  #write(offset: number, values: readonly number[]): void {
    values.forEach((value, i) => (this.#words[i] = BigInt(value)));
    writeSync(this.#file, this.#words, 0, WORD * values.length, WORD * offset);
  }
}

function offsetOf(index: number): number {
  return HEADER_WORDS + index * PROCESS_WORDS;
}

function entryOf(index: number, words: BigInt64Array, offset: number): ProcessEntry {
  return {
    index,
    state: STATES[Number(words[offset])] ?? 'running',
    isSignalled: words[offset + 1] !== 0n,
    deadline: Number(words[offset + 2]) || Infinity,
    pid: Number(words[offset + 3]),
  };
}
