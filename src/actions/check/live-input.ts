import { setImmediate } from 'node:timers/promises';
import type { ProgressStatus } from './still-working.ts';

/**
 * The input pauses once the reader has waited this long in total since new bytes arrived. Shorter waits also occur in
 * `cat file |`, which should be checked like the file.
 */
const PAUSE_MILLIS = 200;

/** An input of up to this size is kept, so that it can be checked under another reading. */
const MAX_KEPT_BYTES = 8 * 2 ** 20;

const NO_BYTES = Buffer.alloc(0);

/** Thrown through the reader when the input is interrupted. */
export class Interruption extends Error {}

/** A history that is still being written: a pipe, or a followed file. */
export class LiveInput {
  /** Called in a pause, when all complete lines so far have been read. It may throw to stop the reader. */
  onPause: () => void = () => undefined;
  /** If set, its abort stops the reader with an `Interruption`. */
  signal: AbortSignal | undefined;
  /** A pause before this many lines is hidden from the reader, which infers the unit of time from the lines before it. */
  minHeadLines = 0;
  /** Whether the input can end without an interruption. */
  readonly hasEnd: boolean;
  readonly status: ProgressStatus;
  #open: ((closed: AbortSignal) => AsyncIterable<Buffer>) | undefined;
  #headLines = 0;
  #size = 0;
  #hasEnded = false;
  readonly #kept: Buffer[] = [];

  constructor(open: (closed: AbortSignal) => AsyncIterable<Buffer>, hasEnd: boolean, status: ProgressStatus) {
    this.#open = open;
    this.hasEnd = hasEnd;
    this.status = status;
  }

  /** Whether fewer than `minHeadLines` have arrived. */
  get isHeadIncomplete(): boolean {
    return this.#headLines < this.minHeadLines;
  }

  /** The complete lines so far. Undefined if they were too many to keep. */
  get kept(): Buffer | undefined {
    if (this.#size > MAX_KEPT_BYTES) return undefined;
    const bytes = Buffer.concat(this.#kept);
    return this.#hasEnded ? bytes : bytes.subarray(0, bytes.lastIndexOf('\n') + 1);
  }

  /** The bytes, as `ReadOptions.live` expects them. Undefined after the first call. */
  take(): AsyncIterable<Buffer> | undefined {
    const open = this.#open;
    this.#open = undefined;
    return open && this.#chunks(open);
  }

  async *#chunks(open: (closed: AbortSignal) => AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    const closing = new AbortController();
    const chunks = open(closing.signal)[Symbol.asyncIterator]();
    let untilPause = Infinity;
    try {
      for (let next = chunks.next(); ;) {
        const began = performance.now();
        const result = await this.#waitFor(next, untilPause);
        // Ctrl-C also ends the writer of a pipe, and the end of its output may arrive before the signal.
        if (result?.done === true) await setImmediate();
        if (this.signal?.aborted === true) {
          yield NO_BYTES;
          throw new Interruption();
        }
        if (result === undefined) {
          untilPause = Infinity;
          if (!this.isHeadIncomplete) yield NO_BYTES;
          this.onPause();
        } else if (result.done === true) {
          this.#hasEnded = true;
          return;
        } else {
          this.#size += result.value.length;
          if (this.#size <= MAX_KEPT_BYTES) this.#kept.push(Buffer.from(result.value));
          untilPause = Math.min(PAUSE_MILLIS, untilPause - (performance.now() - began));
          if (this.isHeadIncomplete) this.#headLines += result.value.toString('latin1').split('\n').length - 1;
          yield result.value;
          next = chunks.next();
        }
      }
    } finally {
      closing.abort();
      void chunks.return?.().catch(() => undefined);
    }
  }

  /** Resolves to undefined after a time, or on an interruption. */
  async #waitFor<T>(next: Promise<T>, millis: number): Promise<T | undefined> {
    let stop = (): void => undefined;
    const stopped = new Promise<undefined>((resolve) => (stop = () => resolve(undefined)));
    const timer = millis === Infinity ? undefined : setTimeout(stop, Math.max(0, millis));
    if (this.signal?.aborted === true) stop();
    this.signal?.addEventListener('abort', stop);
    this.status.setWaiting(millis === Infinity);
    try {
      return await Promise.race([next, stopped]);
    } finally {
      this.status.setWaiting(false);
      clearTimeout(timer);
      this.signal?.removeEventListener('abort', stop);
    }
  }
}
