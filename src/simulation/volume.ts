import type { Disk } from './disk.ts';

/** The log of all changes of names. Each file has a log of its own for its contents. */
const NAMES_LOG = 'file names';

export interface VolumeStorage {
  readonly disk: Pick<Disk, 'append' | 'read'>;
  /** The wall clock, for modification times. */
  readonly nowMs: () => number;
  readonly separator: string;
  /** The read-only contents of the volume before its first change. */
  readonly base: {
    find(path: string): Exclude<Entry, File> | undefined;
    list(directory: string): readonly string[];
    /** Fills a new file from a real one. */
    copy?(path: string, file: File): void;
  };
}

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
  readonly #storage: VolumeStorage;
  /** Zero beyond `size`. */
  #buffer = Buffer.alloc(0);

  constructor(storage: VolumeStorage, inode: number) {
    this.#storage = storage;
    this.inode = inode;
    this.log = logOf(inode);
    for (const record of storage.disk.read<ContentRecord>(this.log)) this.#apply(record);
  }

  /** A view that later writes change. */
  get bytes(): Buffer {
    return this.#buffer.subarray(0, this.size);
  }

  write(position: number, bytes: Buffer): void {
    this.#append({ type: 'write', position, data: bytes.toString('latin1'), timeMs: this.#storage.nowMs() });
  }

  truncate(size: number): void {
    this.#append({ type: 'truncate', size, timeMs: this.#storage.nowMs() });
  }

  #append(record: ContentRecord): void {
    this.#storage.disk.append(this.log, record);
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

/**
 * The file system of one boot, on the logs of a simulated disk. Names and contents reach the disk separately, so a power
 * loss can leave a renamed file empty unless it was synced, as on real file systems. All paths are absolute.
 */
export class Volume {
  readonly #storage: VolumeStorage;
  readonly #names = new Map<string, Target>();
  readonly #files = new Map<number, File>();
  #lastInode = 0;

  constructor(storage: VolumeStorage) {
    this.#storage = storage;
    for (const record of storage.disk.read<NamesRecord>(NAMES_LOG)) this.#apply(record);
  }

  find(path: string): Entry | undefined {
    const target = this.#names.get(path);
    if (typeof target === 'number') return this.#file(target);
    if (target !== undefined) return target === 'directory' ? target : undefined;
    return this.#storage.base.find(path);
  }

  /** Whether the path was ever created or removed, which hides the base. */
  isChanged(path: string): boolean {
    return this.#names.has(path);
  }

  /** All paths for which `isChanged` holds. */
  changedPaths(): string[] {
    return [...this.#names.keys()];
  }

  /** The names in a directory, sorted. */
  list(directory: string): string[] {
    const prefix = this.#join(directory, '');
    const base = this.isChanged(directory) ? [] : this.#storage.base.list(directory);
    const own = [...this.#names.keys()]
      .filter((path) => path.startsWith(prefix))
      .map((path) => path.slice(prefix.length));
    return [...new Set([...base, ...own])]
      .filter((name) => !name.includes(this.#storage.separator) && this.find(prefix + name) !== undefined)
      .sort();
  }

  /** The paths of everything below a directory, parents first. */
  descendants(directory: string): string[] {
    return this.list(directory).flatMap((name) => this.#tree(this.#join(directory, name)));
  }

  /** The file at a path, for writing. It is created if necessary, as a copy of the real one if that exists. */
  writable(path: string): File {
    const entry = this.find(path);
    if (entry instanceof File) return entry;
    // A power loss can keep the contents of a file whose name it has lost.
    do this.#lastInode++;
    while (this.#storage.disk.read(logOf(this.#lastInode)).length > 0);
    const file = this.#file(this.#lastInode);
    if (entry === undefined) file.write(0, Buffer.alloc(0));
    else this.#storage.base.copy?.(path, file);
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

  /** The logs that `fsync` makes durable: all names, as on ext4, and the contents of a file if one is given. */
  logsToSync(file: File | undefined): string[] {
    return file === undefined ? [NAMES_LOG] : [NAMES_LOG, file.log];
  }

  #join(directory: string, name: string): string {
    const { separator } = this.#storage;
    return directory.endsWith(separator) ? directory + name : directory + separator + name;
  }

  #tree(path: string): string[] {
    return this.find(path) === 'directory' ? [path, ...this.descendants(path)] : [path];
  }

  #file(inode: number): File {
    if (!this.#files.has(inode)) this.#files.set(inode, new File(this.#storage, inode));
    return this.#files.get(inode)!;
  }

  #change(changes: NamesRecord['changes']): void {
    const record: NamesRecord = { type: 'metadata', changes };
    this.#storage.disk.append(NAMES_LOG, record);
    this.#apply(record);
  }

  #apply({ changes }: NamesRecord): void {
    for (const [path, target] of changes) {
      this.#names.set(path, target);
      if (typeof target === 'number') this.#lastInode = Math.max(this.#lastInode, target);
    }
  }
}
