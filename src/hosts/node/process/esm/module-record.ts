/** Reads the current value of an export. Equal functions mean the same variable. */
export type Binding = () => unknown;

/** A name is ambiguous if two `export *` give it different variables. */
export type Resolution = Binding | 'ambiguous' | 'circular' | undefined;

/** The exports that are being resolved, to detect a cycle of re-exports. */
export type Resolving = readonly (readonly [ModuleRecord, string])[];

/** One instance of anything that an ES module can import. */
export abstract class ModuleRecord {
  #namespace: Record<string, unknown> | undefined = undefined;

  /** The result of `import * as`. */
  readonly namespace = (): Record<string, unknown> => (this.#namespace ??= this.createNamespace());

  abstract exportedNames(seen?: Set<ModuleRecord>): readonly string[];

  abstract resolveExport(name: string, resolving?: Resolving): Resolution;

  /** Runs the module, unless it has been started. Returns a promise while it waits at its top level. */
  abstract evaluate(): Promise<unknown> | undefined;

  /** Node's message for an import that `resolveExport` doesn't find. */
  describeMissing(specifier: string, name: string): string {
    return `The requested module '${specifier}' does not provide an export named '${name}'`;
  }

  protected createNamespace(further: PropertyDescriptorMap = {}): Record<string, unknown> {
    const namespace = Object.create(null, { ...further, [Symbol.toStringTag]: { value: 'Module' } }) as Record<
      string,
      unknown
    >;
    for (const name of [...new Set(this.exportedNames())].sort()) {
      const get = this.resolveExport(name);
      if (typeof get === 'function') Object.defineProperty(namespace, name, { get, enumerable: true });
    }
    return Object.preventExtensions(namespace);
  }
}
