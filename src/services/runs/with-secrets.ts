import { dirname, resolve } from 'node:path';
import { knownSecrets, withKnownSecrets } from '../../definition/secrets/known-secrets.ts';
import type { KeyedSecrets } from '../../definition/secrets/redactor.ts';
import type { System } from '../../definition/systems/system.ts';
import { attempt } from '../../support/attempt.ts';
import { OWN_PORTS, type ProcessCommand } from '../definition/nodes/live-role.ts';
import { HOME } from '../definition/nodes/node-implementation.ts';
import { contextOfRole } from '../definition/nodes/role-life.ts';
import type { Test } from '../definition/tests/test.ts';

/** Gives a test's system the secrets of its nodes. */
export function withSecrets(system: System, test: Test): System {
  const secrets = secretsOf(test);
  return secrets === undefined ? { ...system, secrets: false } : withKnownSecrets(system, secrets);
}

/** The secrets that are known before any run; undefined if the test turns redaction off. */
export function secretsOf(test: Test): KeyedSecrets | undefined {
  const { secrets: given = {}, nodes, file } = test;
  if (given === false) return undefined;
  const programs = Object.values(nodes).flatMap(({ program }) => program ?? []);
  const commands = Object.keys(nodes).flatMap((role) => sampleCommandsOf(test, role));
  return knownSecrets(given, {
    folders: [dirname(file), ...commands.map(({ cwd }) => resolve(dirname(file), cwd))],
    environments: [...commands, ...programs].map(({ env }) => env),
    settings: [
      Object.values(nodes).map(({ configuration }) => configuration),
      programs.map(({ args }) => args.join(' ')),
      commands.map(({ argv }) => argv.join(' ')),
    ],
  });
}

/**
 * The commands of a service's first host, before it has an address or a disk. They show what the functions of a
 * `command()` compute, unless those need the disk.
 */
function sampleCommandsOf(test: Test, role: string): readonly ProcessCommand[] {
  const { isStore, live } = test.nodes[role]!;
  if (isStore === true || live === undefined) return [];
  const context = contextOfRole(test, role, (name) => ({ name, address: name, bind: name, data: HOME, ...OWN_PORTS }));
  const start = { ...context, host: context.hosts[0]!, isFirstStart: true, version: 1, mode: undefined };
  return attempt(() => live.processes(start)) ?? [];
}
