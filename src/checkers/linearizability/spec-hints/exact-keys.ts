import { visibleContentOf } from '../state-equality.ts';

/**
 * Computes state keys that take object identity into account.
 *
 * Two states with equal content may still behave differently, because `step` may compare against a constant, as in
 * `state === LOCKED`. So a key represents constants by identity, and all other objects by content. An object counts as
 * a constant if it is part of the initial state, or if running the same step twice adds that very object both times.
 */
export class ExactKeys {
  readonly #names = new WeakMap<object, symbol>();
  #count = 0;

  constructor(initial: unknown) {
    for (const object of objectsIn([initial])) this.#nameOf(object);
  }

  /** Returns the result of `step`, after noting the constants that it adds to `state`. */
  watch(state: unknown, step: () => readonly unknown[]): readonly unknown[] {
    const next = step();
    if (!Array.isArray(next) || next.every((one) => one === state || !isObject(one))) return next;
    const repeated = objectsIn(step());
    const shared = [...objectsIn(next)].filter((object) => repeated.has(object) && !this.#names.has(object));
    const inherited = objectsIn(shared.length === 0 ? [] : [state]);
    for (const object of shared) if (!inherited.has(object)) this.#nameOf(object);
    return next;
  }

  /** Returns the state's key: a primitive, or a flat list of primitives. */
  of(state: unknown): unknown {
    if (!isObject(state)) return state === undefined ? [] : state;
    const key: unknown[] = [];
    const numbers = new Map([[state, 0]]);
    for (const object of numbers.keys()) {
      const { parts, isComplete } = visibleContentOf(object);
      // If we can't see all of an object's content, it can only be compared by identity.
      const name = isComplete ? this.#names.get(object) : this.#nameOf(object);
      const prototype = Object.getPrototypeOf(object) as object | null;
      key.push(name ?? (prototype && this.#nameOf(prototype)), parts.length);
      for (const part of parts) {
        if (!isObject(part)) key.push(part);
        else {
          if (!numbers.has(part)) numbers.set(part, numbers.size);
          key.push(REFERENCE, numbers.get(part));
        }
      }
    }
    return key;
  }

  #nameOf(object: object): symbol {
    if (!this.#names.has(object)) this.#names.set(object, Symbol(this.#count++));
    return this.#names.get(object)!;
  }
}

/** Marks a reference to another object in the same state. The object's number follows. */
const REFERENCE = Symbol();

function isObject(value: unknown): value is object {
  return (typeof value === 'object' && value !== null) || typeof value === 'function';
}

function objectsIn(states: readonly unknown[]): ReadonlySet<object> {
  const found = new Set(states.filter(isObject));
  for (const object of found) for (const part of visibleContentOf(object).parts) if (isObject(part)) found.add(part);
  return found;
}
