import { randomUUID } from 'node:crypto';
import { existsSync, linkSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { type KeyedSecrets, Redactor } from '../../definition/secrets/redactor.ts';
import { isDistinctive, looksRandom } from '../../definition/secrets/secret-names.ts';
import type { Secrets } from '../../definition/secrets/secrets.ts';
import type { System } from '../../definition/systems/system.ts';
import { attempt } from '../../support/attempt.ts';
import { optionalCacheFolder } from '../../support/build-cache.ts';
import { OWN_PORTS, type ProcessCommand } from '../definition/nodes/live-role.ts';
import { HOME } from '../definition/nodes/node-implementation.ts';
import { contextOfRole } from '../definition/nodes/role-life.ts';
import type { Test } from '../definition/tests/test.ts';
import { readEnvFiles } from '../support/env-files.ts';

/**
 * Attaches the secrets known up front to a test's system, and redacts them from its errors and progress messages.
 * `checkRun` redacts the runs themselves.
 */
export function withSecrets(system: System, test: Test): System {
  const secrets = secretsOf(test);
  if (secrets === undefined) return system;
  const rethrow = (error: unknown): never => {
    throw new Redactor(secrets).redactError(error);
  };
  const guard = <T>(action: () => T): T => {
    try {
      const result = action();
      return result instanceof Promise ? (result.catch(rethrow) as T) : result;
    } catch (error) {
      return rethrow(error);
    }
  };
  const { runner } = system;
  return {
    ...system,
    secrets,
    ...(system.measure && { measure: (...args) => guard(() => system.measure!(...args)) }),
    ...(system.fitOperations && { fitOperations: () => guard(() => system.fitOperations!()) }),
    runner: {
      ...runner,
      ...(runner.tryOut && { tryOut: (...args) => guard(() => runner.tryOut!(...args)) }),
      run(plan, context) {
        const onProgress = (message: string, nanos?: number): void =>
          context.onProgress?.(new Redactor(secrets).redact(message), nanos);
        return guard(() => runner.run(plan, { ...context, onProgress }));
      },
    },
  };
}

/** The secrets that are known before any run; undefined if the test turns redaction off. */
export function secretsOf(test: Test): KeyedSecrets | undefined {
  const { secrets: given = {}, nodes, file } = test;
  if (given === false) return undefined;
  const settings = Object.values(nodes).map(({ configuration, program }) => [configuration, program?.args.join(' ')]);
  const commands = Object.keys(nodes).flatMap((role) => sampleCommandsOf(test, role));
  const folders = new Set([dirname(file), ...commands.map(({ cwd }) => resolve(dirname(file), cwd)), process.cwd()]);
  const variables = [...commands, ...[...folders].flatMap(readEnvFiles)].map(({ env }) => env);
  const found = findSecrets(given, [process.env, ...variables], [settings, commands.map(({ argv }) => argv.join(' '))]);
  return { ...given, values: [...(given.values ?? []), ...found], key: readPlaceholderKey() };
}

/** Until a file has loaded, only the secrets in capcheck's own environment are known. */
export function redactLoadingError(error: unknown): never {
  throw new Redactor({ values: findSecrets({}, [process.env]), key: readPlaceholderKey() }).redactError(error);
}

/** A variable may have any name, so its value is also a secret if it looks random. */
function findSecrets(given: Secrets, environments: readonly object[], other?: unknown): readonly string[] {
  const { found } = new Redactor(given).learn([environments, other]);
  const random = environments.flatMap((variables) => Object.values(variables).map(String).filter(looksRandom));
  return [...[...found.keys()].filter(isDistinctive), ...random];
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

/** The user's key, which is kept in the private cache and never in results. Undefined if the cache cannot be used. */
function readPlaceholderKey(): string | undefined {
  const path = optionalCacheFolder('placeholder-key');
  if (path === undefined) return undefined;
  if (!existsSync(path)) {
    const draft = `${path}.${randomUUID()}`;
    try {
      writeFileSync(draft, randomUUID(), { mode: 0o600 });
      // Unlike a rename, this never replaces a key that another thread has just begun to use.
      linkSync(draft, path);
    } catch {
      // Either another thread was faster, or the disk is full.
    }
    rmSync(draft, { force: true });
  }
  return existsSync(path) ? readFileSync(path, 'utf8') : undefined;
}
