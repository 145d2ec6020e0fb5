import { entryFile, PROGRAMS } from '../package-files.ts';
import type { NamedProgram } from './open-program.ts';
import type { ProgramOptions } from './options.ts';

/** The test of a program that the user named with `--bin`. Plain data. */
export interface BinTest {
  readonly name: string;
  readonly program: NamedProgram;
  /** The base of the program's relative paths. */
  readonly directory: string;
  readonly options: ProgramOptions;
}

/** The module from which `loadCatalog` creates the system of the test, in any thread or process. */
export function moduleOf(test: BinTest): string {
  return `${entryFile(PROGRAMS.programSystems).href}?${new URLSearchParams({ test: JSON.stringify(test) }).toString()}`;
}
