import realFs from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { Future } from '../../../simulation/future.ts';
import type { Hardware } from '../../process/context.ts';

/** The log of all changes of names. Each file has a log of its own for its contents. */
const NAMES_LOG = 'file names';
/** Linux writes dirty pages back after 30 seconds. */
const WRITE_BACK_MICROS = 30_000_000;
/** Real folders that describe the real machine. */
const HIDDEN = /^\/(proc|sys|dev)(\/|$)/;

/** The target of a name: the number of a file, a directory, or nothing. */
type Target = number | 'directory' | 'deleted';

/** Changes of names that survive a power loss together or not at all. */
interface NamesRecord {
  readonly type: 'metadata';
  readonly changes: readonly (readonly [path: string, target: Target])[];
}

type ContentRecord = { readonly timeMs: number } & (
  | { readonly type: 'write'; readonly position: number; readonly data: string }
  | { readonly type: 'truncate'; readonly size: number }
);

/** The contents of a file on the simulated disk. */
export class File {
  readonly inode: number;
  readonly log: string;
  size = 0;
  modifiedMs = 0;
  readonly #machine: Hardware;
  /** Zero beyond `size`. */
  #buffer = Buffer.alloc(0);

  constructor(machine: Hardware, inode: number) {
    this.#machine = machine;
    this.inode = inode;
    this.log = logOf(inode);
    for (const record of machine.disk.read<ContentRecord>(this.log)) this.#apply(record);
  }

  /** A view that later writes change. */
  get bytes(): Buffer {
    return this.#buffer.subarray(0, this.size);
  }

  write(position: number, bytes: Buffer): void {
    this.#append({ type: 'write', position, data: bytes.toString('latin1'), timeMs: this.#nowMs() });
  }

  truncate(size: number): void {
    this.#append({ type: 'truncate', size, timeMs: this.#nowMs() });
  }

  #nowMs(): number {
    return Math.floor(this.#machine.wallClockMicros() / 1000);
  }

  #append(record: ContentRecord): void {
    this.#machine.disk.beginWriteBack(WRITE_BACK_MICROS);
    this.#machine.disk.append(this.log, record);
    this.#apply(record);
  }

  #apply(record: ContentRecord): void {
    const size = record.type === 'truncate' ? record.size : Math.max(this.size, record.position + record.data.length);
    if (size > this.#buffer.length) this.#buffer = Buffer.concat([this.bytes], 2 * size);
    if (size < this.size) this.#buffer.fill(0, size, this.size);
    if (record.type === 'write') this.#buffer.write(record.data, record.position, 'latin1');
    this.size = size;
    this.modifiedMs = record.timeMs;
  }
}

function logOf(inode: number): string {
  return `file ${inode}`;
}

/** A file of the simulated disk, a directory, or a real file that was never written. */
export type Entry = File | 'directory' | 'real-file';

const volumes = new WeakMap<Hardware, Volume>();

/**
 * The file system of one boot: the simulated disk, laid over a read-only view of the real one. Names and contents reach
 * the disk separately, so a power loss can leave a renamed file empty unless it was synced, as on real file systems.
 * All paths are absolute.
 */
export class Volume {
  readonly #machine: Hardware;
  readonly #names = new Map<string, Target>();
  readonly #files = new Map<number, File>();
  #lastInode = 0;

  private constructor(machine: Hardware) {
    this.#machine = machine;
    for (const record of machine.disk.read<NamesRecord>(NAMES_LOG)) this.#apply(record);
  }

  static of(machine: Hardware): Volume {
    if (!volumes.has(machine)) volumes.set(machine, new Volume(machine));
    return volumes.get(machine)!;
  }

  find(path: string): Entry | undefined {
    const target = this.#names.get(path);
    if (typeof target === 'number') return this.#file(target);
    if (target !== undefined) return target === 'directory' ? target : undefined;
    const stats = this.realStats(path);
    if (stats === undefined) return undefined;
    return stats.isDirectory() ? 'directory' : 'real-file';
  }

  /** The status of a real file or directory, unless the simulated disk hides it. */
  realStats(path: string): realFs.Stats | undefined {
    if (this.#names.has(path) || HIDDEN.test(path) || !realFs.existsSync(path)) return undefined;
    return realFs.statSync(path);
  }

  /** The names in a directory, sorted. */
  list(directory: string): string[] {
    const real = this.realStats(directory) === undefined ? [] : realFs.readdirSync(directory);
    const own = [...this.#names.keys()].filter((path) => dirname(path) === directory).map((path) => basename(path));
    return [...new Set([...real, ...own])].filter((name) => this.find(join(directory, name)) !== undefined).sort();
  }

  /** The paths of everything below a directory, parents first. */
  descendants(directory: string): string[] {
    return this.list(directory).flatMap((name) => {
      const path = join(directory, name);
      return this.find(path) === 'directory' ? [path, ...this.descendants(path)] : [path];
    });
  }

  /** The file at a path, for writing. It is created if necessary, as a copy of the real one if that exists. */
  writable(path: string): File {
    const entry = this.find(path);
    if (entry instanceof File) return entry;
    // A power loss can keep the contents of a file whose name it has lost.
    do this.#lastInode++;
    while (this.#machine.disk.read(logOf(this.#lastInode)).length > 0);
    const file = this.#file(this.#lastInode);
    file.write(0, entry === undefined ? Buffer.alloc(0) : realFs.readFileSync(path));
    // The real contents were durable before.
    if (entry !== undefined) this.#machine.disk.syncNow(file.log);
    this.#change([[path, file.inode]]);
    return file;
  }

  makeDirectory(path: string): void {
    this.#change([[path, 'directory']]);
  }

  /** Removes a file, or a directory with its contents. */
  remove(path: string): void {
    this.#change(this.#tree(path).map((each) => [each, 'deleted']));
  }

  rename(from: string, to: string): void {
    this.#change(
      this.#tree(from).flatMap((path): NamesRecord['changes'] => [
        [path, 'deleted'],
        [to + path.slice(from.length), this.find(path) === 'directory' ? 'directory' : this.writable(path).inode],
      ]),
    );
  }

  /** Makes all names durable, and the contents of a file if one is given, as `fsync` does on ext4. */
  sync(file: File | undefined): Future<true> {
    return this.#machine.disk.sync(NAMES_LOG, ...(file ? [file.log] : []));
  }

  syncNow(file: File | undefined): void {
    this.#machine.disk.syncNow(NAMES_LOG, ...(file ? [file.log] : []));
  }

  #tree(path: string): string[] {
    return this.find(path) === 'directory' ? [path, ...this.descendants(path)] : [path];
  }

  #file(inode: number): File {
    if (!this.#files.has(inode)) this.#files.set(inode, new File(this.#machine, inode));
    return this.#files.get(inode)!;
  }

  #change(changes: NamesRecord['changes']): void {
    const record: NamesRecord = { type: 'metadata', changes };
    this.#machine.disk.beginWriteBack(WRITE_BACK_MICROS);
    this.#machine.disk.append(NAMES_LOG, record);
    this.#apply(record);
  }

  #apply({ changes }: NamesRecord): void {
    for (const [path, target] of changes) {
      this.#names.set(path, target);
      if (typeof target === 'number') this.#lastInode = Math.max(this.#lastInode, target);
    }
  }
}
