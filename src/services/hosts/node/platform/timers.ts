import { AsyncResource } from 'node:async_hooks';
import { promisify } from 'node:util';
import type { Cancellable, ProcessContext } from '../process/context.ts';
import { drain } from '../process/drain.ts';
import { CALL_STEPS, step } from '../process/steps.ts';
import { abortError, checkSignal, checkType, throwIfAborted } from './node-errors.ts';

/** A turn of the event loop takes some time, so that a process that polls with `setImmediate` lets the clock advance. */
export const IMMEDIATE_MICROS = 10;
const MAX_DELAY_MS = 2 ** 31 - 1;

type Callback = (...args: unknown[]) => void;

/** The state that the timers of a process share. */
interface Loop {
  readonly process: ProcessContext;
  /** The timeouts that were converted to numbers, by number. */
  readonly ids: Map<number, Timeout>;
  /** The functions that run the pending immediates, in their order. */
  readonly immediates: Set<() => void>;
  /** The uptime at which the last timeout or immediate ran. */
  timerEventMicros: number;
  /**
   * The latest immediate that an I/O callback has scheduled. Node runs it, and all earlier ones, before the next
   * timeout.
   */
  urgent: (() => void) | undefined;
}

type Start = (fire: () => void, ms?: number) => Disposable & { unref(): unknown };

interface Options {
  readonly signal?: AbortSignal;
  readonly ref?: boolean;
}

abstract class Timer {
  /** Packages read this field of Node's timers. */
  _destroyed = false;
  readonly #process: ProcessContext;
  #pending: Cancellable | undefined = undefined;
  #hasRef = true;

  constructor(process: ProcessContext, callback: Callback) {
    checkType('callback', callback, 'function');
    step(CALL_STEPS);
    this.#process = process;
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

  protected get isPending(): boolean {
    return this.#pending !== undefined;
  }

  protected schedule(micros: number, action: () => void): void {
    this.#pending?.cancel();
    this._destroyed = false;
    this.#pending = this.#process.after(micros, () => {
      this.#pending = undefined;
      action();
    });
    if (!this.#hasRef) this.unref();
  }

  protected cancel(): void {
    this.#pending?.cancel();
    this.#pending = undefined;
    this._destroyed = true;
  }
}

/** The result of `setTimeout` and `setInterval`. */
class Timeout extends Timer {
  /** The delay in milliseconds, or -1 once it is cleared, as in Node. */
  _idleTimeout: number;
  readonly #loop: Loop;
  readonly #fire: () => void;
  #id = 0;

  constructor(loop: Loop, repeats: boolean, callback: Callback, ms: unknown, args: unknown[]) {
    super(loop.process, callback);
    this._idleTimeout = Number(ms) >= 1 && Number(ms) <= MAX_DELAY_MS ? Number(ms) : 1;
    this.#loop = loop;
    // A timer keeps the asynchronous context of its creation, whoever refreshes it.
    const context = new AsyncResource('SimulatedTimeout');
    this.#fire = () => {
      runUrgentImmediates(loop);
      if (this._destroyed || this.isPending) return;
      loop.timerEventMicros = loop.process.uptimeMicros();
      loop.process.invoke(() => context.runInAsyncScope(callback, this, ...args));
      if (repeats && loop.process.isAlive) this.refresh();
      this._destroyed = !this.isPending;
    };
    this.refresh();
  }

  refresh(): this {
    if (this._idleTimeout >= 0) this.schedule(1000 * Math.trunc(this._idleTimeout), this.#fire);
    return this;
  }

  close(): this {
    this._idleTimeout = -1;
    this.cancel();
    return this;
  }

  [Symbol.dispose](): void {
    this.close();
  }

  [Symbol.toPrimitive](): number {
    const { ids } = this.#loop;
    if (this.#id === 0) ids.set((this.#id = ids.size + 1), this);
    return this.#id;
  }
}

class Immediate extends Timer {
  readonly #loop: Loop;
  readonly #run: () => void;

  constructor(loop: Loop, callback: Callback, args: unknown[]) {
    const { process } = loop;
    super(process, callback);
    const context = new AsyncResource('SimulatedImmediate');
    this.#loop = loop;
    this.#run = () => {
      this[Symbol.dispose]();
      loop.timerEventMicros = process.uptimeMicros();
      context.runInAsyncScope(callback, this, ...args);
    };
    loop.immediates.add(this.#run);
    if (loop.timerEventMicros !== process.uptimeMicros()) loop.urgent = this.#run;
    this.schedule(IMMEDIATE_MICROS, this.#run);
  }

  override hasRef(): boolean {
    return !this._destroyed && super.hasRef();
  }

  [Symbol.dispose](): void {
    this.#loop.immediates.delete(this.#run);
    this.cancel();
  }
}

function runUrgentImmediates({ process, immediates, urgent }: Loop): void {
  for (const run of immediates) {
    if (urgent === undefined || !immediates.has(urgent)) return;
    process.invoke(run);
    drain();
  }
}

/** The module `timers` of a process. */
export function createTimers(process: ProcessContext): object {
  const loop: Loop = { process, ids: new Map(), immediates: new Set(), timerEventMicros: -1, urgent: undefined };
  const clearTimeout = (timer: unknown): void =>
    void (timer instanceof Timeout ? timer : loop.ids.get(Number(timer)))?.close();
  const timers = {
    setTimeout: (callback: Callback, ms?: number, ...args: unknown[]) => new Timeout(loop, false, callback, ms, args),
    setInterval: (callback: Callback, ms?: number, ...args: unknown[]) => new Timeout(loop, true, callback, ms, args),
    setImmediate: (callback: Callback, ...args: unknown[]) => new Immediate(loop, callback, args),
    clearTimeout,
    clearInterval: clearTimeout,
    clearImmediate: (timer: unknown) => void (timer instanceof Immediate && timer[Symbol.dispose]()),
  };
  const promises = createTimerPromises(timers);
  for (const name of ['setTimeout', 'setImmediate'])
    Reflect.set(Reflect.get(timers, name) as object, promisify.custom, promises[name]);
  return { ...timers, promises };
}

/** Starts a timer that is cancelled when `options.signal` aborts. Returns a function that also cancels it. */
function startAbortable(
  start: Start,
  ms: number | undefined,
  options: Options,
  fire: () => void,
  onAbort: (error: Error) => void,
): () => void {
  checkType('options', options, 'object');
  const { signal, ref = true } = options;
  checkSignal(signal);
  checkType('options.ref', ref, 'boolean');
  throwIfAborted(signal);
  const timer = start(fire, ms);
  if (!ref) timer.unref();
  const stop = (): void => {
    timer[Symbol.dispose]();
    signal?.removeEventListener('abort', abort);
  };
  const abort = (): void => {
    stop();
    onAbort(abortError(signal!));
  };
  signal?.addEventListener('abort', abort);
  return stop;
}

function untilFired(start: Start, ms?: number, value?: unknown, options: Options = {}): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const stop = startAbortable(start, ms, options, () => (stop(), resolve(value)), reject);
  });
}

/** The module `timers/promises`, on the timers of a process. */
function createTimerPromises(
  timers: Record<`set${'Timeout' | 'Interval' | 'Immediate'}`, Start>,
): Record<string, unknown> {
  return {
    setTimeout: untilFired.bind(undefined, timers.setTimeout),
    setImmediate: untilFired.bind(undefined, timers.setImmediate, undefined),
    async *setInterval(ms?: number, value?: unknown, options: Options = {}): AsyncGenerator {
      // A slow consumer immediately receives any ticks that it missed.
      let due = 0;
      let wake: (() => void) | undefined;
      const stop = startAbortable(
        timers.setInterval,
        ms,
        options,
        () => (due++, wake?.()),
        () => wake?.(),
      );
      try {
        for (;;) {
          await new Promise<void>((resolve) => (wake = resolve));
          for (; due > 0; due--) yield value;
          throwIfAborted(options.signal);
        }
      } finally {
        stop();
      }
    },
    scheduler: {
      wait: (ms: number, options?: Options) => untilFired(timers.setTimeout, ms, undefined, options),
      yield: () => untilFired(timers.setImmediate),
    },
  };
}
