// Keeps the native processes of a program away from the user's files and from the network.
import { statSync } from 'node:fs';
import { dirname, isAbsolute } from 'node:path';
import { attempt } from '../../../support/attempt.ts';
import { memoized } from '../../../support/memoized.ts';
import type { ProgramSpec } from '../../hosts/engine.ts';
import { restrictWrites } from '../../support/restrict-writes.ts';
import { makeTemporaryFolder } from '../../support/temporary-folder.ts';
import { copyProject, openNamespaces } from '../../support/user-files.ts';

export interface ConfinedProgram extends ProgramSpec {
  /** The command prefix that confines the program. */
  readonly prefix?: readonly string[];
}

/** The parent of this thread's run folders. Needed because Ctrl-C exits before a run can remove its own folder. */
export const folderOfRuns: () => string = memoized(() => makeTemporaryFolder('capcheck-program-'));

/** Mounting is slow, so all processes of a thread share their namespaces. */
const namespacesFor = memoized((folder: string) => openNamespaces(folder, folderOfRuns()));
const restriction = memoized(() => restrictWrites(folderOfRuns()));
const copyOf = memoized((folder: string) => copyProject(folder, folderOfRuns()));

/**
 * Gives a program overlays and a network of its own. Without namespaces, the files among its arguments, such as its
 * script, are replaced with those in a copy of their project, and its writes are restricted.
 *
 * @throws ModuleError if neither is possible
 */
export function confineProgram(program: ProgramSpec): ConfinedProgram {
  const { path, args, env } = program;
  const files = args.filter((arg) => isAbsolute(arg) && isFile(arg));
  const prefix = namespacesFor(dirname(files.at(0) ?? path));
  if (prefix !== undefined) return { ...program, prefix };
  const inCopy = args.map((arg) => (files.includes(arg) ? (copyOf(dirname(arg))(arg) ?? arg) : arg));
  return { path, args: inCopy, env: { ...restriction().env, ...env }, prefix: restriction().prefix };
}

/** A program argument may not be a valid path at all. */
export function isFile(path: string): boolean {
  return attempt(() => statSync(path).isFile()) === true;
}
