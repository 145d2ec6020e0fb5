import { resolve } from 'node:path';
import { type Finished, runBuiltCli } from './run-built-cli.ts';
import { temporaryFolder } from './temporary-folder.ts';

export const STARTING: string = resolve('test/fixtures/services/starting/test.ts');

/** Runs a variant of the fixture `starting` with a command such as `live --proxies`. */
export function runStarting(command: string, variant: string): Promise<Finished> {
  return runBuiltCli([...command.split(' '), STARTING, `--variant=${variant}`, '--seed=1', '--workers=1'], {
    cwd: temporaryFolder(),
  });
}
