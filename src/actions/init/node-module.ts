// Decides whether a server can be a `node()`, which is faster than a `command()` and runs on every platform.
import { posix } from 'node:path';
import { OTHER_ADD_ONS, PURE_REPLACEMENTS } from '../../definition/nodes/known-packages.ts';
import type { Texts, Words } from './fact.ts';
import type { Folder } from './folder.ts';
import { isBuildOutput } from './localize.ts';
import { readManifest } from './sources/package-json.ts';

/** The arguments of `node()`. */
export interface NodeModule {
  readonly main: string;
  readonly args: Words;
  readonly replace: Texts;
}

const RUNNERS = ['node', 'nodemon', 'tsx', 'ts-node'];
const EXTENSIONS = ['', '.js', '.ts', '/index.js'];
const SQLITE_ADD_ONS = ['sqlite3', 'better-sqlite3'];
export const NEXT = 'node_modules/next/dist/bin/next';

/** Undefined unless the command only runs a module, without flags for Node, and no dependency is a known native add-on. */
export function asNodeModule(app: Folder, argv: Words, hasDatabaseServer: boolean): NodeModule | undefined {
  const dependencies = Object.keys(readManifest(app).dependencies ?? {});
  const addOns = [
    ...OTHER_ADD_ONS,
    ...(hasDatabaseServer ? [] : SQLITE_ADD_ONS),
    ...(dependencies.some((name) => name.startsWith('@prisma/adapter-')) ? [] : ['@prisma/client']),
  ];
  const [main, ...args] = moduleAndArguments(app, argv);
  if (main === undefined || addOns.some((name) => dependencies.includes(name))) return undefined;
  const replaced = Object.entries(PURE_REPLACEMENTS).filter(([name]) => dependencies.includes(name));
  return { main, args, replace: Object.fromEntries(replaced) };
}

function moduleAndArguments(app: Folder, [program = '', first = '', ...args]: Words): Words {
  const name = posix.basename(program);
  if (name === 'next' && first === 'start') return [NEXT, first, ...args];
  if (name === 'nest' && app.hasFile('src/main.ts')) return ['src/main.ts'];
  if (!RUNNERS.includes(name)) return [];
  const path = first === '.' ? (readManifest(app).main ?? 'index') : first;
  const main = EXTENSIONS.map((extension) => posix.normalize(path + extension)).find(app.hasFile);
  if (main !== undefined) return [main, ...args];
  return isBuildOutput(app, path) ? [posix.extname(path) === '' ? `${path}.js` : path, ...args] : [];
}
