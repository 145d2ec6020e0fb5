import { countOf } from '../../text/plain-text.ts';
import type { Guarantee } from '../guarantee.ts';
import type { History } from '../../history/history.ts';
import { HistoryError, show } from '../../history/history-error.ts';
import { fieldsOf } from '../values.ts';
import { type Anomaly, type Verdict, verdictOf } from '../verdict.ts';

export const DRAINED_QUEUES: Guarantee = {
  name: 'drained-queues',
  promise: 'Once the system has had time to recover from its faults, its queues are empty.',
  anomalies: {
    'undrained-queue': 'Something still waited in a queue when the time to recover had passed.',
  },
  check: checkDrainedQueues,
};

const SHAPE = '{ queue, pending }';

/**
 * Checks that all queues are empty once the time to recover has passed, as servers report in `backlog`.
 * O(observations).
 */
export function checkDrainedQueues(history: History): Verdict {
  const statements = history.observations('backlog');
  const anomalies: Anomaly[] = [];
  for (const statement of statements) {
    const { queue, pending } = fieldsOf(statement, SHAPE);
    if (typeof queue !== 'string' || typeof pending !== 'number')
      throw new HistoryError(`${show(statement.value)} is no value of "backlog"; expected ${SHAPE}`, {
        operation: statement.index,
        field: 'value',
      });
    if (pending > 0)
      anomalies.push({
        kind: 'undrained-queue',
        message: `${countOf(pending, 'item')} still ${pending === 1 ? 'waits' : 'wait'} in ${queue} of ${statement.process} (observation ${statement.index}), although faults were over and the time to recover had passed.`,
        operations: [statement.index],
      });
  }
  const exercised = { queues: statements.length };
  return verdictOf(
    anomalies,
    exercised,
    statements.length === 0 ? 'no server stated what waits in its queues' : undefined,
  );
}
