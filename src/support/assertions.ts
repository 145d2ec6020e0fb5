import assert from 'node:assert';
import { channel } from 'node:diagnostics_channel';
import type { JitiOptions } from 'jiti';

/** A channel works even if the test file imports a different copy of this package. */
const USES = channel('capcheck:assertion');

/**
 * Transpiled code reads an import at each use, so getters see every assertion. Wrapping the functions would put the
 * wrapper's source into their messages.
 */
function observed(real: object): object {
  const exports = Object.entries({ ...real, default: real }).map(([name, value]) => {
    const get = (): unknown => (USES.publish(name), value);
    return [name, { get, enumerable: true }] as const;
  });
  return Object.defineProperties({}, { ...Object.fromEntries(exports), __esModule: { value: true } });
}

/** Jiti never replaces built-in modules, so this Babel plugin renames the import. */
const RENAME_IMPORTS = {
  visitor: {
    ImportDeclaration({ node: { source } }: { node: { source: { value: string } } }): void {
      source.value = source.value.replace(/^(?:node:)?(assert(?:\/strict)?)$/, 'capcheck:$1');
    },
  },
};

/**
 * The options of jiti with which `watchAssertions` sees the assertions of the loaded code.
 *
 * @param plugins further plugins for Babel
 */
export function assertionOptions(...plugins: readonly object[]): JitiOptions {
  return {
    virtualModules: { 'capcheck:assert': observed(assert), 'capcheck:assert/strict': observed(assert.strict) },
    transformOptions: { babel: { plugins: [RENAME_IMPORTS, ...plugins] } },
  };
}

/** Calls a function, and reports whether it has used `node:assert`. */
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
