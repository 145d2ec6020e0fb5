import { existsSync, statSync } from 'node:fs';
import { delimiter, join, resolve } from 'node:path';
import { ModuleError } from '../../support/module-error.ts';
import { type EngineName, ProgramFailure } from '../hosts/engine.ts';
import { chooseEngine, type EngineChoice } from './engines/choose-engine.ts';

/** A program as the user typed it. */
export interface NamedProgram {
  /** A file, the folder of a Go package, or a command on the `PATH`. */
  readonly path: string;
  readonly args: readonly string[];
}

/** The same length as a run's digest. */
const HASH_LENGTH = 16;

/**
 * Finds a program, builds it if necessary, and chooses its engine. Nodes run in folders of their own, so arguments that
 * name files become absolute.
 *
 * @param directory the base of relative paths
 * @throws ModuleError if the program does not exist, or cannot run under the engine
 */
export function openProgram({ path, args }: NamedProgram, directory: string, engine?: EngineName): EngineChoice {
  const absolute = (arg: string): string => (isFile(resolve(directory, arg)) ? resolve(directory, arg) : arg);
  try {
    const choice = chooseEngine({ path: locate(path, directory), args: args.map(absolute) }, engine);
    return { ...choice, hash: choice.hash.slice(0, HASH_LENGTH) };
  } catch (error) {
    if (error instanceof ProgramFailure) throw new ModuleError(`${error.message}\n${error.stderr}`.trimEnd());
    throw error;
  }
}

function locate(path: string, directory: string): string {
  const local = resolve(directory, path);
  if (path !== '' && existsSync(local)) return local;
  const folders = /[/\\]/.test(path) ? [] : (process.env['PATH'] ?? '').split(delimiter);
  const found = folders.flatMap((folder) => [join(folder, path), join(folder, `${path}.exe`)]).find(isFile);
  if (found !== undefined) return resolve(found);
  const advice = /\s/.test(path) ? ' Give its arguments separately, as in: --bin python3 -- node.py' : '';
  throw new ModuleError(`program not found: "${path}".${advice}`);
}

function isFile(path: string): boolean {
  return existsSync(path) && statSync(path).isFile();
}
