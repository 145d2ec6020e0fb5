/**
 * A subclass that injects a variant's bug. While the variant runs, the subclass's methods and accessors are patched
 * into its superclass, and `super` calls the original code. The subclass is never instantiated, so the correct system
 * needs no parameter or factory to support it.
 */
export type Override = abstract new (...args: never[]) => object;

/**
 * Calls `run` with the overrides in effect, and then restores the correct code, like Clojure's `with-redefs`. A simulation
 * is synchronous, so nothing else can see the change.
 *
 * @param run gets the members that have not been called so far, by names such as `Replica.merge`
 */
export function withOverrides<Result>(
  overrides: readonly Override[],
  run: (uncalled: ReadonlySet<string>) => Result,
  onCall?: (name: string) => void,
): Result {
  const uncalled = new Set<string>();
  const undos: (() => void)[] = [];
  try {
    for (const override of overrides) undos.push(install(override, uncalled, onCall));
    return run(uncalled);
  } finally {
    for (const undo of undos.reverse()) undo();
  }
}

function install(override: Override, uncalled: Set<string>, onCall?: (name: string) => void): () => void {
  const source = override.prototype as object;
  const target = Reflect.getPrototypeOf(source)!;
  const correct = Object.getOwnPropertyDescriptors(target);
  const members = overriddenMembers(override);
  // Point `super` at a copy of the original members. Otherwise a replacement that calls `super` would call itself.
  Reflect.setPrototypeOf(source, Object.create(Reflect.getPrototypeOf(target), correct) as object);
  for (const name of members) {
    const label = `${target.constructor.name}.${String(name)}`;
    // A later override of the same member hides the earlier one, unless it calls `super`.
    const key = uncalled.has(label) ? `${label} (${uncalled.size + 1})` : label;
    uncalled.add(key);
    const member = watched(Object.getOwnPropertyDescriptor(source, name)!, () => {
      uncalled.delete(key);
      onCall?.(label);
    });
    Object.defineProperty(target, name, member);
  }
  return () => {
    for (const name of members)
      if (Object.hasOwn(correct, name)) Object.defineProperty(target, name, correct[name as string]!);
      else Reflect.deleteProperty(target, name);
    Reflect.setPrototypeOf(source, target);
  };
}

function watched(member: PropertyDescriptor, onCall: () => void): PropertyDescriptor {
  const parts = Object.entries(member).map(([key, part]: [string, unknown]) => {
    if (typeof part !== 'function') return [key, part] as const;
    const call = function (this: unknown, ...args: unknown[]): unknown {
      onCall();
      return Reflect.apply(part, this, args);
    };
    return [key, call] as const;
  });
  return Object.fromEntries(parts);
}

/** The names of the methods and accessors that an override declares. */
export function overriddenMembers(override: Override): readonly (string | symbol)[] {
  return Reflect.ownKeys(override.prototype as object).filter((name) => name !== 'constructor');
}

/** @throws TypeError if any part of the class would have no effect */
export function checkOverride(variant: string, override: Override): void {
  const problem = findProblem(override);
  if (problem !== undefined) throw new TypeError(`invalid override in variant ${variant}: ${problem}.`);
}

/** Matches a constructor or private static member. These are visible only in the class's source code. */
const UNREFLECTED_MEMBER = /[{};\n]\s*(constructor\(|static[\s\w*]*#)/;

function findProblem(override: Override): string | undefined {
  const base = Object.getPrototypeOf(override) as Override;
  if (base.prototype === undefined) return 'expected a subclass, as in `class extends Replica { merge() {} }`';
  const members = overriddenMembers(override);
  const unknown = members.find((name) => !(name in base.prototype));
  if (unknown !== undefined) return `unknown method or accessor ${base.name}.${String(unknown)}`;
  const hasStatics = Reflect.ownKeys(override).some((key) => !['length', 'name', 'prototype'].includes(String(key)));
  if (hasStatics || UNREFLECTED_MEMBER.test(String(override)) || initializesInstances(override, base))
    return `only methods and accessors of ${base.name} can be replaced, not fields, private members, static members or the constructor`;
  return members.length === 0 ? `it does not override any method of ${base.name}` : undefined;
}

/**
 * Whether the override declares fields or private members. These exist only on instances, so construct one while
 * bypassing the superclass's constructor. Reflection can't see private members, but adding them to the same object
 * twice throws, which is why it is constructed twice.
 */
function initializesInstances(override: Override, base: Override): boolean {
  const instance = {};
  Reflect.setPrototypeOf(override, new Proxy(base, { construct: () => instance }));
  try {
    Reflect.construct(override, []);
    Reflect.construct(override, []);
    return Reflect.ownKeys(instance).length > 0;
  } catch {
    return true;
  } finally {
    Reflect.setPrototypeOf(override, base);
  }
}
