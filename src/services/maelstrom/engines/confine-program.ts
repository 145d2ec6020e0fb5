// Keeps the native processes of a program away from the user's files and from the network.
import { statSync } from 'node:fs';
import { dirname, isAbsolute } from 'node:path';
import { attempt } from '../../../support/attempt.ts';
import { memoized } from '../../../support/memoized.ts';
import type { ProgramSpec } from '../../hosts/engine.ts';
import { makeTemporaryFolder } from '../../support/temporary-folder.ts';
import { copyProject, openNamespaces } from '../../support/user-files.ts';

export interface ConfinedProgram extends ProgramSpec {
  /** The command prefix that enters the program's namespaces, if the machine has any. */
  readonly prefix?: readonly string[];
}

/** The parent of this thread's run folders. Needed because Ctrl-C exits before a run can remove its own folder. */
export const folderOfRuns: () => string = memoized(() => makeTemporaryFolder('capcheck-program-'));

/** Mounting is slow, so all processes of a thread share their namespaces. */
const namespacesFor = memoized((folder: string) => openNamespaces(folder, folderOfRuns()));
const copyOf = memoized(copyProject);

/**
 * Gives a program overlays and a network of its own. Without namespaces, the files among its arguments, such as its
 * script, are replaced with those in a copy of their project.
 *
 * @throws ModuleError if neither is possible
 */
export function confineProgram({ path, args }: ProgramSpec): ConfinedProgram {
  const files = args.filter((arg) => isAbsolute(arg) && isFile(arg));
  const prefix = namespacesFor(dirname(files.at(0) ?? path));
  if (prefix !== undefined) return { path, args, prefix };
  return { path, args: args.map((arg) => (files.includes(arg) ? (copyOf(dirname(arg))(arg) ?? arg) : arg)) };
}

/** A program argument may not be a valid path at all. */
export function isFile(path: string): boolean {
  return attempt(() => statSync(path).isFile()) === true;
}
