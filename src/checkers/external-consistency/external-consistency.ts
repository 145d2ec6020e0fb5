import type { History } from '../../history/history.ts';
import { cite, sentence } from '../../text/sentence.ts';
import type { Guarantee } from '../guarantee.ts';
import { type Anomaly, verdictOf } from '../verdict.ts';
import { checkExternalConsistency } from './check-external-consistency.ts';
import { standardName, withStandardNames } from '../standard-names.ts';

export const EXTERNAL_CONSISTENCY: Omit<Guarantee, 'check'> = {
  name: 'external-consistency',
  promise:
    'Commit timestamps agree with real time, and every read sees exactly the transactions committed up to its own timestamp.',
  evidence: 'white-box',
  anomalies: {
    'stale-order':
      'A transaction began after another had completed, but its timestamp does not place it after that one.',
    'commit-below-prepare':
      'A transaction got an earlier timestamp than one of its participants had allowed, so reads there may miss it.',
    'missing-commit': 'A read missed a write that was committed before the read timestamp.',
    'future-commit': 'A read saw a write that was not yet committed at the read timestamp.',
    'duplicate-timestamp': 'Two transactions on the same key committed at the same timestamp.',
    'aborted-read': 'A read returned the value of a write that had failed.',
    'thin-air': 'A read returned a value that nobody wrote.',
  },
};

/** The names (`f`) of operations that {@link externalConsistency} cannot recognize by their values. */
export interface TimestampedNames {
  /** Reads of a register, with the value `[key, value]`. */
  readonly read?: string;
  /** Writes of a register, with the value `[key, value]`. */
  readonly write?: string;
  /** Read-only operations that may read at a past timestamp. All others must respect real time. */
  readonly staleReads?: readonly string[];
}

/**
 * {@link checkExternalConsistency} as a guarantee for a claim. It checks the timestamps of all operations, and the values of
 * transactions (lists of micro-operations) and of the named reads and writes.
 */
export function externalConsistency({ read, write, staleReads = [] }: TimestampedNames = {}): Guarantee {
  const names = { read, write, append: undefined, cas: undefined };
  const stale = staleReads.map((f) => standardName(f, names));
  return {
    ...EXTERNAL_CONSISTENCY,
    check(recorded) {
      const history = withStandardNames(recorded, names);
      const strongReads = [...new Set(history.invocations.map(({ invoke }) => invoke.f))].filter(
        (f) => !stale.includes(f),
      );
      const verdict = checkExternalConsistency(history, { strongReads });
      const early = verdict.verdict === 'violated' ? [] : findCommitsBelowPrepares(history);
      return early.length === 0 ? verdict : verdictOf(early, verdict.exercised);
    },
  };
}

/**
 * A participant serves reads below its prepare timestamp without waiting for the decision (Corbett et al., OSDI 2012,
 * section 4.1.3). Few reads fall into that gap, so commits that report their `prepareTimestamps` are compared with them.
 */
function findCommitsBelowPrepares({ invocations }: History): readonly Anomaly[] {
  return invocations.flatMap((operation) => {
    const prepares = operation.completion?.['prepareTimestamps'];
    if (operation.outcome !== 'ok' || !Array.isArray(prepares)) return [];
    const gap = Math.max(...prepares.map(Number)) - Number(operation.completion?.['commitTimestamp']);
    if (!(gap > 0)) return [];
    return [
      {
        kind: 'commit-below-prepare',
        ...sentence`${operation} committed ${cite.duration(gap)} below the timestamp at which a participant had prepared it.`,
      },
    ];
  });
}
