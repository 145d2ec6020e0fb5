import {
  assertRule,
  type RandomInt,
  type DiskFile,
  type FileSystemName,
  PAGE_BYTES,
  pagesOf,
} from '../../../simulation/disk-files.ts';
import { atLeast, type DiskProgress, drawProgress, firstChanges } from './disk-progress.ts';
import type { ByteRange, UnsyncedWrite } from './file-changes.ts';
import { type Fate, Rollback } from './rollback.ts';

/**
 * An undo log for the changes to one file that are not yet durable.
 *
 * The simulation stores a file only once, as programs see it. A write changes the file at once and adds a log entry,
 * and a sync removes entries. A power loss chooses how much of the log had reached the disk (`drawProgress`), and
 * undoes the rest (`Rollback`).
 *
 * For example, a synced file has one sector, `a`. A program overwrites it with `b`, and then appends the sectors `cd`
 * in one write. These are some of the states that a power loss can leave, where `0` is a sector of zeros:
 *
 * | file  | what reached the disk               | overwrite | append |
 * | ----- | ----------------------------------- | --------- | ------ |
 * | `a`   | nothing                             | lost      | lost   |
 * | `bc`  | everything up to the second sector  | kept      | torn   |
 * | `acd` | the append, ahead of the overwrite  | lost      | kept   |
 * | `a00` | only the new size                   | lost      | zeroed |
 *
 * Invariants:
 * 1. The log is sorted by `order`.
 * 2. After a power loss, the size and each sector have a value that they had at some time since their last sync.
 * 3. A change that a successful sync covered is never undone, unless an earlier sync failed to write it. Linux marks a
 *    page as clean even when writing it fails, so later syncs skip that page until it is modified again.
 */
export class UnsyncedWrites {
  readonly #file: DiskFile;
  #changes: UnsyncedWrite[] = [];
  /** The numbers of the pages that are marked as clean, although their data is not on the disk. */
  readonly #failedPages = new Set<number>();
  /** The last change that a successful sync of the whole file covered. It is used only to assert invariant 3. */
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

  /** The changes that the next sync would write. */
  get dirty(): readonly UnsyncedWrite[] {
    const isClean = ({ kind, from, to }: UnsyncedWrite): boolean =>
      kind !== 'resize' && pagesOf(from, to).every((page) => this.#failedPages.has(page));
    return this.#changes.filter((change) => !change.hasFailed || !isClean(change));
  }

  /** Logs a change. Any failed page that it touches becomes dirty again. */
  add(change: UnsyncedWrite): void {
    this.#changes.push(change);
    if (!this.hasFailedPages) return;
    // A truncation also touches the new last page, because it zeroes the rest of it.
    const to = change.kind === 'resize' ? change.oldSize : change.to;
    for (const page of pagesOf(change.from, to)) this.#failedPages.delete(page);
  }

  /**
   * Records a successful sync. It saves the dirty pages in the range, the size up to the range's end, and all resizes.
   *
   * @param order the last change before the sync began; later changes stay in the log
   */
  save(order: number, range: ByteRange): void {
    const unsaved = this.#writesUpTo(order).flatMap((write) => {
      const before = clip({ ...write, isSizeSaved: true }, { from: 0, to: range.from });
      const within = clip({ ...write, isSizeSaved: true }, range);
      // Undoing this part may still shrink the file, but not into the synced range.
      const after = clip({ ...write, oldSize: Math.max(write.oldSize, range.to) }, { from: range.to, to: Infinity });
      return [...before, ...within.flatMap((part) => this.#partsInFailedPages(part)), ...after];
    });
    this.#changes = [...unsaved, ...this.#changes.filter((change) => change.order > order)];
    if (range.from === 0 && range.to === Infinity) this.#syncedOrder = Math.max(this.#syncedOrder, order);
  }

  /** Records a failed sync, which marks the dirty pages in the range as clean without saving them. */
  fail(range: ByteRange): void {
    const parts = this.#writesUpTo(Infinity).flatMap((write) => clip(write, range));
    for (const page of parts.flatMap(({ from, to }) => pagesOf(from, to))) this.#failedPages.add(page);
    const orders = new Set(parts.map(({ order }) => order));
    this.#changes = this.#changes.map((change) => (orders.has(change.order) ? { ...change, hasFailed: true } : change));
  }

  /**
   * Undoes all but the first `spared` changes. The shrinker varies `spared` to find which lost change causes the
   * failure.
   */
  loseAll(spared: number): readonly Fate[] {
    return this.#rollBack(firstChanges(spared), 'posix');
  }

  /** Like `loseAll`, but a random part of the other changes survives too. */
  loseSome(spared: number, randomInt: RandomInt, fileSystem: FileSystemName, isSyncing: boolean): readonly Fate[] {
    const progress = drawProgress(this.#changes, randomInt, fileSystem, isSyncing);
    return this.#rollBack(atLeast(spared, progress), fileSystem);
  }

  #rollBack(progress: DiskProgress, fileSystem: FileSystemName): readonly Fate[] {
    const changes = this.#changes.splice(0);
    this.#failedPages.clear();
    for (const [index, { order, hasFailed = false }] of changes.entries()) {
      assertRule(hasFailed || order > this.#syncedOrder, 'a synced change is never undone');
      assertRule(order <= (changes[index + 1]?.order ?? Infinity), 'changes are undone in reverse order');
    }
    return new Rollback(this.#file, changes, progress, fileSystem).run();
  }

  #partsInFailedPages(write: UnsyncedWrite): readonly UnsyncedWrite[] {
    if (!this.hasFailedPages) return [];
    const pages = pagesOf(write.from, write.to);
    const failed = pages.filter((page) => this.#failedPages.has(page));
    if (failed.length === pages.length) return [write];
    return failed.flatMap((page) => clip(write, { from: page * PAGE_BYTES, to: (page + 1) * PAGE_BYTES }));
  }

  /**
   * Returns the writes up to `order`, treating resizes as durable: earlier writes are clipped to the truncated size.
   */
  #writesUpTo(order: number): readonly UnsyncedWrite[] {
    const writes: UnsyncedWrite[] = [];
    let truncatedTo = Infinity;
    for (const change of this.#changes.filter((one) => one.order <= order).reverse()) {
      if (change.kind === 'resize') truncatedTo = Math.min(truncatedTo, change.from);
      else if (truncatedTo === Infinity) writes.push(change);
      else writes.push(...clip({ ...change, isSizeSaved: true }, { from: 0, to: truncatedTo }));
    }
    return writes.reverse();
  }
}

/** Returns the part of a write that falls within a range, or an empty list if there is none. */
function clip(write: UnsyncedWrite, range: ByteRange): readonly UnsyncedWrite[] {
  const from = Math.max(write.from, range.from);
  const to = Math.min(write.to, range.to);
  return from < to ? [{ ...write, from, to }] : [];
}
