import { existsSync } from 'node:fs';
import { shellWord } from '../../support/shell-words.ts';
import { implementationOf } from '../definition/nodes/node-definition.ts';
import { missingRequirements } from '../definition/nodes/requirements.ts';
import { hasProgram } from '../support/machine.ts';
import type { Service } from './service.ts';

export interface Platform {
  readonly name: NodeJS.Platform;
  /** Why commands can't be simulated here. Finding out is slow, so this is called only for a test that has commands. */
  whyNoHosts(): string | undefined;
}

/** Returns the lines that tell the user what to install, and how to run the test on this machine. */
export function adviseOn(service: Service, file: string, platform: Platform): readonly string[] {
  const missing = findMissing(service, file).map((line) => `  ${line}`);
  const run = howToRun(service, file, platform);
  return missing.length === 0 ? run : ['First install or build:', ...missing, '', ...run];
}

function findMissing({ start, stores, migrate }: Service, file: string): readonly string[] {
  const requirements = stores.flatMap(({ define }) => implementationOf(define()).live?.requires ?? []);
  const missing = new Set(missingRequirements(requirements, file));
  if (start.factory === 'node' && !existsSync(start.argv[0]!)) missing.add(start.argv[0]!);
  for (const [program] of start.factory === 'command' ? [start.argv, ...migrate] : migrate)
    if (!hasProgram(program!)) missing.add(`${program} (or activate the environment that has it)`);
  return [...missing];
}

function howToRun({ start, stores, migrate }: Service, file: string, platform: Platform): readonly string[] {
  const commandStores = stores.filter(({ name }) => name !== 'postgres' && name !== 'redis');
  const hasCommands = start.factory === 'command' || migrate.length > 0 || commandStores.length > 0;
  if (platform.name === 'win32' && (hasCommands || stores.length > 0))
    return ["This test's programs and stores do not run on Windows; use WSL 2."];
  const linuxOnly = commandStores.find(({ name }) => name !== 'mariadb');
  if (platform.name !== 'linux' && linuxOnly !== undefined)
    return [`This test cannot run here, because ${linuxOnly.name} needs Linux; use Docker, for example.`];

  let obstacle: string | undefined;
  if (platform.name !== 'linux' && stores.length > 0) obstacle = 'real stores are simulated only on Linux';
  else if (hasCommands) obstacle = platform.whyNoHosts();
  return obstacle === undefined
    ? ['Run the test:', `  npx capcheck run ${shellWord(file)} --seeds 1..5`]
    : [`Run the test with real processes, because ${obstacle}:`, `  npx capcheck live ${shellWord(file)}`];
}
