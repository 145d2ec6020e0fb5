import { closeSync, fchmodSync, ftruncateSync, openSync, readSync, rmSync, writeSync } from 'node:fs';

const MAX_PROCESSES = 32_768;
const WORD = 8;
const HEADER_WORDS = 5;
const PROCESS_WORDS = 4;
const STATES = ['running', 'idle', 'exited'] as const;
const RUNNING = Uint8Array.of(STATES.indexOf('running'));

export interface ProcessEntry {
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

/**
 * Reads and writes the process table, a file that every process of a lockstep server maps into memory. The layout is
 * `struct table` in library.c.
 */
export class ProcessTable {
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
