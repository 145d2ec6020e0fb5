import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { chmodSync, closeSync, cpSync, fsyncSync, mkdirSync, mkdtempSync, openSync, rmSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { hasProgram, NOBODY, rights } from './machine.ts';

const DISK_MEBIBYTES = 256;
/** Exists on every Linux, so that no folder must be created and removed. */
const MEMORY = '/dev/shm';

/**
 * A data folder for each node, and one for logs. Inside a mount namespace they are in memory, which is freed with the
 * namespace, and each node has a disk of limited size. With root privileges, a simulated power loss can also drop
 * unsynced data.
 */
export class DataFolders {
  readonly #root: string;
  readonly #nodes: readonly string[];
  /** Drops a node's unsynced data; undefined if this is not possible. */
  readonly loseUnsynced: ((node: string) => void) | undefined;
  /** Fills a node's disk and returns a function that frees it; undefined if disks have no limited size. */
  readonly fill: ((node: string) => () => void) | undefined;

  constructor(nodes: readonly string[], isInsideNamespaces: boolean) {
    const isForgetful = isInsideNamespaces && rights() === 'root' && hasProgram('mkfs.ext4');
    this.#nodes = nodes;
    this.#root = isInsideNamespaces ? MEMORY : makeTemporaryFolder();
    if (isInsideNamespaces) mount('-t', 'tmpfs', 'tmpfs', this.#root);
    chmodSync(this.#root, 0o755);
    mkdirSync(join(this.#root, 'logs'));
    for (const node of nodes) {
      mkdirSync(this.of(node));
      if (isForgetful) this.#mountImage(node);
      else if (isInsideNamespaces) mount('-t', 'tmpfs', '-o', `size=${DISK_MEBIBYTES}m`, 'tmpfs', this.of(node));
    }
    this.handOver();
    this.fill = isInsideNamespaces ? (node) => this.#fill(node) : undefined;
    this.loseUnsynced = isForgetful ? (node) => this.#loseUnsynced(node) : undefined;
  }

  of(node: string): string {
    return join(this.#root, node);
  }

  /** A folder that all servers can read. */
  get shared(): string {
    return this.#root;
  }

  logOf(server: string): string {
    return join(this.#root, 'logs', `${server}.log`);
  }

  /** Gives the data folders to the user `nobody`, for servers that refuse to run as root. */
  handOver(): void {
    if (rights() !== 'root') return;
    execFileSync('chown', ['--recursive', `${NOBODY}:${NOBODY}`, ...this.#nodes.map((node) => this.of(node))]);
  }

  /** Syncs all data, so that no later power loss drops it. */
  sync(): void {
    if (this.loseUnsynced !== undefined)
      execFileSync('sync', ['--file-system', ...this.#nodes.map((node) => this.of(node))]);
  }

  /**
   * Copies logs and data to a permanent folder. Data is archived, since servers allocate much more space than they use.
   */
  keep(folder: string): void {
    cpSync(join(this.#root, 'logs'), join(folder, 'logs'), { recursive: true });
    const archive = ['--create', '--gzip', '--file', resolve(folder, 'data.tar.gz'), '--warning=no-file-changed'];
    spawnSync('tar', [...archive, '--directory', this.#root, ...this.#nodes], { stdio: 'ignore' });
  }

  #fill(node: string): () => void {
    const path = join(this.of(node), 'ballast');
    const ballast = openSync(path, 'a');
    // A sync may free some space.
    while (fillUp(ballast) > 0) fsyncSync(ballast);
    closeSync(ballast);
    return () => rmSync(path);
  }

  #imageOf(node: string): string {
    return join(this.#root, `${node}.ext4`);
  }

  #mountImage(node: string): void {
    const image = this.#imageOf(node);
    execFileSync('truncate', ['-s', `${DISK_MEBIBYTES}M`, image]);
    execFileSync('mkfs.ext4', ['-q', '-F', image]);
    mount('-o', 'loop', image, this.of(node));
  }

  /** Copies the image while it is mounted: the copy has only data that was written back or synced. */
  #loseUnsynced(node: string): void {
    const image = this.#imageOf(node);
    execFileSync('cp', ['--sparse=always', image, `${image}.after`]);
    execFileSync('umount', [this.of(node)]);
    execFileSync('mv', [`${image}.after`, image]);
    mount('-o', 'loop', image, this.of(node));
  }
}

/**
 * Makes a temporary folder. A shell removes it when this process ends for any reason, which closes the shell's input.
 */
export function makeTemporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'capcheck-live-'));
  const remove = 'read -r _; until rm -rf "$0"; do sleep 0.1; done';
  const remover = spawn('sh', ['-c', remove, folder], { detached: true, stdio: ['pipe', 'ignore', 'ignore'] });
  remover.unref();
  (remover.stdin as unknown as { unref(): void }).unref();
  return folder;
}

/**
 * Appends to a file until its disk is full.
 *
 * @returns the number of bytes written
 */
function fillUp(file: number): number {
  let bytes = 0;
  // After the last large block that fits, small ones may still fit.
  for (const size of [2 ** 20, 2 ** 10]) {
    const piece = Buffer.alloc(size);
    try {
      for (;;) bytes += writeSync(file, piece);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOSPC') throw error;
    }
  }
  return bytes;
}

function mount(...args: readonly string[]): void {
  execFileSync('mount', args, { stdio: ['ignore', 'ignore', 'pipe'] });
}
