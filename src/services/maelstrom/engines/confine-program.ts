// Keeps the native processes of a program away from the user's files and from the network.
import { spawnSync } from 'node:child_process';
import { statSync } from 'node:fs';
import { dirname, isAbsolute } from 'node:path';
import { attempt } from '../../../support/attempt.ts';
import { findProgram, SEARCH_PATH } from '../../../support/find-program.ts';
import { memoized } from '../../../support/memoized.ts';
import { ProgramFailure, type ProgramSpec } from '../../hosts/engine.ts';
import { inOwnLoopback, rights } from '../../support/machine.ts';
import { makeTemporaryFolder } from '../../support/temporary-folder.ts';
import { copyProject, planOverlays } from '../../support/user-files.ts';

export interface ConfinedProgram extends ProgramSpec {
  /** The command prefix that enters the program's namespaces; empty if the machine has none. */
  readonly prefix?: readonly string[];
}

/** The parent of this thread's run folders. Needed because Ctrl-C exits before a run can remove its own folder. */
export const folderOfRuns: () => string = memoized(() => makeTemporaryFolder('capcheck-program-'));

/** Leaves a process in the background, which keeps the namespaces until capcheck exits, and prints its id. */
const HOLD = 'while kill -0 "$0"; do sleep 0.2; done < /dev/null > /dev/null 2>&1 & echo $!';

const loopbackPrefix = memoized(inOwnLoopback);

/** Mounting is slow, so all processes of a thread share their namespaces. */
const namespacesFor = memoized((folder: string): readonly string[] => {
  const { script } = planOverlays(folder, [folderOfRuns()]);
  const [program = '', ...args] = [...loopbackPrefix()!, 'sh', '-c', `${script}\n${HOLD}`, String(process.pid)];
  const env = { ...process.env, PATH: SEARCH_PATH };
  const { status, stdout, stderr } = spawnSync(program, args, { env, encoding: 'utf8' });
  if (status !== 0) throw new ProgramFailure('cannot protect your files from the program.', stderr);
  const user = rights() === 'root' ? [] : ['--user', '--preserve-credentials'];
  return [findProgram('nsenter') ?? 'nsenter', `--target=${stdout.trim()}`, '--mount', '--net', ...user, '--'];
});

const copyOf = memoized(copyProject);

/**
 * Gives a program overlays and a network of its own. Without namespaces, the files among its arguments, such as its
 * script, are replaced with those in a copy of their project.
 *
 * @throws ProgramFailure or ModuleError if neither is possible
 */
export function confineProgram({ path, args }: ProgramSpec): ConfinedProgram {
  const files = args.filter((arg) => isAbsolute(arg) && isFile(arg));
  if (loopbackPrefix() !== undefined) return { path, args, prefix: namespacesFor(dirname(files.at(0) ?? path)) };
  return { path, args: args.map((arg) => (files.includes(arg) ? (copyOf(dirname(arg))(arg) ?? arg) : arg)) };
}

/** A program argument may not be a valid path at all. */
export function isFile(path: string): boolean {
  return attempt(() => statSync(path).isFile()) === true;
}
