import { existsSync, readFileSync } from 'node:fs';
import { UsageError } from '../../support/usage-error.ts';
import { OTHER_ADD_ONS, PURE_REPLACEMENTS } from '../definition/nodes/known-packages.ts';
import type { Store } from './stores.ts';

/** The user's answers to `init` about the service in the current folder. */
export interface Service {
  readonly start: Start;
  readonly port: number;
  /** The URL path for the health check. */
  readonly path: string;
  readonly stores: readonly Store[];
  readonly schema: string | undefined;
  readonly migrate: readonly (readonly string[])[];
  readonly env: Readonly<Record<string, string>>;
}

/** For `node()`, `argv` begins with the entry file. For `command()`, it begins with the program. */
export interface Start {
  readonly factory: 'node' | 'command';
  readonly argv: readonly string[];
}

interface Manifest {
  readonly scripts?: { readonly start?: string; readonly prestart?: string };
  readonly dependencies?: object;
}

/** Prefers `node()`, which is faster and needs no Linux, but supports neither Node's flags nor native add-ons. */
export function parseStart(line: string): Start {
  const { scripts = {}, dependencies = {} } = readManifest();
  const isStartScript = /^(npm|pnpm|yarn)( run)? start$/.test(line) && scripts.prestart === undefined;
  const [program, entry = '', ...args] = toArgv(isStartScript ? (scripts.start ?? line) : line);
  const runsOneFile = ['node', 'tsx', 'ts-node'].includes(program!) && /^[^-].*\.[cm]?[jt]s$/.test(entry);
  return runsOneFile && !hasAddOn(Object.keys(dependencies))
    ? { factory: 'node', argv: [entry, ...args] }
    : { factory: 'command', argv: toArgv(line) };
}

/** Splits a command line into words. If it has quotes, variables or other shell syntax, `sh` will interpret it. */
export function toArgv(line: string): readonly string[] {
  const command = line.trim();
  if (command === '') throw new UsageError('the command is empty; expected a command line such as "node server.js".');
  const needsShell = /[^\w ./:@,+=-]|^\w+=|^exec /.test(command);
  return needsShell ? ['sh', '-c', command] : command.split(/ +/);
}

function hasAddOn(dependencies: readonly string[]): boolean {
  const addOns = [...OTHER_ADD_ONS, ...Object.keys(PURE_REPLACEMENTS)];
  // Without a driver adapter, Prisma uses its native query engine.
  if (!dependencies.some((name) => name.startsWith('@prisma/adapter-'))) addOns.push('@prisma/client');
  return dependencies.some((name) => addOns.includes(name));
}

function readManifest(): Manifest {
  if (!existsSync('package.json')) return {};
  try {
    return JSON.parse(readFileSync('package.json', 'utf8')) as Manifest;
  } catch (error) {
    throw new UsageError(`cannot read package.json: ${(error as Error).message}`);
  }
}
