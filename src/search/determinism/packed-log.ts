import { createHash } from 'node:crypto';
import { constants, deflateSync, inflateSync } from 'node:zlib';
import type { LoggedEvent } from '../../simulation/digest.ts';

/** An event log in compressed blocks, since logs of supervised processes can have a million entries. */
export type PackedLog = readonly { readonly hash: string; readonly base64: string }[];

const BLOCK_ENTRIES = 4096;

export function packLog(entries: readonly LoggedEvent[]): PackedLog {
  return Array.from({ length: Math.ceil(entries.length / BLOCK_ENTRIES) }, (_, i) => {
    const bytes = Buffer.from(JSON.stringify(entries.slice(i * BLOCK_ENTRIES, (i + 1) * BLOCK_ENTRIES)));
    return {
      hash: createHash('sha256').update(bytes).digest('base64'),
      base64: deflateSync(bytes, { level: constants.Z_BEST_SPEED }).toString('base64'),
    };
  });
}

export function unpackLog(log: PackedLog): readonly LoggedEvent[] {
  return log.flatMap(
    ({ base64 }) => JSON.parse(inflateSync(Buffer.from(base64, 'base64')).toString()) as LoggedEvent[],
  );
}

/** The same part of two logs, around their first difference; undefined if they are equal. */
export function unpackDifference(
  one: PackedLog,
  other: PackedLog,
): readonly [readonly LoggedEvent[], readonly LoggedEvent[]] | undefined {
  const at = (one.length > other.length ? one : other).findIndex((_, i) => one[i]?.hash !== other[i]?.hash);
  const around = (log: PackedLog): readonly LoggedEvent[] => unpackLog(log.slice(Math.max(0, at - 1), at + 2));
  return at < 0 ? undefined : [around(one), around(other)];
}
