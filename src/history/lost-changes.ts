import type { History } from './history.ts';
import { durationText } from './text/plain-text.ts';
import { isFields } from './text/values.ts';

/** The name of a host's observation whose value is a `LostChanges`. */
export const LOST_CHANGES = 'lost-changes';

/** The changes of one file or folder that the simulated disk has discarded. */
export interface LostChanges {
  /** The host, the number of the loss on that host, and the path, such as `db 2 wal/log`. */
  readonly id: string;
  /** Those of the first and the last lost change among all unsynced changes of the file or folder, from 0. */
  readonly positions: readonly [first: number, last: number];
  readonly path: string;
  /** The first few, such as `write of 4 bytes at 16`, and the number of all. */
  readonly changes: readonly string[];
  readonly count: number;
  /** The time since the first of them; absent for writes through a mapping. */
  readonly ageMicros?: number;
  /** The call that makes them durable, and how far it had come. */
  readonly sync: 'fsync' | 'msync' | 'folder';
  readonly state: 'missing' | 'running' | 'failed' | 'ignored';
  /** A change that was made after a lost one, and survived. */
  readonly survivor?: string;
  /** Set for the name of a file that was synced, and for one that a later name has overtaken. */
  readonly needsPosix?: true;
}

/** How many of the first unsynced changes of a file or folder survive a loss in any case, by `LostChanges.id`. */
export type SavedChanges = Readonly<Record<string, number | 'all'>>;

/** The lost changes of a history, with their hosts, and their times in nanoseconds. */
export function lostChangesOf(history: History): readonly (LostChanges & { host: string; nanos: number })[] {
  return history
    .observations(LOST_CHANGES)
    .filter(({ value }) => isFields(value) && Array.isArray(value['changes']))
    .map(({ time, process, value }) => ({ ...(value as LostChanges), host: String(process), nanos: time }));
}

/** Sentences that say why the changes were not durable. */
export function describeSync({ sync, state, survivor, ageMicros }: LostChanges): string {
  const call = { fsync: 'fsync of the file', msync: 'msync of these pages', folder: 'fsync of the folder' }[sync];
  const cause = {
    missing: `The power failed${ageMicros === undefined ? '' : ` ${durationText(ageMicros)} later,`} before any ${call}.`,
    running: `The ${call} had not returned.`,
    ignored: `The disk ignored the ${call}.`,
    failed: `The ${call} failed. The data stayed readable in the cache, but later syncs skipped it.`,
  }[state];
  return survivor === undefined
    ? cause
    : `${cause} A later change survived because there was no sync between the two changes: ${survivor}.`;
}
