import { promisify } from 'node:util';
import type { Cancellable, ProcessContext } from '../process/context.ts';
import { invalidCallback } from './patch.ts';

/** A turn of the event loop takes some time, so that a process that polls with `setImmediate` lets the clock advance. */
export const IMMEDIATE_MICROS = 10;
const MAX_DELAY_MS = 2 ** 31 - 1;

type Callback = (...args: unknown[]) => void;

/** The timers of a process that were converted to numbers, by number. */
type TimerIds = Map<number, Timeout>;

/** The result of `setTimeout`, `setInterval` and `setImmediate`. */
class Timeout {
  readonly #process: ProcessContext;
  readonly #ids: TimerIds;
  readonly #micros: number;
  readonly #fire: () => void;
  #pending: Cancellable | undefined = undefined;
  #isCleared = false;
  #hasRef = true;
  #id = 0;

  constructor(
    process: ProcessContext,
    ids: TimerIds,
    micros: number,
    repeats: boolean,
    callback: Callback,
    args: unknown[],
  ) {
    if (typeof callback !== 'function') throw invalidCallback();
    this.#process = process;
    this.#ids = ids;
    this.#micros = micros;
    this.#fire = () => {
      this.#pending = undefined;
      if (repeats) this.refresh();
      callback.apply(this, args);
    };
    this.refresh();
  }

  refresh(): this {
    this.#pending?.cancel();
    if (!this.#isCleared) this.#pending = this.#process.after(this.#micros, this.#fire);
    return this.#hasRef ? this : this.unref();
  }

  close(): this {
    this.#isCleared = true;
    this.#pending?.cancel();
    this.#pending = undefined;
    return this;
  }

  ref(): this {
    this.#hasRef = true;
    if (this.#pending !== undefined) this.#process.handles.add(this.#pending);
    return this;
  }

  unref(): this {
    this.#hasRef = false;
    if (this.#pending !== undefined) this.#process.handles.delete(this.#pending);
    return this;
  }

  hasRef(): boolean {
    return this.#hasRef;
  }

  [Symbol.toPrimitive](): number {
    if (this.#id === 0) this.#ids.set((this.#id = this.#ids.size + 1), this);
    return this.#id;
  }
}

/** The module `timers` of a process. */
export function createTimers(process: ProcessContext): object {
  const ids: TimerIds = new Map();
  const microsOf = (ms: unknown): number =>
    1000 * (Number(ms) >= 1 && Number(ms) <= MAX_DELAY_MS ? Math.trunc(Number(ms)) : 1);
  const clear = (timer: unknown): void => void (timer instanceof Timeout ? timer : ids.get(Number(timer)))?.close();
  const setTimeout = (callback: Callback, ms?: number, ...args: unknown[]): Timeout =>
    new Timeout(process, ids, microsOf(ms), false, callback, args);
  const setInterval = (callback: Callback, ms?: number, ...args: unknown[]): Timeout =>
    new Timeout(process, ids, microsOf(ms), true, callback, args);
  const setImmediate = (callback: Callback, ...args: unknown[]): Timeout =>
    new Timeout(process, ids, IMMEDIATE_MICROS, false, callback, args);

  const sleep = (ms?: number, value?: unknown, options?: Abortable): Promise<unknown> =>
    untilFired((fire) => setTimeout(fire, ms), value, options);
  const nextTurn = (value?: unknown, options?: Abortable): Promise<unknown> => untilFired(setImmediate, value, options);
  const promises = {
    setTimeout: sleep,
    setImmediate: nextTurn,
    async *setInterval(ms?: number, value?: unknown, options?: Abortable): AsyncGenerator {
      for (let due = process.uptimeMicros() + microsOf(ms); ; due += microsOf(ms))
        yield await sleep(Math.ceil((due - process.uptimeMicros()) / 1000), value, options);
    },
    scheduler: { wait: (ms: number, options?: Abortable) => sleep(ms, undefined, options), yield: () => nextTurn() },
  };
  return {
    setTimeout: Object.assign(setTimeout, { [promisify.custom]: sleep }),
    setImmediate: Object.assign(setImmediate, { [promisify.custom]: nextTurn }),
    setInterval,
    clearTimeout: clear,
    clearInterval: clear,
    clearImmediate: clear,
    promises,
  };
}

interface Abortable {
  readonly signal?: AbortSignal;
  readonly ref?: boolean;
}

function untilFired(
  start: (fire: () => void) => Timeout,
  value: unknown,
  { signal, ref }: Abortable = {},
): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const abort = (): void => {
      timer.close();
      const error = new Error('The operation was aborted', { cause: signal?.reason });
      reject(Object.assign(error, { name: 'AbortError', code: 'ABORT_ERR' }));
    };
    const timer = start(() => {
      signal?.removeEventListener('abort', abort);
      resolve(value);
    });
    if (ref === false) timer.unref();
    if (signal?.aborted === true) abort();
    else signal?.addEventListener('abort', abort, { once: true });
  });
}
