import { dirname } from 'node:path';
import { assertRule, type DiskFile, PAGE_BYTES, pagesOf } from '../../../../../simulation/disk-files.ts';
import type { DataFile } from '../../../files/damage.ts';
import type { ByteRange } from '../../../files/file-changes.ts';
import { Directory, File, type Inode } from '../../../files/inode.ts';
import { PageCache, type Sync } from '../../../files/page-cache.ts';
import type { DirectoryEntry } from '../../../files/unsynced-names.ts';
import { type NameInDirectory, Volume, type VolumeStorage } from '../../../files/volume.ts';
import { currentProcess, type Hardware } from '../../process/context.ts';
import { Errno } from './errors.ts';
import { canonicalPath, findInode, type Location } from './lookup.ts';

type Logs = ReadonlyMap<string, readonly unknown[]>;

/** An inode as the page cache sees it. */
class CachedInode implements DiskFile {
  path: string;
  readonly #volume: Volume;
  readonly #inode: Inode;

  constructor(volume: Volume, inode: Inode, path: string) {
    this.#volume = volume;
    this.#inode = inode;
    this.path = path;
  }

  get isDeleted(): boolean {
    return this.#inode.links === 0;
  }

  get bytes(): Buffer {
    return this.#inode instanceof File ? this.#inode.bytes : Buffer.alloc(0);
  }

  overwrite(offset: number, bytes: Buffer): void {
    const file = this.#inode as File;
    this.#volume.write(file, offset, bytes.subarray(0, Math.max(0, file.size - offset)), file.modifiedMicros);
  }

  resize(size: number): void {
    this.#volume.truncate(this.#inode as File, size, this.#inode.modifiedMicros);
  }
}

const copyOf = (logs: Logs): Map<string, unknown[]> =>
  new Map([...logs].map(([name, records]) => [name, [...records]]));

/**
 * A simulated Node host's files. If a change triggers a planned crash, the method that made the change halts the
 * running process.
 */
export class NodeDisk extends PageCache {
  volume: Volume;
  /** Called with the new bytes after each write, and without arguments after each change of a name. */
  onChange: ((written?: { file: File; bytes: Buffer }) => void) | undefined;
  readonly #storage: VolumeStorage;
  readonly #cached = new Map<Inode, CachedInode>();
  /** Every record of the volume. A power loss adds records that undo others. */
  #logs = new Map<string, unknown[]>();

  constructor({ disk, host }: Pick<Hardware, 'disk' | 'host'>, folder: string, storage: Omit<VolumeStorage, 'disk'>) {
    super(disk, host, [folder]);
    const append = (log: string, record: unknown): void => {
      if (!this.#logs.has(log)) this.#logs.set(log, []);
      this.#logs.get(log)!.push(record);
    };
    this.#storage = { ...storage, disk: { append, read: <T>(log: string) => (this.#logs.get(log) ?? []) as T[] } };
    this.volume = new Volume(this.#storage);
  }

  protected changedPaths(): readonly string[] {
    return this.volume.changedPaths();
  }

  get hasChanges(): boolean {
    return this.#logs.size > 0;
  }

  /** Returns the number of bytes that fit on the disk. @throws Errno if no bytes fit */
  write(path: string, file: File, descriptor: number, from: number, bytes: Buffer): number {
    const cached = this.#cache(file, path);
    this.beforeWrite(cached);
    this.#haltIfCrashing();
    const needed = pagesOf(from, from + bytes.length).filter((page) => !file.isAllocated(page));
    const granted = needed.splice(0, this.disk.freePages ?? Infinity);
    const to = needed.length === 0 ? from + bytes.length : needed[0]! * PAGE_BYTES;
    if (needed.length > 0) this.disk.rejectedWrites++;
    if (to <= from || (needed.length > 0 && !this.disk.hasShortWrites)) throw new Errno('ENOSPC');
    this.#usePages(granted.length);
    const replaced = [{ offset: from, bytes: Buffer.from(file.bytes.subarray(from, to)) }];
    this.recordContents(cached, { kind: 'write', from, to, oldSize: file.size, replaced, descriptor });
    this.volume.write(file, from, bytes.subarray(0, to - from));
    this.onChange?.({ file, bytes: bytes.subarray(0, to - from) });
    this.#haltIfCrashing();
    return to - from;
  }

  truncate(path: string, file: File, size: number): void {
    const replaced = [{ offset: size, bytes: Buffer.from(file.bytes.subarray(size)) }];
    if (size !== file.size)
      this.recordContents(this.#cache(file, path), {
        kind: 'resize',
        from: size,
        to: size,
        oldSize: file.size,
        replaced,
      });
    const { allocatedPages } = file;
    this.volume.truncate(file, size);
    this.#usePages(file.allocatedPages - allocatedPages);
    this.#haltIfCrashing();
  }

  /** Takes the page that a new folder needs. @throws Errno if none is free */
  allocateFolder(): void {
    if (this.disk.freePages !== 0) return this.#usePages(1);
    this.disk.rejectedWrites++;
    throw new Errno('ENOSPC');
  }

  /** Lets a reader see what the disk has, as O_DIRECT does. */
  bypassCache(file: File): void {
    if (this.#cached.has(file)) this.evictFailedPages(this.#cached.get(file));
  }

  /** Records that an inode gained a name, lost one, or both. The locations were resolved before the change. */
  recordMove(inode: Inode, from: Location | undefined, to: Location | undefined): void {
    const { volume } = this;
    const entryOf = (location: Location): DirectoryEntry => ({
      folder: this.#cache(location.parent, dirname(canonicalPath(location))),
      name: location.name,
    });
    const removed = to === undefined ? inode : to.inode;
    if (removed instanceof File && removed.links === 0) this.#usePages(-removed.allocatedPages);
    if (removed instanceof Directory) this.#usePages(-1);
    this.onChange?.();
    const moved = this.#cache(inode, canonicalPath((from ?? to)!));
    this.recordName({
      from: from && entryOf(from),
      to: to && entryOf(to),
      files: to?.inode === undefined ? [moved] : [moved, this.#cache(to.inode, canonicalPath(to))],
      deletesFolder: removed instanceof Directory,
      undo() {
        if (from === undefined) return removeTree(volume, to!);
        if (to?.inode !== undefined) volume.link(to, to.inode);
        else if (to !== undefined) volume.remove(to);
        volume.link(from, inode);
      },
    });
    this.#haltIfCrashing();
  }

  sync(path: string, inode: Inode, descriptor: number, range?: ByteRange): Sync {
    const sync = this.beginSync([this.#cache(inode, path)], descriptor, range);
    this.#haltIfCrashing();
    return sync;
  }

  wipe(): void {
    this.#restore(new Map());
  }

  takeSnapshot(): () => void {
    const logs = copyOf(this.#logs);
    const paths = [...this.#cached.values()].map(({ path }) => path);
    return () => {
      this.#restore(logs);
      for (const path of paths) {
        const inode = findInode(this.volume, path);
        if (inode !== undefined) this.#cache(inode, path);
      }
    };
  }

  protected dataFiles(): readonly DataFile[] {
    return [...this.#cached.values()].filter(({ isDeleted }) => !isDeleted);
  }

  #restore(logs: Logs): void {
    this.reset();
    this.#cached.clear();
    this.#logs = copyOf(logs);
    this.volume = new Volume(this.#storage);
  }

  #cache(inode: Inode, path: string): CachedInode {
    if (!this.#cached.has(inode)) this.#cached.set(inode, new CachedInode(this.volume, inode, path));
    return this.#cached.get(inode)!;
  }

  #usePages(count: number): void {
    if (this.disk.freePages === undefined) return;
    assertRule(count <= this.disk.freePages, 'a write uses only free pages');
    this.disk.freePages -= count;
  }

  #haltIfCrashing(): void {
    if (this.disk.isCrashDue) currentProcess()?.halt();
  }
}

/** Undoes the creation of a name. If it names a folder, everything in the folder is lost too, even if it was synced. */
function removeTree(volume: Volume, place: NameInDirectory): void {
  const parent = volume.find(place);
  if (parent instanceof Directory) for (const name of volume.list(parent)) removeTree(volume, { parent, name });
  volume.remove(place);
}
