import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { writeProject } from './project.ts';
import { type Finished, runBuiltCli } from './run-built-cli.ts';
import { temporaryFolder } from './temporary-folder.ts';

/** A copy of the fixture `migrated`, whose only step is `a`. `run` gives the exit code 0 if the service finds `expected`. */
export function migratedProject(command: 'run' | 'live' = 'run'): {
  folder: string;
  run: (expected: string, ...flags: string[]) => Promise<Finished>;
} {
  const folder = writeProject({ 'steps/1': 'a', 'schema.sql': 'create table other (v text);' });
  cpSync(new URL('../fixtures/services/migrated', import.meta.url), folder, { recursive: true });
  const cwd = temporaryFolder();
  const run = (CAPCHECK_EXPECTED: string, ...flags: string[]): Promise<Finished> =>
    runBuiltCli([command, join(folder, 'test.ts'), '--seed=1', '--workers=1', ...flags], {
      cwd,
      env: { CAPCHECK_EXPECTED, CAPCHECK_POSTGRES: 'server', CAPCHECK_REDIS: 'server' },
    });
  return { folder, run };
}
