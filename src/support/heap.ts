// Checkers also run in browsers, so this file imports nothing from Node.

/** The heap's limit includes up to this much for new objects, which can't hold a history. */
const YOUNG_BYTES = 96 * 2 ** 20;

/** V8 aborts the process a little before its old objects reach the limit. */
const USABLE_SHARE = 0.75;
/** Far enough above the usable share that the collections of `noteAllocation` are rare. */
const COLLECTING_SHARE = 0.85;

/** A look at the heap takes about a microsecond, and so many allocations take about a mebibyte. */
const ALLOCATIONS_PER_LOOK = 2_048;

let allocationsLeft = ALLOCATIONS_PER_LOOK;
let isWatching = false;
let isFull = false;

export class FullHeapError extends RangeError {}

export function adviceOnHeap(): string {
  const mebibytes = Math.round(process.getBuiltinModule('node:v8').getHeapStatistics().heap_size_limit / 2 ** 20);
  return (
    `the check needs more than Node's heap of ${mebibytes} MiB. Raise it, as in ` +
    `NODE_OPTIONS=--max-old-space-size=${4 * mebibytes}, or check a shorter history`
  );
}

/** @throws FullHeapError if the heap is nearly full. Unlike V8's abort, that can be caught. */
export function requireFreeHeap(): void {
  if (shareInUse() > USABLE_SHARE) throw new FullHeapError(`heap out of memory: ${adviceOnHeap()}`);
}

/** The result of `work`, or of `instead` if it nearly fills the heap. That is noticed only in `noteAllocation`. */
export function unlessHeapFills<Result>(work: () => Result, instead: (advice: string) => Result): Result {
  if (isWatching || typeof process === 'undefined') return work();
  [isWatching, isFull] = [true, false];
  try {
    const result = work();
    // The work may have caught the error, and mistaken it for something else.
    if (!isFull) return result;
  } catch (error) {
    if (!isFull) throw error;
  } finally {
    isWatching = false;
  }
  return instead(adviceOnHeap());
}

/** Counts work that may keep small objects, such as the steps of a search. Ends `unlessHeapFills` if need be. */
export function noteAllocation(count = 1): void {
  allocationsLeft -= count;
  if (allocationsLeft > 0) return;
  allocationsLeft = ALLOCATIONS_PER_LOOK;
  if (!isWatching || shareInUse() < COLLECTING_SHARE) return;
  // Only a context that is created after the flag is set can collect the garbage.
  process.getBuiltinModule('node:v8').setFlagsFromString('--expose-gc');
  process.getBuiltinModule('node:vm').runInNewContext('gc()');
  if (shareInUse() <= USABLE_SHARE) return;
  isFull = true;
  throw new FullHeapError(adviceOnHeap());
}

function shareInUse(): number {
  const { used_heap_size: used, heap_size_limit: limit } = process.getBuiltinModule('node:v8').getHeapStatistics();
  return used / Math.max(limit - YOUNG_BYTES, limit / 4);
}
