import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, delimiter, join } from 'node:path';
import { type Entry, type Installer, ROOT } from './entries.ts';

/** The folder of an installed test, and the environment that finds its programs. */
export interface Installation {
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
}

/** The commands of each installer. The packages are appended to the last one. */
const COMMANDS: Readonly<Record<Installer, readonly string[]>> = {
  npm: ['npm install --ignore-scripts --legacy-peer-deps --no-audit --no-fund'],
  pip: ['python3 -m venv python', 'python/bin/pip install --quiet'],
  go: ['go mod init subject', 'go get'],
  goInstall: ['go install'],
  conda: ['micromamba create --quiet --yes --channel conda-forge --prefix ./conda'],
};

/**
 * Installs one version of an entry in a temporary folder. Packages are kept for the next call, and tests are copied again.
 *
 * @param capcheck the absolute path of a built checkout, whose tests are used since they match its API
 */
export function install(entry: Entry, version: string, capcheck: string): Installation {
  const root = join(tmpdir(), 'capcheck-real-software', basename(capcheck), `${entry.folder}-${entry.name}-${version}`);
  const cwd = join(root, entry.folder);
  const programs = ['bin', 'python/bin', 'conda/bin'].map((folder) => join(root, folder));
  const env = { ...process.env, PATH: [...programs, process.env['PATH']].join(delimiter), GOBIN: join(root, 'bin') };
  const run = ([program, ...args]: readonly string[], folder = root): void =>
    void execFileSync(program!, args, { cwd: folder, env, stdio: 'pipe', encoding: 'utf8' });

  const stamp = join(root, 'installed.json');
  if (!existsSync(stamp) || readFileSync(stamp, 'utf8') !== JSON.stringify(entry.install)) {
    rmSync(root, { recursive: true, force: true });
    mkdirSync(join(root, 'node_modules'), { recursive: true });
    writeFileSync(join(root, 'package.json'), JSON.stringify({ type: 'module' }));
    for (const [installer, packages] of Object.entries(entry.install)) {
      const commands = COMMANDS[installer as Installer].map((command) => command.split(' '));
      commands.at(-1)!.push(...packages.map((name) => name.replaceAll('{version}', version)));
      for (const command of commands) run(command);
    }
    writeFileSync(stamp, JSON.stringify(entry.install));
  }

  for (const folder of [entry.folder, 'common'])
    cpSync(join(capcheck, ROOT, folder), join(root, folder), { recursive: true });
  const link = join(root, 'node_modules', 'capcheck');
  rmSync(link, { force: true });
  symlinkSync(capcheck, link);
  if (entry.build !== undefined) run(['go', 'install', '-mod=mod', entry.build], cwd);
  return { cwd, env };
}
