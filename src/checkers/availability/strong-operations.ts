import { PAYMENTS } from '../exactly-once/payments.ts';
import type { Invocation } from '../../history/history.ts';

/** Operations that need a majority even in a system that prefers availability: the assignment of drivers to riders. */
const ALWAYS_STRONG: readonly string[] = ['dispatch', 'end-trip', 'trip'];

/** Operations that must see or change the current state, and so need a majority. Snapshot reads are not among them. */
const STRONG: readonly string[] = [
  'read',
  'write',
  'cas',
  'put-session',
  'get-session',
  'txn',
  'send',
  'transfer',
  'balances',
  'journal',
  'reserve',
  'confirm',
  'cancel',
  'stock',
  'start-workflow',
  'signal-workflow',
  'cancel-workflow',
  'read-history',
  ...PAYMENTS,
  ...ALWAYS_STRONG,
];
/**
 * Strong operations that may succeed without a change: a payment under a used idempotency key only reads the
 * stored answer.
 */
const READINGS: readonly string[] = [
  'read',
  'get-session',
  'balances',
  'journal',
  'stock',
  'trip',
  'read-history',
  ...PAYMENTS,
];

/**
 * Whether an operation needs a majority. Processing of log records needs one only if it wrote results: an empty poll
 * does not.
 */
export function isStrong({ invoke, completion, outcome }: Invocation): boolean {
  if (invoke.f === 'process') return outcome !== 'ok' || hasSent(completion?.value);
  return STRONG.includes(invoke.f);
}

function hasSent(value: unknown): boolean {
  return Array.isArray(value) && value.some((step: unknown) => Array.isArray(step) && step[0] === 'send');
}

/** Operations that need a specific region or service, which may be unreachable. */
const OPTIONAL: readonly string[] = ['travel', 'activity', 'set-user', 'get-user'];

/** Whether a system that prefers availability may refuse the operation. */
export function mayBeRefused({ invoke }: Invocation): boolean {
  return ALWAYS_STRONG.includes(invoke.f) || OPTIONAL.includes(invoke.f);
}

/** Whether the operation may have succeeded without a change of state. */
export function isReadOnly({ invoke }: Invocation): boolean {
  if (invoke.f === 'txn')
    return (
      Array.isArray(invoke.value) && invoke.value.every((micro: unknown) => Array.isArray(micro) && micro[0] === 'r')
    );
  return READINGS.includes(invoke.f);
}
