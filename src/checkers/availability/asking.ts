import type { Invocation } from '../../history/history.ts';

/** Operations that a client performs without a server. */
const LOCAL: readonly string[] = ['assign', 'subscribe', 'open', 'offline', 'sleep', 'garble', 'look'];

/** Errors by which a server rejects a request that it was able to serve. */
const DECISIONS: ReadonlySet<unknown> = new Set([
  'aborted on purpose',
  'another value is decided',
  'cancelled before',
  'card declined',
  'condition failed',
  'cell exists',
  'insufficient funds',
  'its time is over',
  'no partition is its own',
  'no such place',
  'no such reservation',
  'no such workflow',
  'parameters differ from those first used',
  'parameters differ from those first used with the key',
  'reservation is cancelled',
  'reservation is expired',
  'reservation is refused',
  'reservation is sold',
  'sold out',
  'throttled',
  'transaction cancelled',
  'withdrawn before it came',
  'workflow is over',
]);

/** Whether a server answered: with success or with a decision to reject. Only a missing decision is unavailability. */
export function isAnswered({ outcome, completion }: Invocation): boolean {
  return outcome === 'ok' || (outcome === 'fail' && DECISIONS.has(completion?.['error']));
}

/** Whether an operation got what it had asked for, and not something in its place, of which its completion says `isDegraded`. */
export function isServedWell(invocation: Invocation): boolean {
  return isAnswered(invocation) && invocation.completion?.['isDegraded'] !== true;
}

/**
 * Whether an operation sent a request to a server; only then can it be refused. A client that had no connection during
 * the whole operation reports `unasked: true`.
 */
export function asksServer({ invoke, completion }: Invocation): boolean {
  return !LOCAL.includes(invoke.f) && completion?.['unasked'] !== true;
}
