import { isPromise } from 'node:util/types';

const PREDICATE_METHODS = new Set(['every', 'some', 'filter', 'find', 'findIndex', 'findLast', 'findLastIndex']);

type Callback = (...args: unknown[]) => unknown;

/** Tracks the return values of callbacks that a check passes to array methods. */
export class Callbacks {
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
