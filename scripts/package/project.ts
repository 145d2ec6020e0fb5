import { spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const TIMEOUT_MILLIS = 300_000;

/** A folder with a package.json, in which commands run as they would in a user's shell. */
export class Project {
  readonly folder: string;
  readonly env: NodeJS.ProcessEnv;

  constructor(folder: string, dependencies: Readonly<Record<string, string>>) {
    this.folder = folder;
    this.env = { ...process.env, NO_COLOR: '1' };
    // Both package managers warn about install scripts. These belong to vitest and bullmq, and are not needed.
    const scripts = ['esbuild', 'msgpackr-extract'];
    const manifest = {
      private: true,
      type: 'module',
      devDependencies: dependencies,
      allowScripts: Object.fromEntries(scripts.map((name) => [name, false])),
      pnpm: { ignoredBuiltDependencies: scripts },
    };
    mkdirSync(folder);
    this.write({ 'package.json': JSON.stringify(manifest) });
  }

  write(files: Readonly<Record<string, string>>): void {
    for (const [name, content] of Object.entries(files)) writeFileSync(join(this.folder, name), content);
  }

  /** Path of a program that a package has installed. */
  bin(name: string): string {
    return join(this.folder, 'node_modules/.bin', name);
  }

  /**
   * Runs a command and returns all its output.
   *
   * @throws Error for any exit code other than `exitCode`
   */
  run(command: string, args: readonly string[], exitCode = 0): string {
    const options = { cwd: this.folder, env: this.env, encoding: 'utf8', timeout: TIMEOUT_MILLIS } as const;
    const { status, error, stdout, stderr } = spawnSync(command, args, options);
    if (status === exitCode) return stdout + stderr;
    throw new Error(`${command} ${args.join(' ')}: exit code ${status}, expected ${exitCode}\n${stdout}${stderr}`, {
      cause: error,
    });
  }
}
