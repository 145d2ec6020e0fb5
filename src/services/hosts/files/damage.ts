// Damage to durable data, as in Jepsen's `bitflip` and `truncate-file`, and in TigerBeetle's simulated storage.
import { type DamageKind, type DiskFile, type RandomInt, SECTOR_BYTES } from '../../../simulation/disk-files.ts';

export interface DataFile extends Omit<DiskFile, 'isDeleted'> {
  readonly bytes: Buffer;
}

const MAX_FLIPS = 4;
const EMPTY_SECTOR = Buffer.alloc(SECTOR_BYTES);

/** A numbered file or folder that is called a snapshot, or that lies directly in a folder of snapshots. */
const SNAPSHOT = /^(.*?\/)?((?:snap(?:shot)?s?\/)[^/]*\d[^/]*|(?=[^/]*snap(?!py))[^/]*\d[^/]*)(?=\/|$)/i;
const NUMBER = /\b[\da-f]+\b|\d+/gi;
const MAX_DIGITS = 32;

/**
 * Damages a random file in a region that contains data. Stores preallocate far more space than they use, so damage at a
 * random offset would usually be harmless.
 */
export function damageFile(
  kind: DamageKind,
  files: readonly DataFile[],
  randomInt: RandomInt,
): { path: string; text: string } | undefined {
  const used = withoutOldSnapshots(files.filter(({ bytes }) => usedSectors(bytes).length > 0)).map((file) => ({
    file,
    sectors: usedSectors(file.bytes),
  }));
  if (used.length === 0) return undefined;
  // Half of the time, files are weighted by size, as in reality. Otherwise they are equally likely, so that small but
  // vital files, such as a Raft node's vote, are hit too.
  const candidates = randomInt(2) === 0 ? used : used.flatMap((one) => one.sectors.map(() => one));
  const { file, sectors } = candidates[randomInt(candidates.length)]!;
  const { path, bytes } = file;
  const drawSector = (): number => sectors[randomInt(sectors.length)]!;
  const drawOffset = (): number => {
    const sector = drawSector();
    return sector + randomInt(bytes.subarray(sector, sector + SECTOR_BYTES).findLastIndex((byte) => byte !== 0) + 1);
  };
  switch (kind) {
    case 'bit-rot': {
      const offsets = [...new Set(Array.from({ length: 1 + randomInt(MAX_FLIPS) }, drawOffset))].sort((a, b) => a - b);
      for (const offset of offsets) file.overwrite(offset, Buffer.of(bytes[offset]! ^ (1 << randomInt(8))));
      return { path, text: `has a flipped bit at ${offsets.length === 1 ? 'byte' : 'bytes'} ${offsets.join(', ')}` };
    }
    case 'truncated-file': {
      const size = drawOffset();
      file.resize(size);
      return { path, text: `is truncated from ${bytes.length} to ${size} bytes` };
    }
    case 'misdirected-write': {
      const source = drawSector();
      const target = drawSector();
      file.overwrite(target, Buffer.concat([bytes.subarray(source)], SECTOR_BYTES));
      file.overwrite(source, EMPTY_SECTOR);
      return {
        path,
        text: `lacks the sector at ${source}${source === target ? '' : `, which was written at ${target}`}`,
      };
    }
  }
}

function usedSectors(bytes: Buffer): readonly number[] {
  const offsets: number[] = [];
  for (let from = 0; from < bytes.length; from += SECTOR_BYTES) {
    const length = Math.min(SECTOR_BYTES, bytes.length - from);
    if (bytes.compare(EMPTY_SECTOR, 0, length, from, from + length) !== 0) offsets.push(from);
  }
  return offsets;
}

/**
 * Leaves out each snapshot that has a later one beside it, with the same name except for its numbers.
 *
 * A store restarts from its latest snapshot, and deletes the older ones unread, so damaging them would test nothing.
 * Only a file's name says what it is. Other numbered files, such as log segments and tables, may all be in use.
 */
function withoutOldSnapshots<File extends { readonly path: string }>(files: readonly File[]): readonly File[] {
  const snapshots = files.flatMap((file) => {
    const [, folder = '', name] = SNAPSHOT.exec(file.path) ?? [];
    if (name === undefined) return [];
    const order = name.replaceAll(NUMBER, (digits) => digits.padStart(MAX_DIGITS, '0'));
    return { file, order, series: folder + name.replaceAll(NUMBER, '#') };
  });
  const old = [...Map.groupBy(snapshots, ({ series }) => series).values()].flatMap((series) =>
    series.filter(({ order }) => series.some((other) => other.order > order)),
  );
  return files.filter((file) => !old.some((snapshot) => snapshot.file === file));
}
