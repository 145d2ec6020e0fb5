// The secrets that are known before any run: those that the user lists, and those of the shell and of `.env` files.
import { randomUUID } from 'node:crypto';
import { existsSync, linkSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { optionalCacheFolder } from '../../support/build-cache.ts';
import { readEnvFiles } from '../../support/env-files.ts';
import type { System } from '../systems/system.ts';
import { type KeyedSecrets, Redactor } from './redactor.ts';
import { isDistinctive, looksRandom } from './secret-names.ts';
import type { Secrets } from './secrets.ts';

/** The places that may hold secrets, besides the shell and the working directory. */
export interface SecretSources {
  /** Folders that may have `.env` files. */
  readonly folders?: readonly string[];
  readonly environments?: readonly object[];
  /** Any plain data. */
  readonly settings?: unknown;
}

export function knownSecrets(given: Secrets = {}, sources: SecretSources = {}): KeyedSecrets {
  const { folders = [], environments = [], settings } = sources;
  const ofFiles = [...new Set([...folders, '.'])].flatMap(readEnvFiles).map(({ env }) => env);
  const found = findSecrets(given, [process.env, ...environments, ...ofFiles], settings);
  return { ...given, values: [...(given.values ?? []), ...found], key: readPlaceholderKey() };
}

/** A variable may have any name, so its value is also a secret if it looks random. */
export function findSecrets(given: Secrets, environments: readonly object[], other?: unknown): readonly string[] {
  const { found } = new Redactor(given).learn([environments, other]);
  const random = environments.flatMap((variables) => Object.values(variables).map(String).filter(looksRandom));
  return [...[...found.keys()].filter(isDistinctive), ...random];
}

/** Attaches secrets to a system, and redacts them from its errors and progress messages. `checkRun` redacts its runs. */
export function withKnownSecrets(system: System, secrets: KeyedSecrets): System {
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
