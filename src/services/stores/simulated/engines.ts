import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { parseName } from '../../../support/unknown-name-error.ts';
import { ServiceError } from '../../definition/tests/service-error.ts';
import { findPackage } from '../../support/machine.ts';

export const ENGINES = ['server', 'embedded'] as const;

/**
 * The npm package of an embedded store. These are not peer dependencies: npm would refuse to install capcheck in a
 * project that has another version of them, or that has ioredis 6, which js-redis-server does not allow.
 */
export interface EmbeddedPackage {
  readonly name: string;
  /** The tested version. Others are refused, because the adapters depend on details of the package. */
  readonly version: string;
  /** The command that installs it, and any alternative. */
  readonly help: string;
}

/**
 * Whether a store runs its real server. The `engine` option takes precedence over the environment variable. If neither
 * is set, the server is used if it can run on this machine.
 * @throws UnknownNameError if the variable is set to an unknown engine
 */
export function usesServer(option: string | undefined, variable: string, canRunServer: () => boolean): boolean {
  const name = option ?? (process.env[variable] || undefined);
  if (name === undefined) return canRunServer();
  return parseName(`engine in ${variable}`, name, ENGINES) === 'server';
}

/**
 * Finds the package in the project of `directory`.
 *
 * @returns a `require` that resolves from inside the package
 * @throws ServiceError if it is missing or has another version
 */
export function requireFrom({ name, version, help }: EmbeddedPackage, directory: string): NodeJS.Require {
  const entry = findPackage(name, directory);
  if (entry === undefined) throw new ServiceError(`the package ${name} is not installed. ${help}`);
  // PGlite and js-redis-server don't export their package.json, but both have their entry point in `dist`.
  const manifest = JSON.parse(readFileSync(new URL('../package.json', entry), 'utf8')) as { version: string };
  if (manifest.version !== version)
    throw new ServiceError(`${name} ${manifest.version} is installed, but ${version} is required. ${help}`);
  return createRequire(entry);
}
