// Modules of other formats, as an ES module sees them.
import { createRequire } from 'node:module';
import { isAbsolute } from 'node:path';
import type * as Lexer from 'cjs-module-lexer';
import { attempt } from '../../../../../support/attempt.ts';
import { cached, cacheEntry } from '../../../../../support/disk-cache.ts';
import { resolveModule } from '../../../../support/modules/resolve.ts';
import { readSource, translatorVersion } from '../compile.ts';
import { type ExportBinding, ModuleRecord } from './module-record.ts';

const known = new Map<string, { readonly source: string; readonly names: ReadonlySet<string> }>();

type Exports = Record<string, unknown>;

/** Node offers the default export of CommonJS under a second name. */
const WHOLE_COMMONJS = ['default', 'module.exports'];

abstract class ForeignModule extends ModuleRecord {
  readonly #bindings = new Map<string, ExportBinding | undefined>();

  resolveExport(name: string): ExportBinding | undefined {
    if (!this.#bindings.has(name)) this.#bindings.set(name, this.createBinding(name));
    return this.#bindings.get(name);
  }

  protected abstract createBinding(name: string): ExportBinding | undefined;
}

/** A built-in module, whose properties are named exports too, or JSON. */
export class ValueModule extends ForeignModule {
  readonly #value: unknown;
  readonly #names: readonly string[];
  /** Later changes to a property are not visible to modules that already imported it. */
  readonly #imported = new Map<string, unknown>();

  constructor(value: unknown, names: readonly string[] = []) {
    super();
    this.#value = value;
    this.#names = names;
  }

  exportedNames(): readonly string[] {
    return ['default', ...this.#names];
  }

  evaluate(): undefined {
    return undefined;
  }

  /** Does the work of `module.syncBuiltinESMExports`. */
  sync(): void {
    for (const name of this.#imported.keys()) this.#imported.set(name, (this.#value as Exports)[name]);
  }

  protected createBinding(name: string): ExportBinding | undefined {
    if (name === 'default') return () => this.#value;
    if (!this.#names.includes(name)) return undefined;
    const property = Object.getOwnPropertyDescriptor(this.#value, name) ?? {};
    // Keep getters lazy, because they may load other modules.
    if (!('value' in property)) return () => (this.#value as Exports)[name];
    this.#imported.set(name, property.value);
    return () => this.#imported.get(name);
  }
}

/**
 * A CommonJS module. As in Node, its named exports are found by scanning its source, and get their values when it has
 * run.
 */
export class CommonJsModule extends ForeignModule {
  readonly #findNames: () => ReadonlySet<string>;
  readonly #require: () => unknown;
  #result: { readonly exports: unknown; readonly properties: PropertyDescriptorMap } | undefined = undefined;

  constructor(findNames: () => ReadonlySet<string>, require: () => unknown) {
    super();
    this.#findNames = findNames;
    this.#require = require;
  }

  exportedNames(): readonly string[] {
    return [...WHOLE_COMMONJS, ...this.#findNames()];
  }

  evaluate(): undefined {
    if (this.#result !== undefined) return;
    const exports = this.#require();
    this.#result = { exports, properties: Object.getOwnPropertyDescriptors(exports ?? {}) };
  }

  override describeMissing(specifier: string, name: string): string {
    return (
      `Named export '${name}' not found. The requested module '${specifier}' is a CommonJS module, ` +
      'which may not support all module.exports as named exports.'
    );
  }

  protected createBinding(name: string): ExportBinding | undefined {
    if (WHOLE_COMMONJS.includes(name)) return () => this.#result?.exports;
    if (!this.#findNames().has(name)) return undefined;
    return (): unknown => {
      const property = this.#result?.properties[name];
      return property?.get === undefined ? property?.value : property.get.call(this.#result!.exports);
    };
  }
}

/** A substitute or TypeScript module. Its exports are known only after it runs, so any name may be imported. */
export class UncheckedModule extends ForeignModule {
  readonly #import: () => Exports | Promise<Exports>;
  #exports: Exports = {};

  constructor(importIt: () => Exports | Promise<Exports>) {
    super();
    this.#import = importIt;
  }

  exportedNames(): readonly string[] {
    return Object.keys(this.#exports);
  }

  evaluate(): Promise<unknown> | undefined {
    const result = this.#import();
    if (result instanceof Promise) return result.then((exports) => (this.#exports = exports));
    this.#exports = result;
    return undefined;
  }

  protected createBinding(name: string): ExportBinding {
    return () => this.#exports[name];
  }
}

function scan(file: string, source: string): Lexer.Exports {
  return cached(cacheEntry(file, 'names', [translatorVersion(), source]), () => {
    const { parse } = createRequire(import.meta.url)('cjs-module-lexer') as typeof Lexer;
    // Node also ignores files that it can't find or scan while detecting export names.
    return attempt(() => parse(source)) ?? { exports: [], reexports: [] };
  });
}

/** The names that an ES module can import from a CommonJS file, by the rules of Node's own scanner. */
export function commonJsNames(file: string, source: string): ReadonlySet<string> {
  if (known.get(file)?.source === source) return known.get(file)!.names;
  const names = new Set<string>();
  const files = new Set([file]);
  for (const each of files) {
    const { exports, reexports } = scan(each, each === file ? source : readSource(each));
    for (const name of exports) names.add(name);
    for (const specifier of reexports) {
      const target = attempt(() => resolveModule(specifier, each, 'require')) ?? '';
      if (isAbsolute(target) && !/\.(json|node)$/.test(target)) files.add(target);
    }
  }
  known.set(file, { source, names });
  return names;
}
