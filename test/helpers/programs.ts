// Helpers of the `programs` tier.
import { execFileSync, spawnSync } from 'node:child_process';
import { basename, join, resolve } from 'node:path';
import type { TestContext } from 'vitest';
import { whyNoHosts, whyNoSupervisor } from '../../src/services/hosts/linux/availability.ts';
import { hasProgram } from '../../src/services/support/machine.ts';
import { temporaryFolder } from './temporary-folder.ts';

type Skippable = Pick<TestContext, 'skip'>;

/** Skips the test unless these commands are installed. */
export function requireTools(context: Skippable, ...tools: readonly string[]): void {
  // Launchers such as rustup's exist even if the tool itself does not.
  const missing = tools.filter((tool) => spawnSync(tool, [tool === 'go' ? 'version' : '--version']).status !== 0);
  context.skip(missing.length > 0, `needs ${missing.join(', ')}`);
}

/** Skips the test unless the machine supports the supervisor. A compile error is a failure, not a reason to skip. */
export function requireSupervisor(context: Skippable): void {
  const reason = whyNoSupervisor();
  if (reason === undefined) return;
  if (!/needs Linux|is not installed|cannot (use|turn off|trap) /.test(reason)) throw new Error(reason);
  context.skip(reason);
}

/** Skips the test unless the machine can simulate commands, and has these programs. */
export function requireHosts(context: Skippable, ...programs: readonly string[]): void {
  requireSupervisor(context);
  const reason = whyNoHosts();
  if (reason !== undefined && !/user namespaces|in Docker|needs Linux/.test(reason)) throw new Error(reason);
  context.skip(reason !== undefined, reason);
  const missing = programs.filter((program) => !hasProgram(program));
  context.skip(missing.length > 0, `needs ${missing.join(', ')}`);
}

/** The value of `--bin` for a node in `examples/maelstrom`. A Rust node is built in a folder that lasts for the test. */
export function exampleNode(name: string): string {
  const source = resolve('examples/maelstrom', name);
  if (!name.endsWith('.rs')) return source;
  const executable = join(temporaryFolder(), basename(name, '.rs'));
  execFileSync('rustc', ['--edition', '2024', '-o', executable, source]);
  return executable;
}
