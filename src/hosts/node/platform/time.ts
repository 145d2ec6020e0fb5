import type * as PerfHooks from 'node:perf_hooks';
import type { ProcessContext } from '../process/context.ts';
import { copyModule, type Patch, patchMethod } from './patch.ts';

const RealDate = Date;

function nowMs(process: ProcessContext): number {
  return Math.floor(process.wallClockMicros() / 1000);
}

/** `Date` for all processes. Its instances are real dates. */
export const SimulatedDate: DateConstructor = new Proxy(RealDate, {
  apply: () => new RealDate(RealDate.now()).toString(),
  construct: (_, args: [number], subclass: unknown) => {
    if (subclass === SimulatedDate && args.length <= 1) return new RealDate(args.length > 0 ? args[0] : RealDate.now());
    return Reflect.construct(RealDate, args.length > 0 ? args : [RealDate.now()], subclass as DateConstructor);
  },
});

const formatProperty = Object.getOwnPropertyDescriptor(Intl.DateTimeFormat.prototype, 'format')!;

export const TIME_PATCHES: readonly Patch[] = [
  patchMethod(RealDate, 'now', nowMs),
  // Libraries compare `value.constructor` with `Date`.
  { owner: RealDate.prototype, apply: () => Reflect.set(RealDate.prototype, 'constructor', SimulatedDate) },
  patchMethod(Intl.DateTimeFormat.prototype, 'formatToParts', function (process, real, [date = nowMs(process)]) {
    return real.call(this, date);
  }),
  {
    owner: Intl.DateTimeFormat.prototype,
    apply: () =>
      Object.defineProperty(Intl.DateTimeFormat.prototype, 'format', {
        get(this: Intl.DateTimeFormat) {
          const format = formatProperty.get!.call(this) as (date: unknown) => string;
          return (date: unknown = RealDate.now()) => format(date);
        },
      }),
  },
  patchMethod(AbortSignal, 'timeout', (process, _real, [ms]) => {
    const controller = new AbortController();
    const abort = (): void =>
      controller.abort(new DOMException('The operation was aborted due to timeout', 'TimeoutError'));
    process.handles.delete(process.after(1000 * Math.max(1, Number(ms)), abort));
    return controller.signal;
  }),
];

const ignore = (): void => undefined;

/** The module `perf_hooks` of a process. It has the process's clock, and records no entries. */
export function createPerfHooks(process: ProcessContext, real: typeof PerfHooks): object {
  const now = (): number => process.uptimeMicros() / 1000;
  const entry = (entryType: string) => (name: string) => ({ name, entryType, startTime: now(), duration: 0 });
  const performance = {
    now,
    timeOrigin: process.wallClockMicros() / 1000 - now(),
    mark: entry('mark'),
    measure: entry('measure'),
    timerify: (timed: unknown) => timed,
    eventLoopUtilization: () => ({ idle: now(), active: 0, utilization: 0 }),
    ...Object.fromEntries(['getEntries', 'getEntriesByName', 'getEntriesByType'].map((name) => [name, () => []])),
    ...Object.fromEntries(['clearMarks', 'clearMeasures', 'markResourceTiming'].map((name) => [name, ignore])),
  };
  return copyModule(real, {
    performance,
    PerformanceObserver: class {
      static readonly supportedEntryTypes = [];
      readonly observe = ignore;
      readonly disconnect = ignore;
    },
    monitorEventLoopDelay: () => Object.assign(real.createHistogram(), { enable: ignore, disable: ignore }),
  });
}
