import { isBuiltin } from 'node:module';
import { join } from 'node:path';
import { isPath, type Loader, resolveModule } from '../../support/modules/resolve.ts';
import { ServiceError } from '../tests/service-error.ts';

/** The option `replace` of a node, resolved from the folder of the test file. */
export class Replacements {
  readonly #role: string;
  readonly #from: string;
  /** The replacements, keyed by package name or absolute path. */
  readonly #entries = new Map<string, { readonly key: string; readonly substitute: string }>();
  readonly #used = new Set<string>();

  /** @throws ServiceError if a substitute or a replaced file doesn't exist, or a module is built in */
  constructor(role: string, directory: string, replace: Readonly<Record<string, string>>) {
    this.#role = role;
    this.#from = join(directory, '[test].ts');
    for (const [key, substitute] of Object.entries(replace)) {
      if (isBuiltin(key))
        throw new ServiceError(`${role}: replace: "${key}" is built into Node and cannot be replaced.`);
      this.#resolve(substitute, 'import');
      this.#entries.set(isPath(key) ? this.#resolve(key, 'import') : key, { key, substitute });
    }
  }

  /**
   * Returns the file to load instead of `module` (a package name or an absolute path), if there is one. Imports made by
   * the substitute are not redirected, so that it can load the original.
   */
  find(module: string, importer: string, loader: Loader): string | undefined {
    const entry = this.#entries.get(module);
    const file = entry && this.#resolve(entry.substitute, loader);
    if (entry === undefined || file === importer) return undefined;
    this.#used.add(entry.key);
    return file;
  }

  /** Resets usage tracking for a new run. */
  reset(): void {
    this.#used.clear();
  }

  /** A sentence for each entry that has had no effect in this run. */
  describeUnused(): readonly string[] {
    return [...this.#entries.values()]
      .filter(({ key }) => !this.#used.has(key))
      .map(({ key }) => `${this.#role} never loaded "${key}", so its entry in replace had no effect. Check the name.`);
  }

  #resolve(specifier: string, loader: Loader): string {
    const file = resolveModule(specifier, this.#from, loader);
    if (file !== undefined) return file;
    const advice = isPath(specifier)
      ? 'Paths are relative to the test file.'
      : `Install it: npm install -D ${specifier}`;
    throw new ServiceError(`${this.#role}: replace: cannot find "${specifier}". ${advice}`);
  }
}
