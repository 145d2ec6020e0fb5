import { stopPromiseLoop } from '../support/endless-loops/promise-loop.ts';
import { GLOBAL_API, globalNamed, listedNames, apiNamesOf, MODULE_API } from '../support/node-api.ts';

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

/** Undefined in a browser, where promises cannot be observed. */
const asyncHooks = typeof process === 'undefined' ? undefined : process.getBuiltinModule('node:async_hooks');

/**
 * What models keep, although the table of Node's API doesn't call it pure. Printing and stack traces need most of these.
 * A `WebSocket` is found by its promises, and merely looking at that global would load a large library.
 */
const KEPT = new Set(['console', 'process', 'cwd', 'emitWarning', 'getBuiltinModule', 'WebSocket']);

type Member = readonly [owner: object, name: string];

/** The members of Node's objects that the table of its API doesn't call pure, including those that it lacks. */
function findForbidden(): readonly Member[] {
  const pureGlobals = listedNames(GLOBAL_API['globalThis'], 'pure');
  const found: Member[] = [];
  for (const [scope, members] of Object.entries(GLOBAL_API)) {
    // The other globals are forbidden as a whole.
    const owner = pureGlobals.has(scope) ? globalNamed(scope) : undefined;
    if (owner === undefined) continue;
    const pure = listedNames(members, 'pure');
    // A browser has many more globals than Node, which belong to the page.
    const names =
      typeof process === 'undefined' ? [...listedNames(members, 'simulated', 'refused')] : apiNamesOf(owner);
    for (const name of names) if (!pure.has(name)) found.push([owner, name]);
  }
  if (typeof process !== 'undefined') {
    const pure = listedNames(MODULE_API['process'], 'pure');
    // Its data, such as `env`, stays the same during a run.
    const isFunction = (name: string): boolean =>
      typeof Object.getOwnPropertyDescriptor(process, name)?.value === 'function';
    for (const name of apiNamesOf(process)) if (!pure.has(name) && isFunction(name)) found.push([process, name]);
  }
  // Names with an underscore belong to Node's internals, or to a test runner.
  return found.filter(([, name]) => !KEPT.has(name) && !name.startsWith('_'));
}

/** Found before any model is loaded, whose libraries may add globals of their own. */
const FORBIDDEN = findForbidden();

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
    for (const [owner, name] of FORBIDDEN) undos.push(forbid(owner, name));
    hook?.enable();
    const result = simulate();
    if (promises > 0) throw new NondeterminismError(`${promises} promise(s) created`, firstIn);
    return result;
  } finally {
    hook?.disable();
    for (const undo of undos.reverse()) undo();
    if (promises > 0) stopPromiseLoop();
  }
}

/** Replaces a property by one that throws on use. Returns a function that restores it. */
function forbid(owner: object, name: string): () => void {
  const original = Object.getOwnPropertyDescriptor(owner, name);
  if (original?.configurable !== true) return () => undefined;
  const refuse = (): never => {
    throw new NondeterminismError(`${name} used`);
  };
  // Not an arrow function: a proxy traps `construct` only if its target is a constructor.
  const trap = new Proxy(function trapped() {}, { get: refuse, construct: refuse, apply: refuse });
  Object.defineProperty(owner, name, { value: trap, configurable: true, writable: true });
  return () => Object.defineProperty(owner, name, original);
}
