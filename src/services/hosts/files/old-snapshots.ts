// A store restarts from its latest snapshot, and deletes the older ones unread, so damaging them would test nothing.
// Only a file's name says what it is. Other numbered files, such as log segments and tables, may all be in use.
import { groupBy } from '../../../support/group-by.ts';

/** A numbered file or folder that is called a snapshot, or that lies directly in a folder of snapshots. */
const SNAPSHOT = /^(.*?\/)?((?:snap(?:shot)?s?\/)[^/]*\d[^/]*|(?=[^/]*snap(?!py))[^/]*\d[^/]*)(?=\/|$)/i;
const NUMBER = /\b[\da-f]+\b|\d+/gi;
const MAX_DIGITS = 32;

/** Leaves out each snapshot that has a later one beside it, with the same name except for its numbers. */
export function withoutOldSnapshots<File extends { readonly path: string }>(files: readonly File[]): readonly File[] {
  const snapshots = files.flatMap((file) => {
    const [, folder = '', name] = SNAPSHOT.exec(file.path) ?? [];
    if (name === undefined) return [];
    const order = name.replaceAll(NUMBER, (digits) => digits.padStart(MAX_DIGITS, '0'));
    return { file, order, series: folder + name.replaceAll(NUMBER, '#') };
  });
  const old = [...groupBy(snapshots, ({ series }) => series).values()].flatMap((series) =>
    series.filter(({ order }) => series.some((other) => other.order > order)),
  );
  return files.filter((file) => !old.some((snapshot) => snapshot.file === file));
}
