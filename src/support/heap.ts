import { getHeapStatistics } from 'node:v8';

/** The heap's limit includes up to this much for new objects, which can't hold a history. */
const YOUNG_BYTES = 96 * 2 ** 20;

/** V8 aborts the process a little before its old objects reach the limit. */
const USABLE_SHARE = 0.75;

export function adviceOnHeap(): string {
  const mebibytes = Math.round(getHeapStatistics().heap_size_limit / 2 ** 20);
  return (
    `the check needs more than Node's heap of ${mebibytes} MiB. Raise it, as in ` +
    `NODE_OPTIONS=--max-old-space-size=${4 * mebibytes}, or check a shorter history`
  );
}

/** @throws RangeError if the heap is nearly full. Unlike V8's abort, that can be caught. */
export function requireFreeHeap(): void {
  const { used_heap_size: used, heap_size_limit: limit } = getHeapStatistics();
  if (used > USABLE_SHARE * Math.max(limit - YOUNG_BYTES, limit / 4))
    throw new RangeError(`heap out of memory: ${adviceOnHeap()}`);
}
