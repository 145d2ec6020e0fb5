import type * as PerfHooks from 'node:perf_hooks';
import { currentProcess, type ProcessContext } from '../process/context.ts';
import { JOB_STEPS, step } from '../process/steps.ts';
import { fromLocal, LOCAL_TIME_PATCHES } from './local-time.ts';
import { integerOf } from './node-errors.ts';
import { copyModule, noting, type Patch, patchMethod } from './patch.ts';

const RealDate = Date;

function nowMs(process: ProcessContext): number {
  step(JOB_STEPS);
  return Math.floor(process.wallClockMicros() / 1000);
}

/**
 * Returns the uptime in microseconds. Each read counts towards the step limit, so that busy-waiting on the clock is
 * detected quickly.
 */
export function readUptime(process: ProcessContext): number {
  step(JOB_STEPS);
  return process.uptimeMicros();
}

/** Converts `new Date` arguments to a timestamp. */
function timeOf(args: readonly unknown[]): number {
  if (args.length === 0) return RealDate.now();
  if (args.length === 1) return typeof args[0] === 'string' ? RealDate.parse(args[0]) : (args[0] as number);
  const process = currentProcess();
  const fields = args as [number, number];
  return process === undefined ? new RealDate(...fields).getTime() : fromLocal(process, RealDate.UTC(...fields));
}

/** `Date` for all processes. Its instances are real dates. */
export const SimulatedDate: DateConstructor = new Proxy(RealDate, {
  apply: () => new RealDate(RealDate.now()).toString(),
  construct: (_, args: unknown[], subclass: unknown) =>
    subclass === SimulatedDate
      ? new RealDate(timeOf(args))
      : Reflect.construct(RealDate, [timeOf(args)], subclass as DateConstructor),
});

const formatProperty = Object.getOwnPropertyDescriptor(Intl.DateTimeFormat.prototype, 'format')!;
const timeStampProperty = Object.getOwnPropertyDescriptor(Event.prototype, 'timeStamp')!;

export const TIME_PATCHES: readonly Patch[] = [
  ...LOCAL_TIME_PATCHES,
  patchMethod(RealDate, 'now', nowMs),
  {
    owner: Event.prototype,
    apply: () =>
      Object.defineProperty(Event.prototype, 'timeStamp', {
        get(this: Event): unknown {
          const process = currentProcess();
          if (process === undefined) return timeStampProperty.get!.call(this);
          // The constructor of `Event` cannot be patched, so the stamp is the time at which it is first read.
          return Object.defineProperty(this, 'timeStamp', { value: process.uptimeMicros() / 1000 }).timeStamp;
        },
      }) as unknown,
  },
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
    const delayMs = integerOf('delay', ms, 0, 2 ** 32 - 1);
    const controller = new AbortController();
    const abort = (): void =>
      controller.abort(new DOMException('The operation was aborted due to timeout', 'TimeoutError'));
    process.handles.delete(process.after(1000 * Math.max(1, delayMs), abort));
    return controller.signal;
  }),
];

const ignore = (): void => undefined;

/** The module `perf_hooks` of a process. It has the process's clock, and records no entries. */
export function createPerfHooks(process: ProcessContext, real: typeof PerfHooks): object {
  const now = (): number => readUptime(process) / 1000;
  const entry = (entryType: string) => (name: string) => ({ name, entryType, startTime: now(), duration: 0 });
  const performance = {
    now,
    timeOrigin: process.wallClockMicros() / 1000 - now(),
    mark: entry('mark'),
    timerify: (timed: unknown) => timed,
    ...noting(process, 'node-measurements', {
      measure: entry('measure'),
      eventLoopUtilization: () => ({ idle: now(), active: 0, utilization: 0 }),
      ...Object.fromEntries(['getEntries', 'getEntriesByName', 'getEntriesByType'].map((name) => [name, () => []])),
    }),
    ...Object.fromEntries(['clearMarks', 'clearMeasures', 'markResourceTiming'].map((name) => [name, ignore])),
  };
  return copyModule(real, {
    performance,
    PerformanceObserver: class {
      static readonly supportedEntryTypes = [];
      readonly observe = (): void => process.machine.noteLimit('node-measurements');
      readonly disconnect = ignore;
    },
    ...noting(process, 'node-measurements', {
      monitorEventLoopDelay: () => Object.assign(real.createHistogram(), { enable: ignore, disable: ignore }),
    }),
  });
}
