import { abortError, checkSignal, checkType, throwIfAborted } from './node-errors.ts';

type Start = (fire: () => void, ms?: number) => Disposable & { unref(): unknown };

interface Options {
  readonly signal?: AbortSignal;
  readonly ref?: boolean;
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
export function createTimerPromises(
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
