/** A getter for an export's current value. Bindings to the same variable are the same function object. */
export type ExportBinding = () => unknown;

/** A name is ambiguous if two `export *` statements resolve it to different variables. */
export type Resolution = ExportBinding | 'ambiguous' | 'circular' | undefined;

/** The exports that are being resolved, to detect a cycle of re-exports. */
export type Resolving = readonly (readonly [ModuleRecord, string])[];

/** One instance of anything that an ES module can import. */
export abstract class ModuleRecord {
  #namespace: Record<string, unknown> | undefined = undefined;

  /** The result of `import * as`. */
  readonly namespace = (): Record<string, unknown> => (this.#namespace ??= this.createNamespace());

  abstract exportedNames(seen?: Set<ModuleRecord>): readonly string[];

  abstract resolveExport(name: string, resolving?: Resolving): Resolution;

  /** Runs the module unless it has already started. Returns a promise if a top-level `await` is pending. */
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
