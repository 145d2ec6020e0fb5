// Describes the commands of a role for its cases, so that a replay that differs can say why.
import { realpathSync, statSync } from 'node:fs';
import { basename, dirname, join, normalize, relative, resolve } from 'node:path';
import { cacheFolder } from '../../../support/build-cache.ts';
import { labelOfFile, LOADED_FILE } from '../../../support/content-label.ts';
import { cached, cacheEntryAt, hashOf } from '../../../support/disk-cache.ts';
import { findProgram } from '../../../support/find-program.ts';
import { isReadableFile } from '../../../support/probe-file.ts';
import { MICROS_PER_SECOND } from '../../../support/units.ts';
import { labelOfSecret } from '../../../support/variables.ts';
import { DISK_MEBIBYTES } from '../../definition/nodes/live-role.ts';
import type { PathListener } from '../../definition/nodes/node-implementation.ts';
import { allHosts, type Test } from '../../definition/tests/test.ts';
import { SupervisorError } from '../../hosts/linux/channel.ts';
import type { Launch } from '../../hosts/linux/session.ts';
import { cachedByFiles } from '../../runs/traced-cache.ts';
import { interpreterOf } from '../../support/machine.ts';
import { inheritedEnvironment } from '../../support/node-environment.ts';
import { openHost } from './open-host.ts';

/** Programs known to support `--version`. Other programs might ignore the flag and start running. */
const HAS_VERSION =
  /^(etcd|postgres|mariadbd|mysqld|mongod|consul|(redis|valkey|nats)-server|java|node|(python|ruby|php)[\d.]*)$/;

/** Installed packages have thousands of files, and bytecode follows from its source. */
const NOT_SOURCE = /\/(?:site-packages|node_modules|__pycache__|lib\/python[\d.]+)\//;

/** Describes each launched program and script interpreter, as in `etcd 3.4.23 (sha256 5f0c2a9e)`. */
export function describePrograms(test: Test, launches: readonly Launch[]): string {
  const programs = new Map(
    launches.flatMap((launch) => programsOf(launch).map((one) => [one.path, { ...one, launch }])),
  );
  return [...programs.values()]
    .map(({ name, path, launch }) =>
      HAS_VERSION.test(name) ? `${name} ${versionOf(test, path, launch)}` : `${name} (${labelOfFile(path)})`,
    )
    .join(', ');
}

/** Describes the other launch details. Arguments and test variables may be secret, so they appear only as hashes. */
export function describeLaunches(test: Test, role: string, launches: readonly Launch[]): Record<string, string> {
  const inherited = inheritedEnvironment();
  const listed = (texts: readonly string[]): string => [...new Set(texts)].join(', ');
  const variables = launches.flatMap(({ env }) => Object.entries(env)).filter(([, value]) => value !== undefined);
  const files = launches.flatMap(({ argv, cwd }) => argv.slice(1).map((argument) => resolve(cwd, argument)));
  return Object.fromEntries([
    [`the folder of the programs of ${role}`, listed(launches.flatMap(programsOf).map(({ path }) => dirname(path)))],
    [`the command line of ${role}`, labelOfSecret(JSON.stringify(launches.map(({ argv }) => argv.slice(1))))],
    [`the working directory of ${role}`, listed(launches.map(({ cwd }) => cwd))],
    ...variables.map(([name, value]) => [
      `${name} of ${role}`,
      value === inherited[name] ? value : labelOfSecret(String(value)),
    ]),
    ...files.filter(isReadableFile).map((path) => [`file ${relative(dirname(test.file), path)}`, labelOfFile(path)]),
  ]);
}

function programsOf({ argv, cwd, env, links = {} }: Launch): readonly { name: string; path: string }[] {
  const pathOf = (program: string): string => links[program] ?? resolve(cwd, program);
  const interpreter = isReadableFile(pathOf(argv[0]!)) ? interpreterOf(pathOf(argv[0]!)) : undefined;
  const found = interpreter?.includes('/') === false ? findProgram(interpreter, env['PATH']) : interpreter;
  return [argv[0]!, ...Object.keys(links), ...(found === undefined ? [] : [found])]
    .map((program) => ({ name: basename(program), path: pathOf(program) }))
    .filter(({ path }) => isReadableFile(path));
}

/** Cached, since servers are large and slow to start. */
function versionOf(test: Test, path: string, launch: Launch): string {
  const describe = (onPath?: PathListener): string =>
    `${askVersion(test, path, launch, onPath) ?? ''} (${labelOfFile(path)})`.trim();
  if (interpreterOf(path) !== undefined) {
    // A version manager's script picks the version based on environment variables and other files.
    const variables = Object.entries(launch.env).filter(([name]) => /PATH|HOME|ROOT|VERSION/.test(name));
    return cachedByFiles(['version', path], [labelOfFile(path), launch.cwd, JSON.stringify(variables)], describe);
  }
  const { ino, size, ctimeMs } = statSync(path);
  const entry = cacheEntryAt(join(cacheFolder(), 'versions', hashOf([realpathSync(path)])), [
    [ino, size, ctimeMs].join(),
  ]);
  return cached(entry, describe);
}

/** Runs `--version` in a simulated host, so that an unrelated program with a known name can do no harm. */
function askVersion(
  test: Test,
  path: string,
  { cwd, env, links = {} }: Launch,
  onPath?: PathListener,
): string | undefined {
  // A program may behave differently depending on the link name that it is called by.
  const program = Object.keys(links).find((link) => links[link] === path) ?? path;
  const launch = {
    argv: [program, '--version'],
    cwd: statSync(cwd, { throwIfNoEntry: false }) ? cwd : '/',
    env: { ...env, LD_PRELOAD: undefined },
    links,
  };
  const options = { diskMebibytes: DISK_MEBIBYTES, hasStateFolders: false, launches: [launch], onPath };
  const { session } = openHost(test, allHosts(test)[0]!, options);
  let output = '';
  try {
    session.spawn(0, launch);
    for (let micros = 0; micros < MICROS_PER_SECOND;)
      micros = session.step(micros, micros, { onOutput: (_, text) => (output += text), onReport: () => undefined });
  } catch (error) {
    if (!(error instanceof SupervisorError)) throw error;
  } finally {
    session.close();
  }
  return /(?<=^|[ =]v?|^v)\d+(\.\d+)+/.exec(output)?.[0];
}

/**
 * The project's files that the programs of a role use in a run, such as the modules that a script imports. A case
 * records them, so that a replay that differs can name the file that has changed.
 */
export class LoadedFiles {
  readonly #base: string;
  readonly #folders: readonly string[];
  readonly #paths = new Set<string>();
  /** Undefined for a path that is not a file of the real machine. */
  readonly #labels = new Map<string, string | undefined>();

  constructor(testFile: string, launches: readonly Launch[]) {
    this.#base = realpathSync(dirname(testFile));
    const searched = launches.flatMap(({ cwd, env }) => [cwd, ...(env['PYTHONPATH']?.split(':') ?? [])]);
    this.#folders = [...new Set([this.#base, ...searched])].filter((folder) => folder.startsWith('/'));
  }

  add(path: string): void {
    this.#paths.add(path);
  }

  clear(): void {
    this.#paths.clear();
  }

  /** @param described entries that the case has anyway, such as the script on the command line */
  describe(described: Readonly<Record<string, string>>): Record<string, string> {
    const entries = [...new Set([...this.#paths].map(normalize))].sort().flatMap((path) => {
      if (NOT_SOURCE.test(path) || !this.#folders.some((folder) => path.startsWith(`${folder}/`))) return [];
      if (!this.#labels.has(path)) this.#labels.set(path, isReadableFile(path) ? labelOfFile(path) : undefined);
      const [name, label] = [relative(this.#base, path), this.#labels.get(path)];
      return label === undefined || `file ${name}` in described ? [] : [[LOADED_FILE + name, label] as const];
    });
    return Object.fromEntries(entries);
  }
}
