/** About a tenth of a second of searching. */
const LONG_STEPS = 100_000;

let stepsLeft = Infinity;
let listener: (() => void) | undefined;

/**
 * Calls `listen` once, from within a search, when the searches of this thread turn out to be long. The size of a history
 * says nothing about that, since they take exponential time. Undefined ends the watch.
 */
export function onLongSearch(listen: (() => void) | undefined): void {
  listener = listen;
  stepsLeft = listen === undefined ? Infinity : LONG_STEPS;
}

/** Every search that may take exponential time reports its steps here as it goes. No verdict depends on that. */
export function noteSearchSteps(steps: number): void {
  if (listener === undefined) return;
  stepsLeft -= steps;
  if (stepsLeft > 0) return;
  const listen = listener;
  onLongSearch(undefined);
  listen();
}
