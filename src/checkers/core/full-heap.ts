import { unlessHeapFills } from '../../support/heap.ts';
import type { Verdict } from './verdict.ts';

/** The verdict of a check, or `unknown` if it would fill the heap. */
export function withinHeap(check: () => Verdict): Verdict {
  return unlessHeapFills(check, (reason) => ({ verdict: 'unknown', exercised: {}, reason }));
}
