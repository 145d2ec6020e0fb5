import { isPromise } from 'node:util/types';

const PREDICATE_METHODS = new Set(['every', 'some', 'filter', 'find', 'findIndex', 'findLast', 'findLastIndex']);

type Callback = (...args: unknown[]) => unknown;

/** Watches the results of the callbacks that a check passes to the methods of its lists. */
export class Callbacks {
  /** Describes a result that its method cannot use. */
  lostResult: string | undefined;
  /** Whether `every` was called, but only on empty lists. */
  isEveryEmpty: boolean | undefined;
  /** For each predicate, as in `some((x) => x < 0)`: whether any call has returned a result. */
  readonly predicates: Map<string, boolean> = new Map();
  /** How often the check has got `undefined` from its data. A predicate that returns this has a result. */
  undefinedReads = 0;

  /** The callback to pass to a method of a list in place of the check's own. */
  watch(method: string, list: readonly unknown[], callback: Callback): Callback {
    if (method === 'every') this.isEveryEmpty = (this.isEveryEmpty ?? true) && list.length === 0;
    const isPredicate = PREDICATE_METHODS.has(method);
    // Each evaluation creates new functions, so their text serves as their name.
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
