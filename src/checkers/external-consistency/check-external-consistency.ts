import { isPlainlyConsistent, TimestampedBuilder, type TimestampedColumns } from './plain-order.ts';
import { checkRealtimeOrder, sweepTimestamps } from './sweep.ts';
import { readTimestamped } from './timestamped.ts';
import { Findings } from '../findings.ts';
import { type Verdict, verdictOf } from '../verdict.ts';
import type { History } from '../../history/history.ts';

export interface ExternalConsistencyOptions {
  /**
   * Names of read-only operations that must respect real time. Others with a `readTimestamp` may be stale. Default:
   * read, txn.
   */
  readonly strongReads?: readonly string[];
}

/**
 * Checks external consistency (Corbett et al., Spanner, OSDI 2012) of operations that report timestamps on their ok
 * completion, in integer microseconds: `commitTimestamp` for read-write operations, `readTimestamp` for read-only ones.
 * An operation that follows another in real time has the higher timestamp; commits that share a key have distinct ones;
 * and every read sees exactly the commits below its own. A write of unknown outcome may have any commit timestamp that
 * no read rules out.
 *
 * O(n log n). A consistent history in which no read saw a write of unknown outcome takes one sort and two sweeps over
 * columns.
 *
 * @throws HistoryError if a timestamp is not an integer
 */
export function checkExternalConsistency(history: History, options: ExternalConsistencyOptions = {}): Verdict {
  const strongReads = strongReadsOf(options);
  const builder = new TimestampedBuilder(strongReads);
  for (let position = 0; position < history.operations.length; position++) builder.push(history.operations[position]!);
  const columns = builder.finish();
  const plain = quickVerdict(columns);
  if (plain !== undefined) return plain;
  const operations = readTimestamped(history, strongReads);
  const findings = new Findings();
  const newestSeen = sweepTimestamps(operations, findings);
  checkRealtimeOrder(operations, newestSeen, findings);
  return verdictOf(findings.all(), columns.exercised);
}

/**
 * Creates a builder for the columns that `quickVerdict` needs, fed operation by operation: for histories that do not
 * fit in memory.
 */
export function externalConsistencyBuilder(options: ExternalConsistencyOptions = {}): TimestampedBuilder {
  return new TimestampedBuilder(strongReadsOf(options));
}

/** The verdict if the columns suffice for it: the history is vacuous or plainly consistent. Otherwise undefined. */
export function quickVerdict(columns: TimestampedColumns): Verdict | undefined {
  const { exercised } = columns;
  if (columns.count === 0)
    return {
      verdict: 'vacuous',
      exercised,
      reason: 'no acknowledged operation has a commitTimestamp or a readTimestamp',
    };
  return isPlainlyConsistent(columns) ? { verdict: 'holds', exercised } : undefined;
}

function strongReadsOf({ strongReads = ['read', 'txn'] }: ExternalConsistencyOptions): ReadonlySet<string> {
  return new Set(strongReads);
}
