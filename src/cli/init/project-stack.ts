// Recognizes a project's frameworks, stores and add-ons for `init`.
import { existsSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import {
  adviseOnStore,
  OTHER_STORES,
  OTHER_ADD_ONS,
  type OtherStore,
  PURE_REPLACEMENTS,
  USE_COMMAND,
} from '../../definition/nodes/known-packages.ts';
import { isTypeScript, tsconfigOf } from '../../support/modules/project.ts';
import { usesProjectCompiler } from '../../support/modules/project-compiler.ts';
import { TYPESCRIPT_HOOK } from '../../support/modules/resolve.ts';
import { UsageError } from '../../support/usage-error.ts';

export interface Manifest {
  readonly name?: string;
  readonly main?: string;
  readonly scripts?: Readonly<Record<string, string>>;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly prisma?: { readonly schema?: string };
}

export interface Program {
  /** From the project's folder. */
  readonly entry: string;
  readonly args?: readonly string[];
}

export interface Prisma {
  /** Of the datasource, such as `postgresql`. */
  readonly provider: string | undefined;
  /** The folder of its migrations, if there is one. */
  readonly migrations: string | undefined;
}

const RECIPES = 'node_modules/capcheck/docs/how-to/frameworks.md';
const PRELOAD = /(?:^|\s)(?:-r|--require|--import)[ =](\S+)/g;

export function readJson<T extends object>(path: string): Partial<T> {
  try {
    return existsSync(path) ? (JSON.parse(readFileSync(path, 'utf8')) as T) : {};
  } catch (error) {
    throw new UsageError(`cannot read ${path}: ${error instanceof Error ? error.message : String(error)}`);
  }
}

/**
 * The program of a project that is started by the command of its framework.
 *
 * @throws UsageError for a Next.js project without a build
 */
export function frameworkProgram(folder: string, { scripts = {}, dependencies = {} }: Manifest): Program | undefined {
  const { start } = scripts;
  if ('next' in dependencies && (start === undefined || /\bnext start\b/.test(start))) return nextProgram(folder);
  if (!('@nestjs/core' in dependencies)) return undefined;
  const { sourceRoot = 'src', entryFile = 'main' } = readJson<Record<string, string>>(join(folder, 'nest-cli.json'));
  const entry = `${sourceRoot}/${entryFile}.ts`;
  return existsSync(join(folder, entry)) ? { entry } : undefined;
}

function nextProgram(folder: string): Program {
  const entry = 'node_modules/next/dist/bin/next';
  if (![entry, '.next/BUILD_ID'].every((path) => existsSync(join(folder, path))))
    throw new UsageError('a Next.js application is tested from its build; first run: npx next build');
  // Otherwise it transpiles this file with a native add-on. Older versions lack the option.
  const option = '--experimental-next-config-strip-types';
  const needsOption =
    existsSync(join(folder, 'next.config.ts')) && readFileSync(join(folder, entry), 'utf8').includes(option);
  return { entry, args: needsOption ? ['start', option] : ['start'] };
}

export function prismaOf(folder: string, { dependencies = {}, prisma }: Manifest): Prisma | undefined {
  if (!('@prisma/client' in dependencies)) return undefined;
  const schema = [prisma?.schema ?? [], 'prisma/schema.prisma', 'prisma/schema/schema.prisma', 'schema.prisma']
    .flat()
    .find((path) => existsSync(join(folder, path)));
  if (schema === undefined) return { provider: undefined, migrations: undefined };
  const migrations = posix.join(posix.dirname(schema), 'migrations');
  return {
    provider: /^\s*datasource\b[^}]*?provider\s*=\s*"(\w+)"/m.exec(readFileSync(join(folder, schema), 'utf8'))?.[1],
    migrations: existsSync(join(folder, migrations)) ? `./${migrations}` : undefined,
  };
}

/** The entries of `replace` for the project's native add-ons. */
export function replacementsFor({ dependencies = {} }: Manifest): readonly (readonly [string, string])[] {
  return Object.entries(PURE_REPLACEMENTS).filter(([name]) => name in dependencies);
}

/** The stores besides PostgreSQL and Redis that a project uses, each with the package that shows it. */
export function otherStoresOf(
  { dependencies = {} }: Manifest,
  prisma: Prisma | undefined,
): readonly { readonly store: OtherStore; readonly client: string }[] {
  return OTHER_STORES.flatMap((store) => {
    const isProvider = store.name.replace(' ', '').toLowerCase() === prisma?.provider;
    const client = isProvider ? '@prisma/client' : store.packages.find((name) => name in dependencies);
    return client === undefined ? [] : [{ store, client }];
  });
}

/**
 * Sentences about what the written test cannot provide, and what the user must do.
 *
 * @param provided the functions of the stores in the test
 */
export function notesOn(
  folder: string,
  manifest: Manifest,
  entry: string,
  provided: readonly string[],
): readonly string[] {
  const { dependencies = {}, scripts = {} } = manifest;
  const prisma = prismaOf(folder, manifest);
  const notes: string[] = [];
  for (const { store, client } of otherStoresOf(manifest, prisma))
    if (!provided.includes(store.factory ?? ''))
      notes.push(`The project depends on ${client}. ${adviseOnStore(store)}`);
  for (const [name, substitute] of replacementsFor(manifest))
    notes.push(`${name} is a native add-on, so the simulation loads ${substitute} in its place.`);
  for (const name of OTHER_ADD_ONS.filter((each) => each in dependencies))
    notes.push(
      `${name} is a native add-on. If the service loads it, name a substitute in the option replace of node(), or ${USE_COMMAND}.`,
    );
  if (prisma?.provider === 'postgresql' && !('@prisma/adapter-pg' in dependencies))
    notes.push(`node() cannot load Prisma's native engine. Use the driver adapter @prisma/adapter-pg: see ${RECIPES}.`);
  if (prisma?.provider === 'postgresql' && prisma.migrations === undefined)
    notes.push(`Prisma has no migrations, so the database has no tables: see ${RECIPES}.`);
  if ('typeorm' in dependencies && 'pg' in dependencies)
    notes.push('TypeORM must connect to the host "db", and create its tables with synchronize or migrationsRun.');
  if ('knex' in dependencies && 'pg' in dependencies)
    notes.push(
      `If the service does not run its knex migrations itself, give node() a module that does: see ${RECIPES}.`,
    );
  const file = join(folder, entry);
  if (tsconfigOf(file)?.compilerOptions.experimentalDecorators === true && !usesProjectCompiler(file))
    notes.push('Decorated properties need the package typescript, version 6 or earlier, in the project.');
  // Path aliases work without a hook only in TypeScript.
  const isBuiltIn = (name: string): boolean =>
    isTypeScript(entry) && (TYPESCRIPT_HOOK.test(name) || /^(tsconfig-paths\/register|tsx)$/.test(name));
  for (const [, name = ''] of (scripts['start'] ?? '').matchAll(PRELOAD))
    if (!isBuiltIn(name))
      notes.push(`The start script preloads ${name}, but the test doesn't. Give node() a module that loads it first.`);
  return notes;
}
