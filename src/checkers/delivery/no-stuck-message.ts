import type { Guarantee } from '../guarantee.ts';
import type { History } from '../../history/history.ts';
import type { Operation } from '../../history/operation.generated.ts';
import { Findings } from '../findings.ts';
import { fieldsOf } from '../values.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import { unexpected } from './messages.ts';

export const NO_STUCK_MESSAGE: Guarantee = {
  name: 'no-stuck-message',
  promise:
    'Once the system has had time to recover from its faults, no message or receipt is still waiting to be delivered.',
  anomalies: {
    'stuck-message': 'A message or receipt still waited somewhere when the time to recover had passed.',
  },
  check: checkNoStuckMessage,
};

const SHAPE = '{ items: [{ queue, what, from, to, for }, …] }';

/** An undelivered item that a server or device reports. */
interface WaitingItem {
  readonly queue: string;
  readonly what: string;
  readonly from: string;
  readonly to: string;
  /** The server or device that must act next. */
  readonly for: string;
}

/**
 * Checks that no item is still undelivered once the time to recover has passed, as servers and devices report in
 * `waiting`. O(observations + items).
 */
export function checkNoStuckMessage(history: History): Verdict {
  const statements = history.observations('waiting');
  const findings = new Findings();
  for (const stated of statements)
    for (const { queue, what, from, to, for: awaited } of itemsOf(stated))
      findings.add('stuck-message', () => ({
        message: `${what} from ${from} to ${to} still waits in ${queue} of ${stated.process} for ${awaited} (observation ${stated.index}), although faults were over and the time to recover had passed.`,
        operations: [stated.index],
      }));
  const exercised = { statements: statements.length };
  return verdictOf(
    findings.all(),
    exercised,
    statements.length === 0 ? 'nobody stated what waits in his queues' : undefined,
  );
}

function itemsOf(stated: Operation): readonly WaitingItem[] {
  const { items } = fieldsOf(stated, SHAPE);
  if (!Array.isArray(items) || !items.every(isWaitingItem)) throw unexpected(stated, SHAPE);
  return items;
}

function isWaitingItem(item: unknown): item is WaitingItem {
  if (typeof item !== 'object' || item === null) return false;
  const { queue, what, from, to, for: awaited } = item as Record<string, unknown>;
  return [queue, what, from, to, awaited].every((field) => typeof field === 'string');
}
