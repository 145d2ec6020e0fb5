// The record of a change to a file's contents, which holds everything that is needed to undo it.
import { type DiskFile, SECTOR_BYTES } from '../../../simulation/disk-files.ts';

/** Consecutive bytes of a file. */
export interface Extent {
  readonly offset: number;
  readonly bytes: Buffer;
}

/** Byte offsets. `to` is exclusive. */
export interface ByteRange {
  readonly from: number;
  readonly to: number;
}

/** A write to a range, or a resize. For a resize, `from` and `to` are both the new size. */
export interface ContentChange extends ByteRange {
  readonly kind: 'write' | 'mapped write' | 'resize';
  readonly oldSize: number;
  /** The bytes that the change overwrote or removed. Bytes that are not listed were zero. */
  readonly replaced: readonly Extent[];
  /** The file descriptor that made the change. */
  readonly descriptor?: number;
}

export interface UnsyncedWrite extends ContentChange {
  /** The change's sequence number on its disk. If a sync splits a write, all parts keep this number. */
  readonly order: number;
  readonly micros: number;
  /** The path that the file had at the time. */
  readonly path?: string;
  /** Set if a sync has made the file's size durable, but not this data. Undoing the write must not shrink the file. */
  readonly isSizeSaved?: true;
  /** Set if a sync has tried to write this data, and failed. */
  readonly hasFailed?: true;
}

/** Rounds an offset down to the start of its sector or page. */
export function floorTo(unit: number, offset: number): number {
  return offset - (offset % unit);
}

/** Splits a range at every sector boundary. */
export function splitBySector({ from, to }: ByteRange): readonly ByteRange[] {
  const parts: ByteRange[] = [];
  for (let start = from; start < to; start = parts.at(-1)!.to)
    parts.push({ from: start, to: Math.min(to, floorTo(SECTOR_BYTES, start) + SECTOR_BYTES) });
  return parts;
}

/** Restores a truncated or emptied file's old size and bytes. */
export function restoreContents(file: DiskFile, size: number, extents: readonly Extent[]): void {
  file.resize(size);
  for (const { offset, bytes } of extents) file.overwrite(offset, bytes);
}
