import { chownSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ServiceError } from '../../definition/tests/service-error.ts';
import { compileClockLibrary } from '../../support/compile-c.ts';
import { canBecomeNobody, hasProgram, NOBODY } from '../../support/machine.ts';
import { makeTemporaryFolder } from '../../support/temporary-folder.ts';
import { openNamespaces } from '../../support/user-files.ts';

export type ServerProgram = { readonly program: string; readonly install: string };

/** The reason why a real server cannot run in lockstep on this machine; undefined if it can. */
export function obstacleTo(server: ServerProgram): string | undefined {
  if (process.platform !== 'linux') return 'real servers run in the simulation only on Linux';
  const compiler = { program: 'cc', install: 'apt-get install gcc libc6-dev' };
  const setpriv = { program: 'setpriv', install: 'apt-get install util-linux' };
  const missing = [server, compiler, setpriv].find(({ program }) => !hasProgram(program));
  return missing && `${missing.program} is not installed: ${missing.install}`;
}

/** A temporary folder for a server's files, with the compiled library. It is removed however this thread ends. */
export class Workspace {
  readonly folder: string;
  readonly library: string;
  /** The command prefix that keeps a server from the user's files and the network, which a query could name. */
  readonly prefix: readonly string[];

  /**
   * @param extensions extra C files to compile into the library
   * @throws ServiceError if the server cannot run in lockstep
   */
  constructor(server: ServerProgram, extensions: readonly string[] = []) {
    const obstacle = obstacleTo(server);
    if (obstacle !== undefined) throw new ServiceError(`${obstacle}. Alternatively, use engine: 'embedded'.`);
    this.folder = makeTemporaryFolder('capcheck-live-');
    if (canBecomeNobody()) chownSync(this.folder, NOBODY, NOBODY);
    this.library = this.path('lockstep.so');
    compileClockLibrary('src/services/hosts/lockstep/library.c', this.library, extensions);
    this.prefix = openNamespaces(dirname(this.folder), this.folder) ?? [];
  }

  path(...names: readonly string[]): string {
    return join(this.folder, ...names);
  }

  remove(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}
