import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, rmSync, statfsSync, statSync } from 'node:fs';
import { lchown, readdir } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { canBecomeNobody, NOBODY } from '../../support/machine.ts';
import { runProgram } from '../../support/processes.ts';
import { makeTemporaryFolder } from '../../support/temporary-folder.ts';
import { overlayOptions } from '../../support/user-files.ts';
import { damageFolder, type DamageRequest, type FileDamage } from './file-damage.ts';

/** Exists on every Linux system, so we don't need to create and remove a mount point. */
const MEMORY = '/dev/shm';
const MEBIBYTE = 2 ** 20;
/** Free space to leave when shrinking a disk. It must exceed what a host can write in the meantime. */
const MARGIN_BYTES = 16 * MEBIBYTE;

/**
 * `folder` is a plain folder with no size limit. `tmpfs` and `ext4` live in memory, and are freed along with the mount
 * namespace. Only `ext4` (an image on a loop device) can lose unsynced data.
 */
export type DiskType = 'folder' | 'tmpfs' | 'ext4';

/** Unix socket paths are limited to 103 bytes on macOS. This leaves room for the run, host and socket names. */
const MAX_PARENT_BYTES = 40;

/**
 * The user's temporary folder, or /tmp if that path is too long or inaccessible for stores.
 *
 * @param reservedBytes room for a further folder in the path
 */
export function parentFolder(reservedBytes = 0): string {
  const folder = resolve(tmpdir());
  const isOpen = (path: string): boolean =>
    (statSync(path).mode & 0o001) !== 0 && (path === '/' || isOpen(dirname(path)));
  return Buffer.byteLength(folder) + reservedBytes <= MAX_PARENT_BYTES && (!canBecomeNobody() || isOpen(folder))
    ? folder
    : '/tmp';
}

/** Like `chown -R`, which may not be on the PATH. Does not follow symbolic links. */
async function giveToNobody(folder: string): Promise<void> {
  await lchown(folder, NOBODY, NOBODY);
  const changes = (await readdir(folder, { withFileTypes: true })).map((entry) => {
    const path = join(folder, entry.name);
    return entry.isDirectory() ? giveToNobody(path) : lchown(path, NOBODY, NOBODY);
  });
  await Promise.all(changes);
}

interface DiskOptions {
  /** Where a disk of the type `folder` is created. */
  readonly parent?: string;
  /** The layers of the run's overlay on the test file's folder. Each host's own overlay adds one to them. */
  readonly testLayers?: readonly string[];
}

/** One disk per host, holding the host's data folder and its changes to the test file's folder. */
export class Disks {
  /** A folder that all hosts can read. */
  readonly root: string;
  readonly #type: DiskType;
  readonly #testDirectory: string;
  readonly #testLayers: readonly string[];
  readonly #mebibytes = new Map<string, number>();
  readonly #hasView = new Set<string>();
  /** The most recently queued change to each disk. */
  readonly #changes = new Map<string, Promise<unknown>>();

  #preparedAtMillis = 0;

  constructor(type: DiskType, testDirectory: string, { parent, testLayers = [] }: DiskOptions = {}) {
    this.#type = type;
    this.#testLayers = testLayers;
    this.#testDirectory = testDirectory;
    this.root = type === 'folder' ? makeTemporaryFolder('capcheck-live-', parent ?? parentFolder()) : MEMORY;
    if (type !== 'folder') execFileSync('mount', ['-t', 'tmpfs', 'tmpfs', MEMORY]);
    if (type !== 'folder') chmodSync(this.root, 0o1777);
    else if (canBecomeNobody()) chmodSync(this.root, 0o755);
  }

  async add(host: string, mebibytes: number): Promise<void> {
    const disk = this.#diskOf(host);
    this.#mebibytes.set(host, mebibytes);
    mkdirSync(disk, { recursive: true });
    if (this.#type === 'tmpfs') await runProgram(['mount', '-t', 'tmpfs', '-o', `size=${mebibytes}m`, 'tmpfs', disk]);
    if (this.#type === 'ext4') {
      await runProgram(['mkfs.ext4', '-q', '-m', '0', '-E', 'lazy_journal_init', `${disk}.ext4`, `${mebibytes}m`]);
      await this.#mountImage(host);
    }
    for (const folder of ['data', 'changes', 'work']) mkdirSync(join(disk, folder));
    await this.#mountView(host);
  }

  dataOf(host: string): string {
    return join(this.#diskOf(host), 'data');
  }

  /** The folders that hold each host's own changes to the test file's folder. */
  get layers(): readonly string[] {
    return [...this.#hasView].map((host) => join(this.#diskOf(host), 'changes'));
  }

  /** Whether a host's writes to the test file's folder go to its own disk. */
  isolates(host: string): boolean {
    return this.#hasView.has(host);
  }

  /** The command prefix that runs a process in its host's private view of the test file's folder. */
  enterView(host: string, cwd: string): readonly string[] {
    if (!this.isolates(host)) return [];
    const script = 'mount --bind "$0" "$1" && cd "$2" && shift 2 && exec "$@"';
    return ['unshare', '--mount', 'sh', '-c', script, `${this.#diskOf(host)}.view`, this.#testDirectory, cwd];
  }

  /** Gives the disks to the user `nobody`, for servers that refuse to run as root. */
  async handOver(hosts: readonly string[] = [...this.#mebibytes.keys()]): Promise<void> {
    const folders = hosts.map((host) => this.dataOf(host));
    if (canBecomeNobody()) await Promise.all(folders.map(giveToNobody));
  }

  /** Syncs all data, so that no later power loss drops it. */
  async sync(): Promise<void> {
    const disks = [...this.#mebibytes.keys()].map((host) => this.#diskOf(host));
    if (this.#type === 'ext4') await runProgram(['sync', '--file-system', ...disks]);
  }

  /** Fills a host's disk. Returns a function that frees it. */
  async fill(host: string): Promise<() => Promise<void>> {
    const disk = this.#diskOf(host);
    const ballast = join(disk, 'ballast');
    const resize = async (bytes: number): Promise<unknown> =>
      this.#type === 'tmpfs' && runProgram(['mount', '-o', `remount,size=${bytes}`, 'tmpfs', disk]);
    await this.change(host, async () => {
      const { bsize, blocks, bfree, bavail } = statfsSync(disk);
      // Shrink the disk first, since filling all of it would take too much time and memory.
      await resize(Math.min(blocks * bsize, (blocks - bfree) * bsize + MARGIN_BYTES));
      const reserved = this.#type === 'ext4' ? Math.max(1, bavail * bsize - MARGIN_BYTES) : 1;
      // Write until the disk is full. A sync may free some space, so do it several times.
      const script = 'fallocate -l "$1" "$0"; for _ in 1 2 3; do head -c "$2" /dev/zero >> "$0"; sync "$0"; done; true';
      await runProgram(['sh', '-c', script, ballast, String(reserved), String(2 * MARGIN_BYTES)]);
    });
    return () =>
      this.change(host, async () => {
        rmSync(ballast, { force: true });
        await resize(this.#mebibytes.get(host)! * MEBIBYTE);
        // Sync the deletion, or a power loss would bring the ballast file back.
        await runProgram(['sync', disk]);
      });
  }

  /**
   * Simulates a power loss by replacing the disk image with a copy taken while it is still mounted. The copy contains
   * only data that was synced or written back.
   */
  loseUnsynced(host: string): Promise<void> {
    const disk = this.#diskOf(host);
    return this.change(host, async () => {
      await runProgram(['cp', '--sparse=always', `${disk}.ext4`, `${disk}.copy`]);
      // Unmount lazily, since killed processes may still have files open.
      await runProgram(['umount', '--lazy', ...(this.#hasView.delete(host) ? [`${disk}.view`] : []), disk]);
      await runProgram(['mv', `${disk}.copy`, `${disk}.ext4`]);
      await this.#mountImage(host);
      await this.#mountView(host);
    });
  }

  /** Called after the `prepare` hooks, and before any server starts. */
  async endPreparation(mayWipe: boolean): Promise<void> {
    await this.handOver();
    this.#preparedAtMillis = Date.now();
    if (!mayWipe) return;
    for (const host of this.#mebibytes.keys())
      await runProgram(['cp', '-a', this.dataOf(host), `${this.#diskOf(host)}.prepared`]);
  }

  /** Durably resets the disk of a host that is down. */
  wipe(host: string): Promise<void> {
    const disk = this.#diskOf(host);
    return this.change(host, async () => {
      if (this.#hasView.delete(host)) await runProgram(['umount', '--lazy', `${disk}.view`]);
      await runProgram(['rm', '-rf', ...['data', 'changes', 'work'].map((folder) => join(disk, folder))]);
      for (const folder of ['changes', 'work']) mkdirSync(join(disk, folder));
      await runProgram(['cp', '-a', `${disk}.prepared`, this.dataOf(host)]);
      await this.#mountView(host);
      if (this.#type === 'ext4') await runProgram(['sync', '--file-system', disk]);
    });
  }

  /** Damages a file that a host has written. The host must be down. */
  damage(host: string, request: DamageRequest): Promise<FileDamage> {
    return this.change(host, () => damageFolder(this.#diskOf(host), this.#preparedAtMillis, request));
  }

  /** Saves the disks as a compressed archive, because servers allocate far more space than they use. */
  async archive(path: string, root: string = this.root): Promise<void> {
    const folders = [...this.#mebibytes.keys()].flatMap((host) => [`${host}/data`, `${host}/changes`]);
    const flags = ['--create', '--use-compress-program=gzip -1'];
    await runProgram(['tar', ...flags, '--file', path, '--directory', root, ...folders]);
  }

  /** Serializes changes to a disk. Faults may overlap, and the disk is unmounted during a power loss. */
  protected change<T>(host: string, change: () => Promise<T>): Promise<T> {
    const changed = Promise.resolve(this.#changes.get(host)).then(change);
    this.#changes.set(host, changed);
    return changed;
  }

  #diskOf(host: string): string {
    return join(this.root, host);
  }

  async #mountImage(host: string): Promise<void> {
    await runProgram(['mount', '-o', 'loop,noinit_itable', `${this.#diskOf(host)}.ext4`, this.#diskOf(host)]);
  }

  /**
   * Mounts the host's private overlay of the test folder. If overlays aren't supported, the host shares the run's view.
   */
  async #mountView(host: string): Promise<void> {
    if (this.#type === 'folder') return;
    const disk = this.#diskOf(host);
    mkdirSync(`${disk}.view`, { recursive: true });
    const lower = this.#testLayers.map((layer) => layer.replaceAll(/[\\:,]/g, '\\$&')).join(':');
    const options = `lowerdir=${lower},upperdir=${disk}/changes,workdir=${disk}/work,${overlayOptions()}`;
    await runProgram(['mount', '-t', 'overlay', '-o', options, 'overlay', `${disk}.view`]).then(
      () => this.#hasView.add(host),
      () => undefined,
    );
  }
}
