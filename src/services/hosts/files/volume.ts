import type { Disk, SyncScope } from '../../../simulation/disk.ts';
import { type Attributes, Directory, File, type FileChange, type Inode, type InodeId, SymbolicLink } from './inode.ts';

/** The log of all name changes. Each file has a separate log for its contents and attributes. */
const JOURNAL = 'file names';

/** The read-only contents of a volume before its first change. Its root has the path `/`. */
export interface VolumeBase {
  join(directory: string, name: string): string;
  /** A new inode, with the path as its id. */
  find(path: string): Inode | undefined;
  list(directory: string): readonly string[];
}

export interface VolumeStorage {
  readonly disk: Pick<Disk, 'append' | 'read'>;
  /** The wall clock, for file timestamps. */
  readonly nowMicros: () => number;
  readonly base: VolumeBase;
}

/** A name in a directory, which need not exist. */
export interface NameInDirectory {
  readonly parent: Directory;
  readonly name: string;
}

export type NewInode =
  { readonly kind: 'file' | 'directory'; readonly mode: number } | { readonly kind: 'link'; readonly target: string };

type JournalChange =
  | { readonly create: number; readonly as: NewInode }
  | { readonly parent: InodeId; readonly name: string; readonly target: InodeId | null }
  | { readonly inode: InodeId; readonly attributes: Attributes };

/** Changes that survive a power loss together or not at all. */
interface JournalRecord {
  readonly type: 'metadata';
  readonly micros: number;
  readonly changes: readonly JournalChange[];
}

type FileRecord = FileChange & { readonly micros: number };

const logOf = (id: InodeId): string => `file ${id}`;

function naming({ parent, name }: NameInDirectory, target: InodeId | null): JournalChange {
  return { parent: parent.id, name, target };
}

/**
 * An in-memory file tree that logs every change and can be rebuilt from its logs. For WASI programs, the logs are
 * stored on the simulated disk. Callers are responsible for validating changes.
 */
export class Volume {
  readonly root: Directory;
  /** The paths that were created, replaced or removed in the base's directories. */
  readonly changedNames: Set<string> = new Set();
  readonly #storage: VolumeStorage;
  readonly #inodes = new Map<InodeId, Inode | undefined>();
  #lastId = 0;
  #journalLength = 0;

  constructor(storage: VolumeStorage) {
    this.#storage = storage;
    this.root = this.#inode('/') as Directory;
    for (const record of storage.disk.read<JournalRecord>(JOURNAL)) this.#apply(record);
    for (const [id, inode] of this.#inodes)
      if (typeof id === 'number' && inode instanceof File && inode.links > 0) this.#replay(inode);
  }

  find({ parent, name }: NameInDirectory): Inode | undefined {
    if (parent.entries.has(name) || typeof parent.id === 'number') return parent.entries.get(name);
    return this.#inode(this.#storage.base.join(parent.id, name));
  }

  /** The names in a directory, sorted. */
  list(parent: Directory): string[] {
    const base = typeof parent.id === 'string' ? this.#storage.base.list(parent.id) : [];
    return [...new Set([...base, ...parent.entries.keys()])].filter((name) => this.find({ parent, name })).sort();
  }

  /** Whether the file that the base has at this path was ever changed. */
  wasWritten(path: string): boolean {
    return this.#storage.disk.read(logOf(path)).length > 0;
  }

  /** The base's paths whose names or contents have changed. */
  changedPaths(): readonly string[] {
    const written = [...this.#inodes.keys()].filter((id) => typeof id === 'string').filter((id) => this.wasWritten(id));
    return [...this.changedNames, ...written];
  }

  create(place: NameInDirectory, as: NewInode): Inode {
    // Skip ids that are still in use: a power loss can keep a file's contents but lose its name.
    do this.#lastId++;
    while (this.#storage.disk.read(logOf(this.#lastId)).length > 0);
    this.#commit({ create: this.#lastId, as }, naming(place, this.#lastId));
    return this.find(place)!;
  }

  link(place: NameInDirectory, inode: Inode): void {
    this.#commit(naming(place, inode.id));
  }

  remove(place: NameInDirectory): void {
    this.#commit(naming(place, null));
  }

  rename(from: NameInDirectory, to: NameInDirectory): void {
    this.#commit(naming(to, this.find(from)!.id), naming(from, null));
  }

  write(file: File, position: number, bytes: Buffer, micros?: number): void {
    if (bytes.length > 0) this.#change(file, { type: 'write', position, data: bytes.toString('latin1') }, micros);
  }

  truncate(file: File, size: number, micros?: number): void {
    this.#change(file, { type: 'truncate', size }, micros);
  }

  setAttributes(inode: Inode, attributes: Attributes): void {
    if (inode instanceof File) this.#change(inode, { type: 'metadata', attributes });
    else this.#commit({ inode: inode.id, attributes });
  }

  /**
   * Returns what `fsync` must make durable: the file's contents and, as on ext4, the journal up to the inode's last
   * change.
   */
  beginSync(inode: Inode): SyncScope[] {
    return [{ log: JOURNAL, length: inode.journalLength }, ...(inode instanceof File ? [logOf(inode.id)] : [])];
  }

  #inode(id: InodeId): Inode | undefined {
    if (typeof id === 'string' && !this.#inodes.has(id)) {
      const inode = this.#storage.base.find(id);
      if (inode instanceof File) this.#replay(inode);
      this.#inodes.set(id, inode);
    }
    return this.#inodes.get(id);
  }

  #replay(file: File): void {
    const namedMicros = file.changedMicros;
    for (const record of this.#storage.disk.read<FileRecord>(logOf(file.id))) file.apply(record, record.micros);
    file.changedMicros = Math.max(file.changedMicros, namedMicros);
  }

  #change(file: File, change: FileChange, micros = this.#storage.nowMicros()): void {
    const record: FileRecord = { ...change, micros };
    this.#storage.disk.append(logOf(file.id), record);
    file.apply(record, record.micros);
  }

  #commit(...changes: JournalChange[]): void {
    const record: JournalRecord = { type: 'metadata', micros: this.#storage.nowMicros(), changes };
    this.#storage.disk.append(JOURNAL, record);
    this.#apply(record);
  }

  #apply({ changes, micros }: JournalRecord): void {
    const stamp = { changedMicros: micros, journalLength: ++this.#journalLength };
    for (const change of changes) {
      if ('create' in change) {
        this.#lastId = change.create;
        this.#inodes.set(change.create, newInode(change.create, change.as, micros));
        continue;
      }
      const inode = this.#inode('inode' in change ? change.inode : change.parent);
      // The inode is missing if the record that created it was rejected by a full disk.
      if (inode === undefined) continue;
      Object.assign(inode, stamp, 'inode' in change ? change.attributes : { modifiedMicros: micros });
      if ('inode' in change) continue;
      const parent = inode as Directory;
      const { name } = change;
      const old = this.find({ parent, name });
      const target = change.target === null ? undefined : this.#inode(change.target);
      if (old !== undefined) Object.assign(old, stamp).links--;
      if (target !== undefined) Object.assign(target, stamp).links++;
      if (typeof parent.id === 'string') this.changedNames.add(this.#storage.base.join(parent.id, name));
      parent.entries.set(name, target);
    }
  }
}

function newInode(id: number, as: NewInode, micros: number): Inode {
  if (as.kind === 'link') return new SymbolicLink(id, micros, as.target);
  return as.kind === 'file' ? new File(id, as.mode, micros) : new Directory(id, as.mode, micros);
}
