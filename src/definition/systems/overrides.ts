/**
 * A subclass whose methods and accessors replace those of its superclass in the runs of a variant. It is never
 * instantiated, so the correct code needs no parameter or factory for it. `super` calls the correct code.
 */
export type Override = abstract new (...args: never[]) => object;

/**
 * Calls `run` with the overrides in effect, and then restores the correct code, like Clojure's `with-redefs`. A simulation
 * is synchronous, so nothing else can see the change.
 */
export function withOverrides<Result>(overrides: readonly Override[], run: () => Result): Result {
  const undos: (() => void)[] = [];
  try {
    for (const override of overrides) undos.push(install(override));
    return run();
  } finally {
    for (const undo of undos.reverse()) undo();
  }
}

function install(override: Override): () => void {
  const source = override.prototype as object;
  const target = Reflect.getPrototypeOf(source)!;
  const correct = Object.getOwnPropertyDescriptors(target);
  const members = membersOf(override);
  // `super` must not find the replacements, or they would call themselves.
  Reflect.setPrototypeOf(source, Object.create(Reflect.getPrototypeOf(target), correct) as object);
  for (const name of members) Object.defineProperty(target, name, Object.getOwnPropertyDescriptor(source, name)!);
  return () => {
    for (const name of members)
      if (Object.hasOwn(correct, name)) Object.defineProperty(target, name, correct[name as string]!);
      else Reflect.deleteProperty(target, name);
    Reflect.setPrototypeOf(source, target);
  };
}

/** The names of the methods and accessors that an override declares. */
export function membersOf(override: Override): readonly (string | symbol)[] {
  return Reflect.ownKeys(override.prototype as object).filter((name) => name !== 'constructor');
}

/** @throws TypeError if any part of the class would have no effect */
export function checkOverride(variant: string, override: Override): void {
  const problem = findProblem(override);
  if (problem !== undefined) throw new TypeError(`invalid override in variant ${variant}: ${problem}.`);
}

function findProblem(override: Override): string | undefined {
  const base = Object.getPrototypeOf(override) as Override;
  if (base.prototype === undefined) return 'expected a subclass, as in `class extends Replica { merge() {} }`';
  const members = membersOf(override);
  const unknown = members.find((name) => !(name in base.prototype));
  if (unknown !== undefined) return `unknown method or accessor ${base.name}.${String(unknown)}`;
  const hasStatics = Reflect.ownKeys(override).some((key) => !['length', 'name', 'prototype'].includes(String(key)));
  if (hasStatics || /[{};\n]\s*constructor\(/.test(String(override)) || hasFields(override, base))
    return `only methods and accessors of ${base.name} can be replaced, not fields, static members or the constructor`;
  return members.length === 0 ? `it replaces nothing of ${base.name}` : undefined;
}

/** Fields exist only on instances, so this creates one without running the constructor of the superclass. */
function hasFields(override: Override, base: Override): boolean {
  Reflect.setPrototypeOf(override, Object);
  try {
    return Reflect.ownKeys(Reflect.construct(override, []) as object).length > 0;
  } catch {
    // Only the initializer of a field can have thrown.
    return true;
  } finally {
    Reflect.setPrototypeOf(override, base);
  }
}
