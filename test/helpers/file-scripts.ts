// Runs the same file operations on the disk of node() and of command().
//
// A script is a list of calls, such as `write a 0 xy; sync a; rename a b; show .`. Sizes and offsets count sectors, and each
// letter fills one. `show` prints a tree like `(a=xy d=(b=0z))`, where 0 is a sector of zeros and ? a damaged one. A call
// that fails prints its error, and the script goes on.
import { cpSync, mkdirSync, realpathSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { command } from '../../src/services/definition/nodes/command.ts';
import type { BootedMachine } from '../../src/services/hosts/node/process/machine.ts';
import { prepareSupervised } from '../../src/services/simulated/commands/supervised-role.ts';
import type { FileSystemName } from '../../src/simulation/disk-files.ts';
import { on, runHosts, type RunOptions, type ServiceRun } from './service-run.ts';
import { serviceTest } from './service-test.ts';
import { temporaryFolder } from './temporary-folder.ts';

export const DISK_HOSTS = ['node', 'command', 'overlay'] as const;
export type DiskHost = (typeof DISK_HOSTS)[number];
export const BOOT_MS = 60_000;

interface ScriptOptions extends Pick<RunOptions, 'at' | 'faults' | 'seed'> {
  readonly fileSystem?: FileSystemName;
  /** The time within each minute at which the power fails. Without it, only `faults` restart the host. */
  readonly powerMs?: number;
  /** For the program and its scripts. Default: a new one for the current test. */
  readonly folder?: string;
}

/** Runs one script in the boot of each minute, on the host `db`. `overlay` is a command that writes to the test's folder. */
export async function runScripts(
  host: DiskHost,
  scripts: readonly string[],
  { fileSystem = 'posix', powerMs, folder = temporaryFolder(), ...options }: ScriptOptions,
): Promise<ServiceRun & { readonly lines: readonly string[] }> {
  const cwd = realpathSync(folder);
  cpSync('test/fixtures/disk', cwd, { recursive: true });
  mkdirSync(join(cwd, 'scripts'), { recursive: true });
  const at: Record<number, ReturnType<typeof on>> = { ...options.at };
  for (const [i, script] of scripts.entries()) {
    const calls = script.split(';').map((call) => call.trim().split(' '));
    writeFileSync(join(cwd, `scripts/${i}.json`), JSON.stringify(calls.filter(([name]) => name !== '')));
    if (powerMs === undefined || i === 0) continue;
    // With a label of its own, the power loss makes the same decisions on all hosts.
    at[(i - 1) * BOOT_MS + powerMs] = (simulation) => {
      on('db', 'crash')(simulation);
      simulation.nodeNamed('db').disk.losePower(i);
    };
    at[i * BOOT_MS] = on('db', 'restart');
  }
  const nodes = { db: command(['/usr/bin/python3', '-S', 'files.py', host === 'command' ? 'CAPCHECK_DATA' : '']) };
  const test = serviceTest({ nodes, workload: 'unique-ids', client: () => ({}) }, join(cwd, 'test.ts'));
  const role = host === 'node' ? undefined : prepareSupervised(test).get('db');
  const boot = (machine: BootedMachine): void => {
    machine.disk.fileSystem = fileSystem;
    if (role === undefined) machine.spawn({ entry: join(cwd, 'files.cjs'), cwd });
    else role.boot(machine);
  };
  const run = await runHosts({ db: { boot } }, { ...options, at, untilMs: scripts.length * BOOT_MS - 1 });
  return { ...run, lines: run.output['db']! };
}
