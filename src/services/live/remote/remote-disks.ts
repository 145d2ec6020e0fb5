import { execFile } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { mkdir, readFile, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { quoted } from '../../../support/shell-words.ts';
import type { ProcessCommand } from '../../definition/nodes/live-role.ts';
import { NOBODY } from '../../support/machine.ts';
import { runProgram } from '../../support/processes.ts';
import { Disks } from '../driver/disks.ts';
import { damageFolder, type DamageRequest, type FileDamage } from '../driver/file-damage.ts';
import type { RemoteMachine } from './remote-machine.ts';

/** This folder exists on Linux and macOS and, unlike /tmp, is on a real disk. */
const PARENT = '/var/tmp';
const MAX_COPY_MEBIBYTES = 1_024;
const PRIVATE =
  /^\.|^id_(rsa|dsa|ecdsa|ed25519)|^(secrets?|credentials)\.(json|ya?ml|toml)$|\.(env|pem|key|p12|pfx|tfstate|tfvars)$/;
const PACKAGES = /^(node_modules|site-packages)$/;

/**
 * A folder on each host's machine. `prepare` fills a local folder with the same path, so the paths that it writes into
 * configuration files stay valid when the folder moves to the machine.
 */
export class RemoteDisks extends Disks {
  readonly #directory: string;
  readonly #machines: ReadonlyMap<string, RemoteMachine>;
  readonly #commandsOf: (host: string) => readonly ProcessCommand[];
  /** The archives of the prepared data folders, by host. */
  readonly #prepared = new Map<string, Buffer>();
  #testFolder: Promise<Buffer> | undefined;

  constructor(
    testDirectory: string,
    machines: ReadonlyMap<string, RemoteMachine>,
    commandsOf: (host: string) => readonly ProcessCommand[],
  ) {
    super('folder', testDirectory, { parent: PARENT });
    this.#directory = testDirectory;
    this.#machines = machines;
    this.#commandsOf = commandsOf;
  }

  override async endPreparation(): Promise<void> {
    const moves = [...this.#machines].map(async ([host, machine]) => {
      this.#prepared.set(host, await pack(this.dataOf(host)));
      // Remove the local copy, so that a hook that opens these files fails instead of using data that no server sees.
      await rm(this.dataOf(host), { recursive: true });
      await this.wipe(host);
      if (this.#needsTestFolder(host)) await machine.control(mountScript('changes', this.#directory));
    });
    await Promise.all(moves);
  }

  override wipe(host: string): Promise<void> {
    const fill = (folder: string, archive: Buffer): Promise<Buffer> =>
      this.#machines.get(host)!.run(
        `mkdir -p data changes
        find ${folder} -mindepth 1 -delete
        tar -xpmf - -C ${folder}
        chown -Rh ${NOBODY}:${NOBODY} ${folder}
        touch prepared`,
        archive,
      );
    return this.change(host, async () => {
      await fill('data', this.#prepared.get(host)!);
      if (!this.#needsTestFolder(host)) return;
      this.#testFolder ??= this.#packTestFolder();
      await fill('changes', await this.#testFolder);
    });
  }

  override damage(host: string, request: DamageRequest): Promise<FileDamage> {
    return this.change(host, async () => {
      const copy = await this.#download(host, 'find data changes -type f -newer prepared');
      const damage = await damageFolder(copy, 0, request);
      if (damage === undefined) return undefined;
      await this.#machines.get(host)!.run(`cat > ${quoted(damage.path)}`, await readFile(join(copy, damage.path)));
      return damage;
    });
  }

  override async archive(path: string): Promise<void> {
    const list = 'echo data; find changes -type f -newer prepared';
    const copies = await Promise.all([...this.#machines.keys()].map((host) => this.#download(host, list)));
    await super.archive(path, dirname(copies[0]!));
  }

  /**
   * Downloads files from a host's disk and returns the local folder that holds them. `list` is a shell command that
   * prints the files' paths.
   */
  async #download(host: string, list: string): Promise<string> {
    const copy = join(this.root, '.copies', host);
    await rm(copy, { recursive: true, force: true });
    for (const folder of ['data', 'changes']) await mkdir(join(copy, folder), { recursive: true });
    // Always include the `prepared` marker file, because some versions of tar refuse to create an empty archive.
    const archive = await this.#machines.get(host)!.run(`{ echo prepared; ${list}; } | tar -cf - -T -`);
    await runProgram(['tar', '-xmf', '-', '-C', copy], archive);
    return copy;
  }

  #packTestFolder(): Promise<Buffer> {
    const commands = [...this.#machines.keys()].flatMap(this.#commandsOf);
    const words = commands.flatMap(({ cwd, argv, env }) => [cwd, ...argv, ...Object.values(env)]);
    const withheld = findPrivateFiles(this.#directory, new Set(words.join(' ').split(/[^\w.-]+/)));
    const patterns = withheld.map((path) => path.replaceAll(/[*?[\\]/g, '\\$&'));
    return pack(this.#directory, ...['./reports', ...patterns].map((pattern) => `--exclude=${pattern}`));
  }

  #needsTestFolder(host: string): boolean {
    return this.#commandsOf(host).some(
      ({ cwd, argv, env }) => cwd !== 'data' || [...argv, ...Object.values(env)].join().includes(this.#directory),
    );
  }
}

/**
 * Lists the hidden entries and key files below a folder, which is where credentials are kept, as `./path`.
 * @param named the file names that a server's command mentions. It needs those files.
 */
export function findPrivateFiles(root: string, named: ReadonlySet<string>, folder = '.'): readonly string[] {
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = `${folder}/${entry.name}`;
    if (PRIVATE.test(entry.name)) return named.has(entry.name) ? [] : [path];
    return entry.isDirectory() && !PACKAGES.test(entry.name) ? findPrivateFiles(root, named, path) : [];
  });
}

async function pack(folder: string, ...flags: readonly string[]): Promise<Buffer> {
  const options = { encoding: 'buffer', maxBuffer: MAX_COPY_MEBIBYTES * 2 ** 20 } as const;
  try {
    return (await promisify(execFile)('tar', ['-cf', '-', ...flags, '-C', folder, '.'], options)).stdout;
  } catch (cause) {
    // GNU tar exits with 1 if a file, such as a log of this run, has grown meanwhile. The archive is complete.
    const { code, stdout } = cause as { code: unknown; stdout: Buffer };
    if (code === 1 && process.platform === 'linux') return stdout;
    const reason =
      cause instanceof RangeError ? `it exceeds ${MAX_COPY_MEBIBYTES} MiB` : (cause as Error).message.trim();
    const advice = `Keep the test in a folder of its own, or set cwd: 'data' for servers that need none of its files.`;
    throw new Error(`cannot copy ${folder} to the machines: ${reason}. ${advice}`, { cause });
  }
}

/** Bind-mounts a folder within the session only. Any folders created for the mount point are removed at the end. */
function mountScript(source: string, target: string): string {
  const steps = [`mount --bind ${quoted(source, target)}`];
  for (let path = target; path !== '/'; path = dirname(path))
    steps.unshift(
      `[ -d ${quoted(path)} ] || { mkdir -m 755 ${quoted(path)}; on_cleanup ${quoted(`rmdir ${quoted(path)}`)}; }`,
    );
  return steps.join('\n');
}
