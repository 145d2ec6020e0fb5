import type { RecordedOptions } from '../plan.ts';

/**
 * How the user specified the code under test. Used to print commands that load the same code, and to compute the code
 * version.
 */
export interface CodeSource {
  /** The path of the user's module, as it was typed. */
  readonly module?: string;
  /** `--bin` and the arguments after `--`, as they were typed. */
  readonly bin?: { readonly path: string; readonly args: readonly string[] };
  /** The flags that change or define the test. */
  readonly options: RecordedOptions;
  /** The `codeHash` of all loaded systems that have one. */
  readonly codeHashes: readonly string[];
}

/** A system, catalog or result. If `source` is undefined, all code is bundled or was passed as an object. */
export interface HasSource {
  readonly source?: CodeSource | undefined;
}
