import { closeSync, fchmodSync, ftruncateSync, openSync, readSync, rmSync, writeSync } from 'node:fs';

const MAX_PROCESSES = 32_768;
const WORD = 8;
const HEADER_WORDS = 5;
const PROCESS_WORDS = 4;
const STATES = ['running', 'idle', 'exited'] as const;

export interface ProcessEntry {
  /** Position in the order of creation; 0 is the server's first process. */
  readonly index: number;
  readonly state: (typeof STATES)[number];
  /** Whether it is new, or another process has sent it a signal since its last turn. */
  readonly isSignalled: boolean;
  /** Monotonic time in microseconds at which its wait ends; `Infinity` if it has no timeout. */
  readonly deadline: number;
  /** Its real process id; 0 until it has started. */
  readonly pid: number;
}

/** The simulation's side of the file that the processes of a server map into their memory: `struct table` of library.c. */
export class ProcessTable {
  readonly #file: number;

  constructor(path: string, seed: number, rootTakesTurns: boolean) {
    // A process of an earlier server may still have the old file mapped.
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
    const { count } = this;
    const words = this.#read(offsetOf(0), count * PROCESS_WORDS);
    return Array.from({ length: count }, (_, index) => entryOf(index, words.subarray(index * PROCESS_WORDS))).filter(
      ({ state }) => state !== 'exited',
    );
  }

  entry(index: number): ProcessEntry {
    return entryOf(index, this.#read(offsetOf(index), PROCESS_WORDS));
  }

  /** Lets an idle process continue, and clears its signal. */
  markRunning(index: number): void {
    this.#write(offsetOf(index) + 1, [0]);
    // Last, and only its one byte that changes: the process may overwrite it as soon as it sees it.
    writeSync(this.#file, Uint8Array.of(STATES.indexOf('running')), 0, 1, WORD * offsetOf(index));
  }

  close(): void {
    closeSync(this.#file);
  }

  #read(offset: number, length: number): BigInt64Array {
    const words = new BigInt64Array(length);
    readSync(this.#file, words, 0, words.byteLength, WORD * offset);
    return words;
  }

  #write(offset: number, values: readonly number[]): void {
    writeSync(this.#file, BigInt64Array.from(values, BigInt), 0, WORD * values.length, WORD * offset);
  }
}

function offsetOf(index: number): number {
  return HEADER_WORDS + index * PROCESS_WORDS;
}

function entryOf(index: number, [state, signalled, deadline, pid]: BigInt64Array): ProcessEntry {
  return {
    index,
    state: STATES[Number(state)] ?? 'running',
    isSignalled: signalled !== 0n,
    deadline: Number(deadline) || Infinity,
    pid: Number(pid),
  };
}
