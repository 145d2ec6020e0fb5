import { type LiveHost, OWN_PORTS, type ProcessCommand, type StartContext } from '../../definition/nodes/live-role.ts';
import type { Test } from '../../definition/tests/test.ts';
import { fingerprintOf } from '../../runs/traced-cache.ts';
import { type Image, readImage } from '../../support/folder-image.ts';
import { findProgram } from '../../support/machine.ts';
import { trustFor } from '../aliases.ts';

/** Variables that differ between shells or runs, but don't configure the application. */
const INCIDENTAL =
  /^(?:_|OLDPWD|PWD|SHLVL|WINDOWID|COLUMNS|LINES|npm_lifecycle_\w+|(?:CAPCHECK|TERM|TMUX|SSH|VSCODE|VITEST|XDG_SESSION)(?:_\w+)?)$/;

/** A role's migration or server commands, with stable names instead of the addresses and ports chosen per run. */
export function stableCommandsOf(test: Test, role: string, context: StartContext): readonly ProcessCommand[] {
  const live = test.nodes[role]!.live!;
  const stable = (host: LiveHost): LiveHost => ({ ...host, ...OWN_PORTS, address: host.name, bind: host.name });
  const named = {
    ...context,
    host: stable(context.host),
    hosts: context.hosts.map(stable),
    hostsOf: (other: string) => context.hostsOf(other).map(stable),
  };
  return live.migrations?.(named) ?? live.processes(named);
}

/**
 * Builds the cache key for a migrating role or a store. It covers everything that affects the migrated data, except for
 * the files that the migrations read, which are traced separately.
 */
export function keyOf(test: Test, role: string, context: StartContext): string {
  const commands = stableCommandsOf(test, role, context);
  const { keptData } = test.nodes[role]!.live!;
  if (keptData !== undefined) {
    const program = String(commands[0]!.argv[0]);
    return JSON.stringify([
      role,
      commands,
      fingerprintOf(findProgram(program) ?? program, false),
      keptData.fingerprint(context.directory),
    ]);
  }
  const inherited = Object.keys(process.env)
    .filter((name) => !INCIDENTAL.test(name) && !(name in trustFor(test)))
    .sort();
  return JSON.stringify([
    role,
    commands,
    inherited.map((name) => [name, process.env[name]]),
    describeFiles(context.host.data),
  ]);
}

/** The names and contents of all files in a folder, as text that can be searched. */
export function describeFiles(folder: string): string {
  const describe = (image: Image): unknown => {
    if ('entries' in image) return [...image.entries].map(([name, entry]) => [name, describe(entry)]);
    return 'bytes' in image ? [image.mode, image.bytes.toString('latin1')] : image;
  };
  return JSON.stringify(describe(readImage(folder)));
}
