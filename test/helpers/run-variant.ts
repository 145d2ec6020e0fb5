import { fileURLToPath } from 'node:url';
import type { TestContext } from 'vitest';
import { whyNoHosts } from '../../src/services/hosts/linux/availability.ts';
import { programPath } from '../../src/services/stores/postgres/programs.ts';
import { hasProgram } from '../../src/services/support/machine.ts';
import { runBuiltCli } from './run-built-cli.ts';
import { temporaryFolder } from './temporary-folder.ts';

export interface VariantOptions {
  readonly command?: 'run' | 'live';
  readonly seed?: number;
  readonly flags?: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
  /** The test is skipped without these programs. */
  readonly needs?: readonly string[];
}

/** The program of each store, by the first word of a variant. */
export function serverOf(variant: string): string {
  return variant.startsWith('postgres')
    ? programPath('postgres')
    : variant.startsWith('redis')
      ? 'redis-server'
      : 'mariadbd';
}

/** Skips a test unless the command can run these programs on this machine. */
export function requirePrograms({ skip }: TestContext, needs: readonly string[], command: 'run' | 'live'): void {
  skip(!needs.every((name) => hasProgram(name)), `requires ${needs.join(', ')}`);
  if (needs.length > 0 && command === 'run') skip(whyNoHosts() !== undefined, whyNoHosts());
}

/** Runs one seed of a test file, whose path is relative to the repository. Returns its output, and then `exit CODE`. */
export async function runVariant(
  context: TestContext,
  file: string,
  variant: string,
  { command = 'run', seed = 1, flags = [], env = {}, needs = [] }: VariantOptions = {},
): Promise<string> {
  requirePrograms(context, needs, command);
  const { signal, onTestFinished } = context;
  const path = fileURLToPath(new URL(`../../${file}`, import.meta.url));
  const args = [command, path, '--variant', variant, '--seed', String(seed), '--no-shrink', ...flags];
  const { code, out, err } = await runBuiltCli(args, { cwd: temporaryFolder(onTestFinished), env, signal });
  return `${err}${out}exit ${code}`;
}
