import assert from 'node:assert';
import { channel } from 'node:diagnostics_channel';

/** A channel also reaches another copy of this package, from which a test file may import. */
const USES = channel('capcheck:assertion');

/**
 * Transpiled code reads an import at each use, so getters see every assertion. Wrapping the functions would put the
 * wrapper's source into their messages.
 */
function observed(real: (value: unknown) => void): object {
  const exports = Object.entries({ ...real, default: real }).map(([name, value]) => {
    const get = (): unknown => (USES.publish(name), value);
    return [name, { get, enumerable: true }] as const;
  });
  return Object.defineProperties(real.bind(undefined), { ...Object.fromEntries(exports), __esModule: { value: true } });
}

/** The modules that a test file gets in place of `node:assert`, by specifier. */
export function assertionModules(): Record<string, object> {
  const [legacy, strict] = [observed(assert), observed(assert.strict)];
  return { assert: legacy, 'node:assert': legacy, 'assert/strict': strict, 'node:assert/strict': strict };
}

/** Calls a function, and reports whether it has used one of the `assertionModules`. */
export function watchAssertions<T>(action: () => T): { readonly result: T; readonly hasAsserted: boolean } {
  let hasAsserted = false;
  const onUse = (): void => void (hasAsserted = true);
  USES.subscribe(onUse);
  try {
    const result = action();
    return { result, hasAsserted };
  } finally {
    USES.unsubscribe(onUse);
  }
}
