import { cpSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { runBuiltCli } from './run-built-cli.ts';
import { temporaryFolder } from './temporary-folder.ts';

interface Project {
  readonly cwd: string;
  readonly cli: (
    line: string,
    onError?: (err: string, interrupt: () => void) => void,
  ) => ReturnType<typeof runBuiltCli>;
  readonly read: (path: string) => string;
  readonly write: (path: string, text: string) => void;
}

/** The two races of examples/courses. */
export const CAUSES: readonly string[] = ['move + rename in courses', 'enroll + enroll in enrollments'];

/** A temporary copy of that example. */
export function copyCourses(engine = 'server'): Project {
  return copyProject('examples/courses', engine);
}

/** A temporary copy of a folder whose test is `atomic.ts`. */
export function copyProject(folder: string, engine = 'server'): Project {
  const cwd = temporaryFolder();
  cpSync(folder, cwd, { recursive: true });
  symlinkSync(resolve('node_modules'), join(cwd, 'node_modules'));
  return {
    cwd,
    cli: (line, onError) =>
      runBuiltCli([...line.split(' '), '--module', 'atomic.ts'], {
        cwd,
        env: { CAPCHECK_POSTGRES: engine },
        ...(onError && { onError }),
      }),
    read: (path: string) => readFileSync(join(cwd, path), 'utf8'),
    write: (path: string, text: string) => writeFileSync(join(cwd, path), text),
  };
}
