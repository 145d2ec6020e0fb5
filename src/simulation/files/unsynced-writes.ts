import {
  assertRule,
  type Below,
  type DiskFile,
  type FileSystemName,
  PAGE_BYTES,
  pagesOf,
  SECTOR_BYTES,
} from './disk-files.ts';

/** Some bytes of a file. */
export interface Extent {
  readonly offset: number;
  readonly bytes: Buffer;
}

export interface Range {
  readonly from: number;
  readonly to: number;
}

/** A write to a range, or a change of the size to `from`. */
export interface ContentChange extends Range {
  readonly kind: 'write' | 'mapped write' | 'resize';
  readonly oldSize: number;
  /** The bytes that it overwrites or removes. Any others were zero. */
  readonly replaced: readonly Extent[];
  /** The descriptor through which it was written. */
  readonly descriptor?: number;
}

export interface UnsyncedWrite extends ContentChange {
  /** Its position among all changes of the disk, and its time. */
  readonly order: number;
  readonly micros: number;
  /** Set if a sync of other pages has made the size of the file durable. */
  readonly isSizeSaved?: true;
  /** Set if a sync of it has failed. */
  readonly hasFailed?: true;
}

export interface Fate {
  readonly change: UnsyncedWrite;
  /** `zeroed` is an append of which only the size has survived. */
  readonly outcome: 'kept' | 'torn' | 'zeroed' | 'lost';
}

/** How many of a file's changes have reached the disk: for its size, and for the sector at each offset. */
interface Progress {
  readonly ofSize: number;
  /** The size that the next change, an append, has reached. */
  readonly tornSize?: number;
  ofSector(offset: number): number;
}

const floorTo = (unit: number, offset: number): number => offset - (offset % unit);
const upTo = (count: number): Progress => ({ ofSize: count, ofSector: () => count });

/**
 * The changes of one file's contents that are not durable. After a power loss, each sector and the size have one of the
 * values that they have had since their last sync.
 *
 * Linux marks a page as clean even if it has failed to write it. The writes to such a page stay in this log, and syncs
 * skip them until the page is changed again.
 */
export class UnsyncedWrites {
  readonly #file: DiskFile;
  #changes: UnsyncedWrite[] = [];
  readonly #failedPages = new Set<number>();
  /** The last change that a successful sync of the whole file has covered. */
  #syncedOrder = 0;

  constructor(file: DiskFile) {
    this.#file = file;
  }

  get isEmpty(): boolean {
    return this.#changes.length === 0;
  }

  get hasFailedPages(): boolean {
    return this.#failedPages.size > 0;
  }

  /** The changes that a sync has yet to write. */
  get dirty(): readonly UnsyncedWrite[] {
    const isClean = ({ kind, from, to }: UnsyncedWrite): boolean =>
      kind !== 'resize' && pagesOf(from, to).every((page) => this.#failedPages.has(page));
    return this.#changes.filter((change) => !change.hasFailed || !isClean(change));
  }

  add(change: UnsyncedWrite): void {
    this.#changes.push(change);
    // A truncation zeroes the rest of the last page, and so changes it too.
    const from = change.from;
    const to = change.kind === 'resize' ? change.oldSize : change.to;
    if (this.hasFailedPages) for (const page of pagesOf(from, to)) this.#failedPages.delete(page);
  }

  /** Makes some changes up to `order` durable: the dirty pages within a range, the size up to its end, and truncations. */
  save(order: number, range: Range): void {
    const left = this.#writesUpTo(order).flatMap((write) => [
      ...clip({ ...write, isSizeSaved: true }, { from: 0, to: range.from }),
      ...clip({ ...write, isSizeSaved: true }, range).flatMap((part) => this.#inFailedPages(part)),
      ...clip({ ...write, oldSize: Math.max(write.oldSize, range.to) }, { from: range.to, to: Infinity }),
    ]);
    this.#changes = [...left, ...this.#changes.filter((change) => change.order > order)];
    if (range.from === 0 && range.to === Infinity) this.#syncedOrder = Math.max(this.#syncedOrder, order);
  }

  /** Marks the dirty pages within a range as clean, without saving them. */
  fail(range: Range): void {
    const parts = this.#writesUpTo(Infinity).flatMap((write) => clip(write, range));
    for (const page of parts.flatMap(({ from, to }) => pagesOf(from, to))) this.#failedPages.add(page);
    const orders = new Set(parts.map(({ order }) => order));
    this.#changes = this.#changes.map((change) => (orders.has(change.order) ? { ...change, hasFailed: true } : change));
  }

  /** @param saved the number of the first changes that survive nevertheless */
  loseAll(saved: number): readonly Fate[] {
    return this.#revert(upTo(saved), 'posix');
  }

  /** @param isSyncing whether the disk was writing these changes, which makes a partial state more likely */
  loseSome(saved: number, below: Below, fileSystem: FileSystemName, isSyncing: boolean): readonly Fate[] {
    const ways = [
      () => (isSyncing ? this.#omitOne(below) : fileSystem === 'safe-append' ? upTo(0) : this.#sizeOnly(below)),
      () => upTo(below(this.#changes.length + 1)),
      () => this.#omitOne(below),
      () => this.#tear(below),
      () => this.#reorder(below),
    ];
    const drawn = ways[below(ways.length)]!();
    const ofSector = (offset: number): number => Math.max(saved, drawn.ofSector(offset));
    return this.#revert({ ...(saved > drawn.ofSize ? upTo(saved) : drawn), ofSector }, fileSystem);
  }

  #inFailedPages(write: UnsyncedWrite): readonly UnsyncedWrite[] {
    if (!this.hasFailedPages) return [];
    const pages = pagesOf(write.from, write.to);
    const failed = pages.filter((page) => this.#failedPages.has(page));
    if (failed.length === pages.length) return [write];
    return failed.flatMap((page) => clip(write, { from: page * PAGE_BYTES, to: (page + 1) * PAGE_BYTES }));
  }

  /** As in ALICE's test of ordering, later changes have overtaken one write, or one of its sectors. */
  #omitOne(below: Below): Progress {
    const { length } = this.#changes;
    const count = below(Math.max(1, length - 1));
    const write = this.#changes[count]!;
    if (write.kind === 'resize') return upTo(count + 1);
    const sectors = sectorsOf(write);
    const { from, to } = below(2) === 0 ? write : sectors[below(sectors.length)]!;
    return { ofSize: length, ofSector: (offset) => (offset + SECTOR_BYTES > from && offset < to ? count : length) };
  }

  /** The disk has written in order, and stopped within a write. */
  #tear(below: Below): Progress {
    const count = below(this.#changes.length);
    const { from, to } = this.#changes[count]!;
    const first = floorTo(SECTOR_BYTES, from);
    const boundaries = Math.ceil((to - first) / SECTOR_BYTES) - 1;
    if (boundaries < 1) return upTo(count);
    const tornSize = first + SECTOR_BYTES * (1 + below(boundaries));
    return { ofSize: count, tornSize, ofSector: (offset) => (offset < tornSize ? count + 1 : count) };
  }

  /** The disk has written each sector, or each page, at a time of its own. */
  #reorder(below: Below): Progress {
    const { length } = this.#changes;
    const draw = (): number => [0, length, below(length + 1)][below(3)]!;
    const unit = below(2) === 0 ? SECTOR_BYTES : PAGE_BYTES;
    const counts = new Map<number, number>();
    return {
      ...this.#sizeAfter(below(2) === 0 ? length : draw(), below),
      ofSector(offset) {
        const block = floorTo(unit, offset);
        if (!counts.has(block)) counts.set(block, draw());
        return counts.get(block)!;
      },
    };
  }

  /** The journal has saved a size, but none of the data has arrived. This is common on ext4. */
  #sizeOnly(below: Below): Progress {
    return { ...this.#sizeAfter(below(this.#changes.length + 1), below), ofSector: () => 0 };
  }

  /** The size after some changes, or one within the append that follows them. */
  #sizeAfter(ofSize: number, below: Below): Omit<Progress, 'ofSector'> {
    const next = this.#changes[ofSize];
    if (next?.kind !== 'write') return { ofSize };
    const first = floorTo(SECTOR_BYTES, next.oldSize);
    const boundaries = Math.ceil((next.to - first) / SECTOR_BYTES) - 1;
    if (boundaries < 1 || below(2) === 0) return { ofSize };
    return { ofSize, tornSize: first + SECTOR_BYTES * (1 + below(boundaries)) };
  }

  /** Undoes the changes that have not reached the disk, the latest first. */
  #revert(progress: Progress, fileSystem: FileSystemName): readonly Fate[] {
    const changes = this.#changes.splice(0);
    this.#failedPages.clear();
    const { ofSize, tornSize = 0 } = progress;
    // Writes beyond a truncation go to new blocks, which the file does not have if the truncation is lost.
    let cut = Infinity;
    const newBlocksFrom = changes.map(({ kind, to, oldSize }, i) =>
      i >= ofSize && kind === 'resize' && to < oldSize ? (cut = Math.min(cut, to)) : cut,
    );
    const finalSize = Math.max(tornSize, changes.slice(ofSize).find((one) => !one.isSizeSaved)?.oldSize ?? Infinity);
    const keptSectors = new Set<number>();
    const fates: Fate[] = [];
    let end = Infinity;
    for (const [i, change] of [...changes.entries()].reverse()) {
      const { kind, from, oldSize, isSizeSaved, hasFailed = false } = change;
      assertRule(hasFailed || change.order > this.#syncedOrder, 'a synced change is never undone');
      assertRule(change.order <= (changes[i + 1]?.order ?? Infinity), 'changes are undone in reverse order');
      if (kind === 'resize') {
        if (i < ofSize) end = Math.min(end, from);
        else restoreContents(this.#file, oldSize, change.replaced);
        fates.push({ change, outcome: i < ofSize ? 'kept' : 'lost' });
        continue;
      }
      const wanted = Math.min(change.to, end);
      const reached = i < ofSize || isSizeSaved ? Infinity : Math.max(oldSize, i === ofSize ? tornSize : 0);
      if (reached < wanted) this.#file.resize(reached);
      const lost = sectorsOf({ from, to: Math.min(wanted, reached) }).filter((part) => {
        const sector = floorTo(SECTOR_BYTES, part.from);
        if (sector + SECTOR_BYTES > newBlocksFrom[i]! || part.from >= finalSize) return true;
        const precedesSize = fileSystem === 'safe-append' && !hasFailed && part.to > oldSize;
        if (precedesSize || i < progress.ofSector(sector)) keptSectors.add(sector);
        return !keptSectors.has(sector);
      });
      for (const part of lost) this.#file.overwrite(part.from, oldBytes(change, part));
      const lostBytes = lost.reduce((sum, part) => sum + part.to - part.from, Math.max(0, wanted - reached));
      const whole = from >= oldSize && from < finalSize ? 'zeroed' : 'lost';
      fates.push({ change, outcome: lostBytes === 0 ? 'kept' : lostBytes < wanted - from ? 'torn' : whole });
    }
    return fates.reverse();
  }

  /** The writes up to `order`, as they remain once the truncations among them are durable. */
  #writesUpTo(order: number): readonly UnsyncedWrite[] {
    let end = Infinity;
    return this.#changes
      .filter((change) => change.order <= order)
      .reverse()
      .flatMap((change) => {
        if (change.kind !== 'resize')
          return end === Infinity ? change : clip({ ...change, isSizeSaved: true }, { from: 0, to: end });
        end = Math.min(end, change.from);
        return [];
      })
      .reverse();
  }
}

/** Gives a truncated or emptied file its old size and bytes. */
export function restoreContents(file: DiskFile, size: number, extents: readonly Extent[]): void {
  file.resize(size);
  for (const { offset, bytes } of extents) file.overwrite(offset, bytes);
}

function clip(write: UnsyncedWrite, range: Range): readonly UnsyncedWrite[] {
  const from = Math.max(write.from, range.from);
  const to = Math.min(write.to, range.to);
  return from < to ? [{ ...write, from, to }] : [];
}

function sectorsOf({ from, to }: Range): readonly Range[] {
  const parts: Range[] = [];
  for (let start = from; start < to; start = parts.at(-1)!.to)
    parts.push({ from: start, to: Math.min(to, floorTo(SECTOR_BYTES, start) + SECTOR_BYTES) });
  return parts;
}

function oldBytes({ replaced }: ContentChange, { from, to }: Range): Buffer {
  const old = Buffer.alloc(to - from);
  for (const { offset, bytes } of replaced)
    if (offset < to && offset + bytes.length > from)
      bytes.copy(old, Math.max(0, offset - from), Math.max(0, from - offset));
  return old;
}
