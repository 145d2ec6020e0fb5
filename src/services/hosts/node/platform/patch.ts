import { currentProcess, outside, type ProcessContext } from '../process/context.ts';
import { checkType } from './node-errors.ts';

export type AnyFunction = (...args: never[]) => unknown;
type Replacement<This> = (
  this: This,
  process: ProcessContext,
  real: (...args: unknown[]) => unknown,
  args: unknown[],
) => unknown;

/** A change to an object that all processes share. */
export interface Patch {
  readonly owner: object;
  apply(): void;
}

/** Replaces a method for simulated processes. All other callers get the real one. */
export function patchMethod<This extends object>(owner: This, name: string, replacement: Replacement<This>): Patch {
  let real: (...args: unknown[]) => unknown;
  function patched(this: This, ...args: unknown[]): unknown {
    const process = currentProcess();
    return process === undefined ? real.apply(this, args) : replacement.call(this, process, real, args);
  }
  return {
    owner,
    apply() {
      real = Reflect.get(owner, name) as typeof real;
      Reflect.set(owner, name, patched);
    },
  };
}

const descriptors = new Map<object, PropertyDescriptorMap>();

/** A copy of a built-in module with some exports replaced. A process can change its copy without affecting others. */
export function copyModule<T extends object>(real: T, changes: object): T {
  let shared = descriptors.get(real);
  if (shared === undefined) {
    shared = Object.fromEntries(Object.getOwnPropertyNames(real).map((key) => [key, copyOfExport(real, key)]));
    descriptors.set(real, shared);
  }
  return Object.defineProperties({}, { ...shared, ...Object.getOwnPropertyDescriptors(changes) }) as T;
}

function copyOfExport(real: object, key: string): PropertyDescriptor {
  const original = Object.getOwnPropertyDescriptor(real, key)!;
  const enumerable = original.enumerable === true;
  if (original.get === undefined) return { ...variable(original.value), enumerable };
  // Keep getters lazy, because they may load other modules or print deprecation warnings.
  return {
    get: () => outside(() => Reflect.get(real, key) as unknown),
    set(this: object, replacement: unknown) {
      Object.defineProperty(this, key, variable(replacement));
    },
    enumerable,
    configurable: true,
  };
}

export function variable(value: unknown): PropertyDescriptor {
  return { value, writable: true, enumerable: true, configurable: true };
}

/** Defines a property that is computed at its first use. */
export function defineLazily(owner: object, key: string, compute: () => unknown): void {
  const set = (value: unknown): unknown => Reflect.get(Object.defineProperty(owner, key, variable(value)), key);
  Object.defineProperty(owner, key, { get: () => set(compute()), set, enumerable: true, configurable: true });
}

/** Wraps functions and classes so that calling one records a simulation limit. */
export function noting<T extends Record<string, object>>(process: ProcessContext, limit: string, functions: T): T {
  const traps: ProxyHandler<AnyFunction> = {
    apply(work, self, args): unknown {
      process.machine.noteLimit(limit);
      return Reflect.apply(work, self, args);
    },
    construct(work, args, subclass) {
      process.machine.noteLimit(limit);
      return Reflect.construct(work, args, subclass) as object;
    },
  };
  const entries = Object.entries(functions).map(([name, work]) => [name, new Proxy(work as AnyFunction, traps)]);
  return Object.fromEntries(entries) as T;
}

/** The simulated duration of a job in Node's thread pool. */
export const THREAD_POOL_MICROS = 50;

/**
 * Converts a synchronous function to callback style. The work happens immediately, and the callback runs in a later
 * event.
 */
export function withCallback(process: ProcessContext, work: AnyFunction): (...args: unknown[]) => void {
  return (...args) => {
    const callback = args.pop() as (error: unknown, result?: unknown) => void;
    checkType('callback', callback, 'function');
    let outcome: [error: unknown, result?: unknown];
    try {
      outcome = [null, work(...(args as never[]))];
    } catch (error) {
      outcome = [error];
    }
    process.after(THREAD_POOL_MICROS, () => callback(...outcome));
  };
}

/** The promise form of a synchronous function; see `withCallback`. */
export function withPromise(process: ProcessContext, work: AnyFunction): (...args: unknown[]) => Promise<unknown> {
  const start = withCallback(process, work);
  return (...args) =>
    new Promise((resolve, reject) =>
      start(...args, (error: Error | null, result: unknown) => (error ? reject(error) : resolve(result))),
    );
}
