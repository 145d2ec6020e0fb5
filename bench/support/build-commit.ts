import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { packageFile } from '../../src/support/package-files.ts';

/** The folder of this checkout. */
export const HERE: string = fileURLToPath(packageFile(''));

/** Checks out a commit of this repository into a new folder, and builds it. */
export function buildCommit(commit: string, folder: string): void {
  execFileSync('git', ['clone', '--quiet', HERE, folder]);
  execFileSync('git', ['checkout', '--quiet', commit], { cwd: folder });
  console.log(`Building ${commit} in a temporary folder.`);
  execFileSync('npm', ['ci', '--silent'], { cwd: folder, stdio: ['ignore', 'ignore', 'inherit'] });
}
