import type { Stats } from 'node:fs';
import { type FileHandle, open, stat } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { HistoryError } from '../history-error.ts';

/** File events are unreliable on network and container mounts, so the file is polled. */
const POLL_MILLIS = 50;
const CHUNK_BYTES = 256 * 1024;

/** This many bytes are read again with each chunk, to notice a file that was rewritten between two polls. */
const OVERLAP_BYTES = 256;

export interface FollowOptions {
  /** Whether the writer has finished, given the milliseconds since the file last grew. */
  readonly isFinished: (idleMillis: number) => boolean;
  /** Stops following, with an `AbortError`. */
  readonly signal: AbortSignal;
}

/**
 * Yields the bytes of a file while it grows, like `tail -f`. Waits for a file that does not exist yet.
 *
 * @throws HistoryError if the file is truncated, rewritten, replaced or removed, or is not a regular file
 */
export async function* followFile(path: string, { isFinished, signal }: FollowOptions): AsyncGenerator<Buffer> {
  let lastGrowth = performance.now();
  const isOver = (): boolean => isFinished(performance.now() - lastGrowth);
  while (!isOver() && (await statIfExists(path)) === undefined) await sleep(POLL_MILLIS, undefined, { signal });
  const stats = await statIfExists(path);
  if (stats === undefined) throw new HistoryError('no such file');
  if (!stats.isFile())
    throw new HistoryError('is not a regular file, so it cannot be followed; pass a pipe as standard input (-)');
  const file = await open(path);
  try {
    let position = 0;
    let tail = Buffer.alloc(0);
    for (;;) {
      // Check before reading, so that the writer's last bytes are not missed.
      const isLast = isOver();
      const buffer = Buffer.allocUnsafe(tail.length + CHUNK_BYTES);
      const { bytesRead } = await file.read(buffer, 0, buffer.length, position - tail.length);
      if (bytesRead < tail.length || !tail.equals(buffer.subarray(0, tail.length)))
        throw changed('truncated', position);
      const chunk = buffer.subarray(tail.length, bytesRead);
      if (chunk.length > 0) {
        position += chunk.length;
        tail = Buffer.from(buffer.subarray(Math.max(0, bytesRead - OVERLAP_BYTES), bytesRead));
        yield chunk;
        lastGrowth = performance.now();
      } else if (!(await isAt(path, file))) throw changed('replaced or removed', position);
      else if (isLast) return;
      else await sleep(POLL_MILLIS, undefined, { signal });
    }
  } finally {
    await file.close();
  }
}

function changed(how: string, position: number): HistoryError {
  return new HistoryError(
    `was ${how} after ${position} bytes had been read; start the check again for the new history`,
  );
}

async function isAt(path: string, file: FileHandle): Promise<boolean> {
  return (await statIfExists(path))?.ino === (await file.stat()).ino;
}

async function statIfExists(path: string): Promise<Stats | undefined> {
  try {
    return await stat(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}
