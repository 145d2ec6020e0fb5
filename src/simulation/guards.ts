/** Thrown when code inside a run uses a source of nondeterminism, such as a real clock. */
export class NondeterminismError extends Error {
  /** Number of the event in which it happened; undefined for the last event of the run. */
  readonly event: number | undefined;

  constructor(what: string, event?: number) {
    super(`${what} inside a run: time, randomness and concurrency must come from the simulation`);
    this.name = 'NondeterminismError';
    this.event = event;
  }
}

const FORBIDDEN_GLOBALS = [
  'Date',
  'setTimeout',
  'setInterval',
  'setImmediate',
  'queueMicrotask',
  'performance',
  'crypto',
  'fetch',
  'Intl',
  'WeakRef',
  'FinalizationRegistry',
] as const;

/** Undefined in a browser, where promises cannot be observed. */
const asyncHooks = typeof process === 'undefined' ? undefined : process.getBuiltinModule('node:async_hooks');

/** Clocks and the task queue of Node's `process`. */
const FORBIDDEN_OF_PROCESS = ['hrtime', 'uptime', 'cpuUsage', 'memoryUsage', 'nextTick'] as const;

/**
 * Runs `simulate` with real clocks, timers, randomness and garbage collector hooks replaced by ones that throw.
 *
 * @param eventNow the number of the current event
 * @throws NondeterminismError when the run used one of them, or created a promise. Promises are reported at the end of
 *   the run.
 */
export function withGuards<T>(simulate: () => T, eventNow?: () => number): T {
  let promises = 0;
  let firstIn: number | undefined = undefined;
  const hook = asyncHooks?.createHook({
    init(_id, type) {
      if (type === 'PROMISE' && promises++ === 0) firstIn = eventNow?.();
    },
  });
  const undos: (() => void)[] = [];
  try {
    for (const name of FORBIDDEN_GLOBALS) undos.push(forbid(globalThis, name));
    if (typeof process !== 'undefined') for (const name of FORBIDDEN_OF_PROCESS) undos.push(forbid(process, name));
    undos.push(forbid(Math, 'random'));
    hook?.enable();
    const result = simulate();
    if (promises > 0) throw new NondeterminismError(`${promises} promise(s) created`, firstIn);
    return result;
  } finally {
    hook?.disable();
    for (const undo of undos.reverse()) undo();
  }
}

/** Replaces a property by one that throws on use. Returns a function that restores it. */
function forbid(owner: object, name: string): () => void {
  const original = Object.getOwnPropertyDescriptor(owner, name);
  if (original === undefined) return () => undefined;
  const refuse = (): never => {
    throw new NondeterminismError(`${name} used`);
  };
  // Not an arrow function: a proxy traps `construct` only if its target is a constructor.
  const trap = new Proxy(function trapped() {}, { get: refuse, construct: refuse, apply: refuse });
  Object.defineProperty(owner, name, { value: trap, configurable: true, writable: true });
  return () => Object.defineProperty(owner, name, original);
}
