// Prints the lines that `PrintedEvents` reads. This code stays in the user's program, so it imports nothing.

/** Every runner sets this variable. Without it, the process runs in production, and nothing is printed. */
const isUnderTest = typeof process !== 'undefined' && process.env['CAPCHECK_DATA'] !== undefined;

/** The Node host says when no page will show the states. The first one is still printed, so that it is validated. */
const isUnwatched = isUnderTest && Reflect.get(process, Symbol.for('capcheck.ignoresStates')) === true;
let hasReported = false;

/** True in a test's clients, which have no data folder. False where capcheck itself runs the code, and reads no lines. */
const CHECKS_AGREEMENT = Symbol.for('capcheck.checksAgreement');

function asData(_key: string, value: unknown): unknown {
  if (value instanceof Map) return Object.fromEntries(value);
  if (value instanceof Set) return [...value];
  return typeof value === 'bigint' ? String(value) : value;
}

/**
 * Reports that this node has just won an election, so that faults can interrupt its takeover. It prints
 * `capcheck:elected GROUP` in a test, and does nothing elsewhere.
 *
 * @param group one word: the name of the log, partition or lease that the node leads
 *
 * @example
 * ```ts
 * import { elected } from 'capcheck/runtime';
 *
 * elected('raft');
 * ```
 */
export function elected(group: string): void {
  if (isUnderTest) process.stderr.write(`capcheck:elected ${group}\n`);
}

/**
 * Asserts that no node ever commits a different entry at this position of a replicated log. It prints
 * `capcheck:agreed LOG POSITION JSON` in a test, and does nothing elsewhere.
 *
 * @param log one word, which all replicas of the log use
 * @param entry compared as JSON, in which a `Map` is an object, a `Set` is an array and a `bigint` is a string
 *
 * @example
 * ```ts
 * import { assertAgreed } from 'capcheck/runtime';
 *
 * assertAgreed('log', 7, { term: 2, command: 'x = 1' });
 * ```
 */
export function assertAgreed(log: string, position: number, entry: unknown): void {
  if (typeof process === 'undefined') return;
  const isChecked: unknown = isUnderTest || Reflect.get(process, CHECKS_AGREEMENT);
  if (isChecked === false)
    throw new TypeError(
      'assertAgreed works only in a node or a client. Use node:assert in an invariant, and host.assertAgreed in a model.',
    );
  if (isChecked === true) process.stderr.write(`capcheck:agreed ${log} ${position} ${JSON.stringify(entry, asData)}\n`);
}

/**
 * Reports this node's state, which the page of a failure shows at each step. Each call replaces the previous state. It
 * prints `capcheck:state JSON` in a test, and does nothing elsewhere.
 *
 * @example
 * ```ts
 * import { reportState } from 'capcheck/runtime';
 *
 * reportState({ role: 'follower', term: 2 });
 * ```
 */
export function reportState(state: object): void {
  if (isUnwatched && hasReported) return;
  hasReported = true;
  if (isUnderTest) process.stderr.write(`capcheck:state ${JSON.stringify(state, asData)}\n`);
}
