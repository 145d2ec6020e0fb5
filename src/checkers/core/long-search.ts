import { noteAllocation } from '../../support/heap.ts';

/** About a tenth of a second of searching. */
const LONG_STEPS = 100_000;

let stepsLeft = Infinity;
let listener: (() => void) | undefined;

/**
 * Calls `listen` once, from within a search, when this thread's searches turn out to be long. History size cannot
 * predict that, because searches take exponential time. Pass `undefined` to remove the listener.
 */
export function onLongSearch(listen: (() => void) | undefined): void {
  listener = listen;
  stepsLeft = listen === undefined ? Infinity : LONG_STEPS;
}

/**
 * Counts search steps towards the threshold of `onLongSearch`. Every search that may take exponential time calls this
 * function as it runs. The count never affects a verdict, unless the heap is full.
 */
export function noteSearchSteps(steps: number): void {
  noteAllocation(steps);
  if (listener === undefined) return;
  stepsLeft -= steps;
  if (stepsLeft > 0) return;
  const listen = listener;
  onLongSearch(undefined);
  listen();
}
