import { PAGE_BYTES, pagesOf } from '../../../simulation/disk-files.ts';

/**
 * A number for an inode that was created during the run, or a path for an inode from the read-only base (see
 * `VolumeBase`).
 */
export type InodeId = number | string;

/** The fields that `chmod`, `chown` and `utimes` set. */
export type Attributes = Partial<Pick<Inode, 'mode' | 'uid' | 'gid' | 'accessedMicros' | 'modifiedMicros'>>;

export type FileChange =
  | { readonly type: 'write'; readonly position: number; readonly data: string }
  | { readonly type: 'truncate'; readonly size: number }
  | { readonly type: 'metadata'; readonly attributes: Attributes };

/** The state of a file, directory or symbolic link in memory. Only its volume changes it. */
export abstract class Inode {
  readonly id: InodeId;
  readonly createdMicros: number;
  accessedMicros: number;
  modifiedMicros: number;
  changedMicros: number;
  /** The permission bits. */
  mode: number;
  uid = 0;
  gid = 0;
  /** The number of hard links. */
  links: number;
  /** The journal's length just after the last record that changed this inode. */
  journalLength = 0;

  constructor(id: InodeId, mode: number, micros: number) {
    this.id = id;
    this.mode = mode;
    this.links = typeof id === 'string' ? 1 : 0;
    this.createdMicros = this.accessedMicros = this.modifiedMicros = this.changedMicros = micros;
  }
}

export class Directory extends Inode {
  /** The entries that differ from the read-only base. A removed entry maps to `undefined`. */
  readonly entries: Map<string, Inode | undefined> = new Map();
}

export class SymbolicLink extends Inode {
  readonly target: string;

  constructor(id: InodeId, micros: number, target: string) {
    super(id, 0o777, micros);
    this.target = target;
  }
}

const pageEnd = (size: number): number => PAGE_BYTES * Math.ceil(size / PAGE_BYTES);
const EMPTY = { size: 0, read: (): Buffer => Buffer.alloc(0) };

export class File extends Inode {
  size: number;
  readonly #readInitial: () => Buffer;
  /** All bytes beyond `size` are zero. */
  #buffer: Buffer | undefined = undefined;
  /** The pages within `size` that were never written. */
  readonly #holes = new Set<number>();

  constructor(id: InodeId, mode: number, micros: number, initial: { size: number; read: () => Buffer } = EMPTY) {
    super(id, mode, micros);
    this.size = initial.size;
    this.#readInitial = initial.read;
  }

  /** A live view, which reflects later writes. */
  get bytes(): Buffer {
    return this.#load().subarray(0, this.size);
  }

  /** The number of its pages that take space on the disk. */
  get allocatedPages(): number {
    return Math.ceil(this.size / PAGE_BYTES) - this.#holes.size;
  }

  isAllocated(page: number): boolean {
    return page * PAGE_BYTES < this.size && !this.#holes.has(page);
  }

  apply(change: FileChange, micros: number): void {
    this.changedMicros = micros;
    if (change.type === 'metadata') return void Object.assign(this, change.attributes);
    const size = change.type === 'truncate' ? change.size : Math.max(this.size, change.position + change.data.length);
    let buffer = this.#load();
    if (size > buffer.length) this.#buffer = buffer = Buffer.concat([this.bytes], Math.max(size, 2 * this.size));
    if (size < this.size) buffer.fill(0, size, this.size);
    if (change.type === 'write') buffer.write(change.data, change.position, 'latin1');
    for (const page of pagesOf(pageEnd(this.size), size)) this.#holes.add(page);
    const [from, to] =
      change.type === 'write' ? [change.position, change.position + change.data.length] : [pageEnd(size), this.size];
    for (const page of pagesOf(from, to)) this.#holes.delete(page);
    this.size = size;
    this.modifiedMicros = micros;
  }

  #load(): Buffer {
    return (this.#buffer ??= this.#readInitial());
  }
}
