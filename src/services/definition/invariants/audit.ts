import { isPromise } from 'node:util/types';
import { isPlainObject } from '../../../history/canonical.ts';

/**
 * An audit stops after this many property reads, because proxies are slow. Even a check that compares all pairs of
 * items reads each field name long before that.
 */
const MAX_READS = 200_000;
const OUT_OF_READS = new Error('the audit has ended');
const IDENTIFIER = /^[A-Za-z_]\w*$/;
/** Stack frames of code that looks for fields such as `toJSON` and `size` on any object. */
const GENERIC_READER = /[( ]node:|JSON\.stringify|node_modules[\\/](@?vitest|@?jest|chai|deep-eql|expect|loupe)/;
const MAX_FIELDS_SHOWN = 8;

const PREDICATE_METHODS = new Set(['every', 'some', 'filter', 'find', 'findIndex', 'findLast', 'findLastIndex']);

/** Values that have the same shape, such as all outputs of one operation. */
export interface ValueOrigin {
  /** How messages refer to one of the values, such as `output of list`. It must make sense after the word "no". */
  readonly noun: string;
  readonly values: () => readonly unknown[];
  /** The fields of these values that have an origin of their own. */
  readonly parts?: Readonly<Record<string, ValueOrigin>>;
}

/** A field that a check has read, at some depth in the values of an origin. */
interface FieldRead {
  readonly origin: ValueOrigin;
  readonly depth: number;
  readonly name: string;
  /** True if the field exists, or if only generic code such as `JSON.stringify` looked for it. */
  readonly isFound: boolean;
}

type Trap = (target: object, key: string | symbol) => unknown;

type Callback = (...args: unknown[]) => unknown;

/**
 * Reruns a check on proxied data to see what it reads, and so whether its result was meaningful. The verdict itself
 * comes from an earlier call with plain values, because some code doesn't work with proxies.
 */
export class Audit {
  readonly callbacks: Callbacks = new Callbacks();
  /** Origins where the check tried to examine the items of an empty list. */
  readonly emptyLists: Set<string> = new Set();
  readonly #fields = new Map<string, FieldRead>();
  readonly #proxies = new WeakMap<object, object>();
  /** All strings in the data. Using one as a key counts as a dictionary lookup, not a field access. */
  readonly #texts = new Set<string>();
  #reads = 0;
  #isRunning = false;

  /** Calls a check whose values come from `watch`. */
  run(check: () => unknown): void {
    this.#isRunning = true;
    try {
      if (this.#reads < MAX_READS) check();
    } catch {
      // Ignore the error: the first call already decided the result, and the reads so far still count.
    }
    this.#isRunning = false;
  }

  watch<T>(value: T, origin: ValueOrigin, depth = 0): T {
    if (typeof value === 'string') this.#texts.add(value);
    if (!Array.isArray(value) && !isPlainObject(value)) return value;
    if (!this.#proxies.has(value)) {
      const get = (target: object, key: string | symbol): unknown => {
        if (!this.#isRunning) return Reflect.get(target, key);
        if (typeof key === 'string' && IDENTIFIER.test(key) && typeof Reflect.get(target, key) !== 'function')
          this.#noteField({ origin, depth, name: key, isFound: key in target }, get);
        return this.#read(target, key, origin, depth);
      };
      const proxy = new Proxy(value, {
        get,
        ownKeys: (target) => {
          for (const key of Object.keys(target)) this.#texts.add(key);
          return Reflect.ownKeys(target);
        },
      });
      // Sorting a list writes proxies back into it, so map each proxy to itself.
      this.#proxies.set(value, proxy).set(proxy, proxy);
    }
    return this.#proxies.get(value) as T;
  }

  /** The fields that the check read. Fields that are missing from every value come with a description. */
  fields(): readonly { readonly key: string; readonly name: string; readonly absence: string | undefined }[] {
    return [...this.#fields]
      .filter(([, { name }]) => !this.#texts.has(name))
      .map(([key, read]) => ({ key, name: read.name, absence: read.isFound ? undefined : describeAbsence(read) }));
  }

  #noteField(read: FieldRead, trap: Trap): void {
    const id = `${read.origin.noun}, depth ${read.depth}, ${withoutNumbers(read.name)}`;
    if (read.isFound) this.#fields.set(id, read);
    else if (!this.#fields.has(id)) this.#fields.set(id, { ...read, isFound: GENERIC_READER.test(callerOf(trap)) });
  }

  #read(target: object, key: string | symbol, origin: ValueOrigin, depth: number): unknown {
    if (++this.#reads > MAX_READS) throw OUT_OF_READS;
    const value: unknown = Reflect.get(target, key);
    if (value === undefined) this.callbacks.undefinedReads++;
    if (Array.isArray(target) && typeof value === 'function' && key !== 'constructor') {
      if (depth === 0 && target.length === 0) this.emptyLists.add(origin.noun);
      if (typeof key === 'string') return (...args: unknown[]) => this.#call(target, key, origin, args);
    }
    if (typeof key === 'symbol' || typeof value === 'function') return value;
    const part = origin.parts?.[key];
    return part === undefined ? this.watch(value, origin, depth + 1) : this.watch(value, part);
  }

  /** Calls a method of a list. If it returns a new list, that is watched too. */
  #call(list: unknown[], method: string, origin: ValueOrigin, args: readonly unknown[]): unknown {
    const watched = args.map((arg) =>
      typeof arg === 'function' ? this.callbacks.watch(method, list, arg as () => unknown) : arg,
    );
    const result: unknown = Reflect.apply(
      Reflect.get(list, method) as () => unknown,
      this.watch(list, origin),
      watched,
    );
    if (result === undefined) this.callbacks.undefinedReads++;
    return Array.isArray(result)
      ? this.watch(result, { noun: `result of ${method}()`, values: () => [result] })
      : result;
  }
}

function callerOf(trap: Trap): string {
  const holder = { stack: '' };
  Error.captureStackTrace(holder, trap);
  return holder.stack.split('\n')[1] ?? '';
}

/** Keys such as `user7` are dictionary keys, so it is fine for some of them to be missing. */
function withoutNumbers(name: string): string {
  return name.replaceAll(/\d+/g, '#');
}

/**
 * Describes a field that the check read but that no value has. Returns undefined if any value has the field, including
 * values that the check never read.
 */
function describeAbsence({ origin, depth, name }: FieldRead): string | undefined {
  let level = origin.values().filter(isObject);
  for (let i = 0; i < depth; i++) level = level.flatMap((value) => Object.values(value).filter(isObject));
  const known = [...new Set(level.flatMap((value) => (Array.isArray(value) ? [] : Object.keys(value))))];
  if (known.some((other) => withoutNumbers(other) === withoutNumbers(name))) return undefined;
  const shown = [...known.slice(0, MAX_FIELDS_SHOWN), ...(known.length > MAX_FIELDS_SHOWN ? ['…'] : [])];
  return `the field "${name}", which no ${origin.noun} has there${known.length === 0 ? '' : ` (found: ${shown.join(', ')})`}`;
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}

/** Tracks the return values of callbacks that a check passes to array methods. */
class Callbacks {
  /** Describes a callback result that the array method cannot use. */
  lostResult: string | undefined;
  /** Whether `every` was called, but only on empty lists. */
  isEveryEmpty: boolean | undefined;
  /** Maps each predicate, such as `some((x) => x < 0)`, to whether it has ever returned a value. */
  readonly predicates: Map<string, boolean> = new Map();
  /** How often the check read `undefined` from its data. Returning that value from a predicate counts as a result. */
  undefinedReads = 0;

  /** Wraps a callback that the check passed to an array method, in order to track what it returns. */
  watch(method: string, list: readonly unknown[], callback: Callback): Callback {
    if (method === 'every') this.isEveryEmpty = (this.isEveryEmpty ?? true) && list.length === 0;
    const isPredicate = PREDICATE_METHODS.has(method);
    // Identify callbacks by their source text, because each evaluation of the check creates new function objects.
    const name = `${method}(${String(callback)})`;
    return (...args) => {
      const before = this.undefinedReads;
      const result = callback(...args);
      if (isPromise(result)) {
        result.catch(() => undefined);
        this.lostResult = `the ${method} callback returned a promise; a check must be synchronous`;
      } else if (method === 'forEach' && result === false)
        this.lostResult = 'the forEach callback returned false, which forEach ignores; use every() or a for loop';
      if (isPredicate && this.predicates.get(name) !== true)
        this.predicates.set(name, result !== undefined || this.undefinedReads > before);
      return result;
    };
  }
}
