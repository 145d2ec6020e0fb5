import { type DiskFile, type FileSystemName, SECTOR_BYTES } from '../../../simulation/disk-files.ts';
import type { DiskProgress } from './disk-progress.ts';
import { type ByteRange, floorTo, restoreContents, splitBySector, type UnsyncedWrite } from './file-changes.ts';

/** What a power loss did to one change. */
export interface Fate {
  readonly change: UnsyncedWrite;
  /** `zeroed` means that an append grew the file, but none of its data survived. */
  readonly outcome: 'kept' | 'torn' | 'zeroed' | 'lost';
}

/**
 * Rolls a file back to its on-disk state after a power loss, by undoing the changes that `DiskProgress` says were not
 * written. Changes are undone from newest to oldest, because each change records only the bytes that it replaced.
 */
export class Rollback {
  readonly #file: DiskFile;
  readonly #changes: readonly UnsyncedWrite[];
  readonly #progress: DiskProgress;
  readonly #fileSystem: FileSystemName;
  /** The file's size after the rollback, or Infinity if the current size survives. */
  readonly #finalSize: number;
  /** Entry i is the smallest size set by any lost truncation up to change i, or Infinity if there was none. */
  readonly #lostTruncations: number[] = [];
  /** The sectors in which a newer write has survived. A sector is written whole, so its older writes survive too. */
  readonly #keptSectors = new Set<number>();
  /**
   * The smallest size set by a surviving resize so far. Older writes were cut off at this offset, so there is nothing
   * to undo beyond it.
   */
  #keptTruncation = Infinity;

  constructor(file: DiskFile, changes: readonly UnsyncedWrite[], progress: DiskProgress, fileSystem: FileSystemName) {
    this.#file = file;
    this.#changes = changes;
    this.#progress = progress;
    this.#fileSystem = fileSystem;
    const { sizeVersion, tornSize = 0 } = progress;
    const firstLost = changes.slice(sizeVersion).find(({ isSizeSaved }) => !isSizeSaved);
    this.#finalSize = Math.max(tornSize, firstLost?.oldSize ?? Infinity);
    let smallest = Infinity;
    for (const [index, { kind, to, oldSize }] of changes.entries()) {
      if (index >= sizeVersion && kind === 'resize' && to < oldSize) smallest = Math.min(smallest, to);
      this.#lostTruncations.push(smallest);
    }
  }

  /** Modifies the file, and returns the fate of each change, oldest first. */
  run(): readonly Fate[] {
    const fates: Fate[] = [];
    for (const [index, change] of [...this.#changes.entries()].reverse()) {
      const outcome = change.kind === 'resize' ? this.#undoResize(change, index) : this.#undoWrite(change, index);
      fates.push({ change, outcome });
    }
    return fates.reverse();
  }

  #undoResize({ from: newSize, oldSize, replaced }: UnsyncedWrite, index: number): Fate['outcome'] {
    if (index < this.#progress.sizeVersion) {
      this.#keptTruncation = Math.min(this.#keptTruncation, newSize);
      return 'kept';
    }
    restoreContents(this.#file, oldSize, replaced);
    return 'lost';
  }

  #undoWrite(write: UnsyncedWrite, index: number): Fate['outcome'] {
    const { from, oldSize } = write;
    const to = Math.min(write.to, this.#keptTruncation);

    // First, shrink the file if this write extended it but the new size didn't reach the disk.
    const end = Math.min(to, this.#sizeLimit(write, index));
    if (end < to) this.#file.resize(end);
    let lostBytes = to - end;

    // Then restore the old bytes in each sector that didn't arrive.
    for (const part of splitBySector({ from, to: end })) {
      if (this.#survives(write, index, part)) {
        this.#keptSectors.add(floorTo(SECTOR_BYTES, part.from));
      } else {
        this.#file.overwrite(part.from, oldBytes(write, part));
        lostBytes += part.to - part.from;
      }
    }

    if (lostBytes === 0) return 'kept';
    if (lostBytes < to - from) return 'torn';
    return from >= oldSize && from < this.#finalSize ? 'zeroed' : 'lost';
  }

  /** Returns the file's on-disk size after this write, or Infinity if the write's size change survived in full. */
  #sizeLimit({ oldSize, isSizeSaved }: UnsyncedWrite, index: number): number {
    const { sizeVersion, tornSize = 0 } = this.#progress;
    if (index < sizeVersion || isSizeSaved) return Infinity;
    return index === sizeVersion ? Math.max(oldSize, tornSize) : oldSize;
  }

  /** Whether a write's part within one sector reached the disk. */
  #survives({ oldSize, hasFailed }: UnsyncedWrite, index: number, part: ByteRange): boolean {
    const sector = floorTo(SECTOR_BYTES, part.from);
    if (part.from >= this.#finalSize) return false;
    // Writes beyond a truncation go to new blocks. If the truncation is lost, the file still has its old blocks.
    if (sector + SECTOR_BYTES > this.#lostTruncations[index]!) return false;
    // This file system writes appended data before the size, and the size has survived.
    if (this.#fileSystem === 'safe-append' && !hasFailed && part.to > oldSize) return true;
    return index < this.#progress.sectorVersion(sector) || this.#keptSectors.has(sector);
  }
}

/** The contents of a range before the write. */
function oldBytes({ replaced }: UnsyncedWrite, { from, to }: ByteRange): Buffer {
  const old = Buffer.alloc(to - from);
  for (const { offset, bytes } of replaced)
    if (offset < to && offset + bytes.length > from)
      bytes.copy(old, Math.max(0, offset - from), Math.max(0, from - offset));
  return old;
}
