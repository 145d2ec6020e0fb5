// Chooses how far the disk had got with a file's unsynced changes when the power failed.
// A seed must always give the same run, so the order of the calls to `randomInt` matters.
import { type RandomInt, type FileSystemName, PAGE_BYTES, SECTOR_BYTES } from '../../../simulation/disk-files.ts';
import { floorTo, splitBySector, type UnsyncedWrite } from './file-changes.ts';

type Changes = readonly UnsyncedWrite[];

/**
 * The file's size and each of its sectors reach the disk independently, so each has its own version there. Version n
 * is the value after the first n unsynced changes; version 0 is the value at the last sync.
 */
export interface DiskProgress {
  readonly sizeVersion: number;
  /** The on-disk file size if the change after `sizeVersion` was only partly written. Always a sector boundary. */
  readonly tornSize?: number;
  sectorVersion(sectorOffset: number): number;
}

/** The first `count` changes reached the disk completely, and nothing else did. */
export function firstChanges(count: number): DiskProgress {
  return { sizeVersion: count, sectorVersion: () => count };
}

/** Advances `progress` so that it includes at least the first `count` changes. */
export function atLeast(count: number, progress: DiskProgress): DiskProgress {
  return {
    ...(count > progress.sizeVersion ? firstChanges(count) : progress),
    sectorVersion: (offset) => Math.max(count, progress.sectorVersion(offset)),
  };
}

/** @param isSyncing whether the disk was busy writing these changes, which makes partial data more likely */
export function drawProgress(
  changes: Changes,
  randomInt: RandomInt,
  fileSystem: FileSystemName,
  isSyncing: boolean,
): DiskProgress {
  const noData = (): DiskProgress =>
    fileSystem === 'safe-append' ? firstChanges(0) : sizeWithoutData(changes, randomInt);
  const patterns = [
    () => (isSyncing ? oneWriteMissing(changes, randomInt) : noData()),
    () => firstChanges(randomInt(changes.length + 1)),
    () => oneWriteMissing(changes, randomInt),
    () => tornWrite(changes, randomInt),
    () => reorderedBlocks(changes, randomInt),
  ];
  return patterns[randomInt(patterns.length)]!();
}

/**
 * Everything reached the disk except one write, or one sector of that write. This is ALICE's ordering test (Pillai et
 * al., OSDI 2014).
 */
function oneWriteMissing(changes: Changes, randomInt: RandomInt): DiskProgress {
  const latest = changes.length;
  // Avoid picking the last change, since losing only that change would not be a reordering.
  const index = randomInt(Math.max(1, latest - 1));
  const write = changes[index]!;
  if (write.kind === 'resize') return firstChanges(index + 1);
  const sectors = splitBySector(write);
  const missing = randomInt(2) === 0 ? write : sectors[randomInt(sectors.length)]!;
  const isMissing = (offset: number): boolean => offset + SECTOR_BYTES > missing.from && offset < missing.to;
  return { sizeVersion: latest, sectorVersion: (offset) => (isMissing(offset) ? index : latest) };
}

/** The disk wrote the changes in order, and stopped in the middle of one. */
function tornWrite(changes: Changes, randomInt: RandomInt): DiskProgress {
  const index = randomInt(changes.length);
  const { from, to } = changes[index]!;
  if (countBoundaries(from, to) < 1) return firstChanges(index);
  const tornSize = drawBoundary(from, to, randomInt);
  return { sizeVersion: index, tornSize, sectorVersion: (offset) => (offset < tornSize ? index + 1 : index) };
}

/** The disk wrote each sector, or each page, at a different time. */
function reorderedBlocks(changes: Changes, randomInt: RandomInt): DiskProgress {
  const latest = changes.length;
  const drawVersion = (): number => [0, latest, randomInt(latest + 1)][randomInt(3)]!;
  const blockBytes = randomInt(2) === 0 ? SECTOR_BYTES : PAGE_BYTES;
  const versions = new Map<number, number>();
  return {
    ...drawSize(changes, randomInt(2) === 0 ? latest : drawVersion(), randomInt),
    sectorVersion(offset) {
      const block = floorTo(blockBytes, offset);
      if (!versions.has(block)) versions.set(block, drawVersion());
      return versions.get(block)!;
    },
  };
}

/** The journal saved a size, but none of the data arrived. This is common on ext4. */
function sizeWithoutData(changes: Changes, randomInt: RandomInt): DiskProgress {
  return { ...drawSize(changes, randomInt(changes.length + 1), randomInt), sectorVersion: () => 0 };
}

/** Returns either exactly this version of the size, or a size partway through the append that follows it. */
function drawSize(changes: Changes, sizeVersion: number, randomInt: RandomInt): Omit<DiskProgress, 'sectorVersion'> {
  const next = changes[sizeVersion];
  const canTear = next?.kind === 'write' && countBoundaries(next.oldSize, next.to) >= 1;
  if (!canTear || randomInt(2) === 0) return { sizeVersion };
  return { sizeVersion, tornSize: drawBoundary(next.oldSize, next.to, randomInt) };
}

/** Counts the sector boundaries strictly between two offsets. A write can tear only there. */
function countBoundaries(from: number, to: number): number {
  return Math.ceil(to / SECTOR_BYTES) - Math.floor(from / SECTOR_BYTES) - 1;
}

function drawBoundary(from: number, to: number, randomInt: RandomInt): number {
  return floorTo(SECTOR_BYTES, from) + SECTOR_BYTES * (1 + randomInt(countBoundaries(from, to)));
}
