import type { History } from '../../history/history.ts';
import type { Guarantee } from '../core/guarantee.ts';
import { type KeyOperations, REGISTER_OPERATIONS } from '../core/operations/accesses.ts';
import { checkSessionGuarantees, SESSION_GUARANTEES, type SessionGuarantee } from './check-session-guarantees.ts';

const TEXTS: Readonly<Record<SessionGuarantee, readonly [promise: string, anomaly: string]>> = {
  'read-your-writes': ['A client sees its own writes.', 'A client did not see its own write.'],
  'monotonic-reads': [
    "A client's reads never go back in time.",
    'A client read something older than it had read before.',
  ],
  'monotonic-writes': [
    "A client's writes become visible in the order in which it made them.",
    'A write was seen without an earlier write by the same client.',
  ],
  'writes-follow-reads': [
    'A write becomes visible only after everything that its client had read.',
    'A write was seen without a write that its client had read earlier.',
  ],
};

/** {@link checkSessionGuarantees} as four guarantees, which share one pass over a history. */
export function sessionGuarantees(operations: KeyOperations = REGISTER_OPERATIONS): readonly Guarantee[] {
  const checkAll = (history: History) => checkSessionGuarantees(history, operations);
  return SESSION_GUARANTEES.map((name) => ({
    name,
    promise: TEXTS[name][0],
    evidence: 'black-box',
    isPrefixClosed: true,
    anomalies: { [name]: TEXTS[name][1] },
    check: (history) => history.view(checkAll)[name],
  }));
}
