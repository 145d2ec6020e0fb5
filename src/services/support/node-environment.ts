// The one rule for what a node inherits from the shell, whatever its kind and its runner. All else comes from the test.
import { existsSync } from 'node:fs';
import { delimiter } from 'node:path';
import { SEARCH_PATH } from '../../support/find-program.ts';

export type Variables = Readonly<Record<string, string>>;

/**
 * The variables that locate a runtime and its libraries. Others may hold secrets, or lead to the user's own stores. They
 * also affect a program's memory addresses and system calls, so a replay would differ between shells.
 */
export const INHERITED_VARIABLES: readonly string[] = [
  'CLASSPATH',
  'CONDA_PREFIX',
  'DOTNET_ROOT',
  'GEM_HOME',
  'GEM_PATH',
  'HOME',
  'JAVA_HOME',
  'LD_LIBRARY_PATH',
  'PYENV_ROOT',
  'PYENV_VERSION',
  'PYTHONHOME',
  'PYTHONPATH',
  'VIRTUAL_ENV',
];

export const LOCALE: Variables = { LANG: 'C.UTF-8', TZ: 'UTC' };

/** The PATH without the folders that `npx` and `npm run` add. */
export function stablePath(): string {
  const folders = SEARCH_PATH.split(delimiter).filter((one) => !one.includes('node_modules') && existsSync(one));
  return [...new Set(folders)].join(delimiter);
}

/** The environment of a program before the test adds to it. */
export function inheritedEnvironment(): Variables {
  const inherited = INHERITED_VARIABLES.filter((name) => process.env[name] !== undefined);
  return { ...Object.fromEntries(inherited.map((name) => [name, process.env[name]!])), PATH: stablePath(), ...LOCALE };
}
