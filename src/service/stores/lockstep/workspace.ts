import { chownSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { hasProgram, NOBODY, rights } from '../../../live/machine.ts';
import { makeTemporaryFolder } from '../../../temporary-folder.ts';
import { compileLibrary } from '../../../live/preload.ts';
import { ServiceError } from '../../service-error.ts';
import { LIBRARY_SOURCE } from './library.ts';

/** A program, and the Debian package that has it. */
export type Program = readonly [path: string, debianPackage: string];

/** The reason why a real server cannot run in lockstep on this machine; undefined if it can. */
export function obstacleTo(server: Program): string | undefined {
  if (process.platform !== 'linux') return 'real servers run in the simulation only on Linux';
  const required: readonly Program[] = [server, ['cc', 'gcc libc6-dev'], ['setpriv', 'util-linux']];
  const missing = required.find(([path]) => !hasProgram(path));
  return missing && `${missing[0]} is not installed: apt-get install ${missing[1]}`;
}

/** A temporary folder for a server's files, with the compiled library. It is removed however this thread ends. */
export class Workspace {
  readonly folder: string;
  readonly library: string;

  /** @throws ServiceError if the server cannot run in lockstep */
  constructor(server: Program) {
    const obstacle = obstacleTo(server);
    if (obstacle !== undefined) throw new ServiceError(`${obstacle}. Alternatively, use engine: 'embedded'.`);
    this.folder = makeTemporaryFolder('capcheck-live-');
    if (rights() === 'root') chownSync(this.folder, NOBODY, NOBODY);
    this.library = this.path('lockstep.so');
    compileLibrary(LIBRARY_SOURCE, this.library);
  }

  path(...names: readonly string[]): string {
    return join(this.folder, ...names);
  }

  remove(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}
