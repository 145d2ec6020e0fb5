import type { History } from '../../history/history.ts';
import { durationText } from '../../text/plain-text.ts';
import { describeInvocation, indicesOf } from '../describe.ts';
import type { Guarantee } from '../guarantee.ts';
import { type Anomaly, verdictOf } from '../verdict.ts';
import { checkExternalConsistency } from './check-external-consistency.ts';

export const EXTERNAL_CONSISTENCY: Guarantee = {
  name: 'external-consistency',
  promise:
    'Commit timestamps agree with real time, and every read sees exactly the transactions committed up to its own timestamp.',
  anomalies: {
    'stale-order':
      'The store put two transactions in the wrong order: the one that began after the other had ended got the earlier timestamp.',
    'commit-below-prepare':
      'A transaction got an earlier timestamp than one of its participants had allowed, so reads there may miss it.',
    'missing-commit': 'A read missed a write that was committed before the time for which the read answered.',
    'future-commit': 'A read saw a write that was committed after the time for which the read answered.',
    'duplicate-timestamp': 'Two transactions on the same key committed at the same timestamp.',
    'aborted-read': 'A read returned the value of a write that had failed.',
    'thin-air': 'A read returned a value that nobody wrote.',
  },
  check(history) {
    const verdict = checkExternalConsistency(history, { strongReads: ['read', 'txn', 'balances'] });
    const early = verdict.verdict === 'violated' ? [] : findCommitsBelowPrepares(history);
    return early.length === 0 ? verdict : verdictOf(early, verdict.exercised);
  },
};

/**
 * A participant serves reads below its prepare timestamp without waiting for the decision (Corbett et al., OSDI 2012,
 * section 4.1.3). Few reads fall into that gap, so commits that state their `prepareTimestamps` are compared with them.
 */
function findCommitsBelowPrepares({ invocations }: History): readonly Anomaly[] {
  return invocations.flatMap((operation) => {
    const prepares = operation.completion?.['prepareTimestamps'];
    if (operation.outcome !== 'ok' || !Array.isArray(prepares)) return [];
    const gap = Math.max(...prepares.map(Number)) - Number(operation.completion?.['commitTimestamp']);
    if (!(gap > 0)) return [];
    const message = `${describeInvocation(operation)} committed ${durationText(gap)} below the timestamp at which a participant had prepared it.`;
    return [{ kind: 'commit-below-prepare', message, operations: indicesOf(operation) }];
  });
}
