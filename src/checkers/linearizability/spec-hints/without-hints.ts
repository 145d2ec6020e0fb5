// A hint is an optional field of a spec that states a property of `step`, such as `readOnly` or `footprint`. The hints of
// the built-in specs are tested against brute force. A custom spec's hints may be false, so no verdict may rest on them.
import { describeState } from '../explain/cite-call.ts';
import type { Call, Spec } from '../spec.ts';
import { isBuiltInSpec, type SpecName } from '../specs/catalogue.ts';
import { visibleContentOf } from '../state-equality.ts';
import { isReadOnly } from '../states.ts';

const HINTS = [
  'readOnly',
  'changesNothing',
  'overwriting',
  'stateAfter',
  'monotone',
  'footprint',
  'quantities',
  'key',
  'omittable',
  'values',
  'valuesIn',
  'fast',
  'replay',
] as const satisfies readonly (keyof Spec)[];

/** Whether the spec's hints can be relied on without verification. */
export function trustsHints({
  spec,
  trustHints,
}: {
  readonly spec: SpecName | Spec;
  readonly trustHints?: boolean;
}): boolean {
  return trustHints === true || typeof spec === 'string' || isBuiltInSpec(spec);
}

/** The hints that a search can verify as it goes (see `MemoizedModel.probeOf`). */
export const PROBED_HINTS: readonly (keyof Spec)[] = ['readOnly', 'changesNothing', 'overwriting'];

/** The names of the hints that a spec gives. */
export function hintsOf(spec: Spec): readonly (keyof Spec)[] {
  const isGiven = (hint: unknown): boolean => (Array.isArray(hint) ? hint.length > 0 : hint !== undefined);
  return HINTS.filter((name) => isGiven(spec[name]));
}

/** Lists a custom spec's hints for use in messages. Empty if the spec has no hints. */
export function listHints(spec: Spec): string {
  return hintsOf(spec)
    .map((name) => `\`${name}\``)
    .join(', ');
}

/**
 * Returns a copy of the spec without its hints. The copy treats two states as equal only if no `step` function could
 * tell them apart.
 * @param initial the state in which searches with the new spec start
 */
export function withoutHints(spec: Spec, initial: unknown): Spec {
  const keys = new ExactKeys(initial);
  const step = (state: unknown, call: Call): readonly unknown[] => {
    try {
      return spec.step(state, call);
    } catch (error) {
      // A spec that declares its reads never expects a read with an unknown result, so it may throw. Just skip that
      // read.
      if (!call.known && isReadOnly(spec, call)) return [];
      throw error;
    }
  };
  const plain = {
    ...spec,
    step: (state: unknown, call: Call) => keys.watch(state, () => step(state, call)),
  };
  for (const hint of HINTS) Reflect.deleteProperty(plain, hint);
  if (spec.key === undefined) return { ...plain, key: (state) => keys.of(state) };
  return {
    ...plain,
    // Keep the spec's own key too. It may distinguish states by data that is stored outside the state object.
    key: (state) => [keys.of(state), spec.key!(state)],
    describeState: (state) => describeState(spec, state),
  };
}

/**
 * Computes state keys that take object identity into account.
 *
 * Two states with equal content may still behave differently, because `step` may compare against a constant, as in
 * `state === LOCKED`. So a key represents constants by identity, and all other objects by content. An object counts as
 * a constant if it is part of the initial state, or if running the same step twice adds that very object both times.
 */
class ExactKeys {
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
