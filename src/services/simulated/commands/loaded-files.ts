import { realpathSync } from 'node:fs';
import { dirname, normalize, relative } from 'node:path';
import { isReadableFile, labelOfFile, LOADED_FILE } from '../../../support/content-label.ts';
import type { Launch } from '../../hosts/linux/session.ts';

/** Installed packages have thousands of files, and bytecode follows from its source. */
const NOT_SOURCE = /\/(?:site-packages|node_modules|__pycache__|lib\/python[\d.]+)\//;

/**
 * The project's files that the programs of a role use in a run, such as the modules that a script imports. A case
 * records them, so that a replay that differs can name the file that has changed.
 */
export class LoadedFiles {
  readonly #base: string;
  readonly #folders: readonly string[];
  readonly #paths = new Set<string>();
  /** Undefined for a path that is not a file of the real machine. */
  readonly #labels = new Map<string, string | undefined>();

  constructor(testFile: string, launches: readonly Launch[]) {
    this.#base = realpathSync(dirname(testFile));
    const searched = launches.flatMap(({ cwd, env }) => [cwd, ...(env['PYTHONPATH']?.split(':') ?? [])]);
    this.#folders = [...new Set([this.#base, ...searched])].filter((folder) => folder.startsWith('/'));
  }

  add(path: string): void {
    this.#paths.add(path);
  }

  clear(): void {
    this.#paths.clear();
  }

  /** @param described entries that the case has anyway, such as the script on the command line */
  describe(described: Readonly<Record<string, string>>): Record<string, string> {
    const entries = [...new Set([...this.#paths].map(normalize))].sort().flatMap((path) => {
      if (NOT_SOURCE.test(path) || !this.#folders.some((folder) => path.startsWith(`${folder}/`))) return [];
      if (!this.#labels.has(path)) this.#labels.set(path, isReadableFile(path) ? labelOfFile(path) : undefined);
      const [name, label] = [relative(this.#base, path), this.#labels.get(path)];
      return label === undefined || `file ${name}` in described ? [] : [[LOADED_FILE + name, label] as const];
    });
    return Object.fromEntries(entries);
  }
}
