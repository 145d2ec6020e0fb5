import { identityOf } from '../../history/canonical.ts';
import type { History } from '../../history/history.ts';
import { cite, sentence } from '../../history/text/sentence.ts';
import { Findings } from '../core/findings.ts';
import { type Anomaly, type Verdict, verdictOf } from '../core/verdict.ts';
import { describeGap } from '../isolation/describe.ts';
import { checkFloor, findFloors } from './floors.ts';
import { UnknownCommits } from './key-state.ts';
import { externalLevel, parseTimestampLevel, type TimestampLevel } from './level.ts';
import { isPlainlyConsistent, TimestampedBuilder, type TimestampedColumns } from './plain-order.ts';
import { compareEvents, listEvents, Sweep, type TimestampEvent } from './sweep.ts';
import {
  introduceTimestamped,
  type KeyAccess,
  name,
  readTimestamped,
  type TimestampedOperation,
  Writers,
} from './timestamped.ts';

/**
 * Checks serializability or snapshot isolation, including their session and real-time forms, of transactions that
 * report timestamps on their ok completion: `commitTimestamp`, for snapshot isolation also `startTimestamp`, and
 * `readTimestamp` for read-only ones. One sort and one sweep, O(n log n). This checks the store's own order: a history
 * that contradicts it may still be valid in another order.
 *
 * @throws IsolationError for any other level; HistoryError if a timestamp is not an integer or a start is missing
 */
export function checkTimestamps(history: History, options: { readonly level: string }): Verdict {
  return checkLevel(history, parseTimestampLevel(options.level));
}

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
 * no read rules out. O(n log n).
 *
 * @throws HistoryError if a timestamp is not an integer
 */
export function checkExternalConsistency(history: History, options: ExternalConsistencyOptions = {}): Verdict {
  return checkLevel(history, externalLevel(options.strongReads));
}

/** @throws HistoryError if a timestamp is not an integer, or one that the level needs is missing */
export function checkLevel(history: History, level: TimestampLevel): Verdict {
  const builder = new TimestampedBuilder(level);
  for (let position = 0; position < history.operations.length; position++) builder.push(history.operations[position]!);
  const columns = builder.finish();
  return quickVerdict(columns, level) ?? buildVerdict(findAnomalies(history, level), columns, level);
}

/**
 * Returns a verdict if the fast path can decide: the history is vacuous, or the level is serializable and
 * `isPlainlyConsistent` passes. Otherwise returns undefined.
 */
export function quickVerdict(columns: TimestampedColumns, level: TimestampLevel): Verdict | undefined {
  if (columns.count === 0)
    return verdictOf([], columns.exercised, 'no acknowledged operation has a commitTimestamp or a readTimestamp');
  return level.base === 'serializable' && isPlainlyConsistent(columns) ? buildVerdict([], columns, level) : undefined;
}

function findAnomalies(history: History, level: TimestampLevel): readonly Anomaly[] {
  const operations = readTimestamped(history, level);
  const events: TimestampEvent[] = [];
  for (const operation of operations)
    if (operation.outcome === 'ok') for (const event of listEvents(operation, level)) events.push(event);
  const findings = new Findings();
  let floors = findFloors(operations, level.order);
  const sweep = new Sweep(new Writers(operations), new UnknownCommits(({ number }) => floors[number]), findings);
  const newestSeen = new Float64Array(operations.length);
  for (const event of events.toSorted(compareEvents)) newestSeen[event.operation.number] = sweep.take(event);
  // Only the sweep shows which commits each read saw, so the floors are checked after it.
  if (level.name === 'external-consistency') floors = findFloors(operations, level.order, newestSeen);
  for (const event of events) checkFloor(event, floors[event.operation.number], level.order, findings);
  return [...(level.name === 'external-consistency' ? findStaleReads(operations) : []), ...findings.all()];
}

function buildVerdict(
  anomalies: readonly Anomaly[],
  { exercised }: TimestampedColumns,
  { name }: TimestampLevel,
): Verdict {
  const verdict = verdictOf(anomalies, exercised);
  // External consistency is a promise about the timestamps themselves, and is not in the lattice of isolation levels.
  if (name === 'external-consistency') return verdict;
  const [strongest, refuted] = verdict.verdict === 'holds' ? [[name], []] : [[], [name]];
  return { ...verdict, levels: { requested: name, strongest, refuted }, assumed: ['timestamps'] };
}

/**
 * Finds strong reads that visibly missed a write: the write was acknowledged before the read began, yet the read has a
 * lower timestamp and doesn't return it. These are also reported as `stale-order`, so the verdict is the same, but a
 * stale read is more convincing evidence. O(n log n).
 * @param operations in invocation order
 */
function findStaleReads(operations: readonly TimestampedOperation[]): readonly Anomaly[] {
  const findings = new Findings();
  const completed = operations.filter(({ outcome }) => outcome === 'ok').sort((a, b) => a.completedAt - b.completedAt);
  const newest = new Map<unknown, { readonly by: TimestampedOperation; readonly write: KeyAccess }>();
  let next = 0;
  for (const reader of operations.filter(({ kind }) => kind === 'strong-read')) {
    while (completed[next]!.completedAt < reader.invokedAt) {
      const by = completed[next++]!;
      for (const write of by.kind === 'read-write' ? by.accesses : []) {
        const key = identityOf(write[1]);
        const highest = newest.get(key)?.by.timestamp ?? -Infinity;
        if (write[0] !== 'r' && by.timestamp >= highest) newest.set(key, { by, write });
      }
    }
    for (const [, key, value] of reader.accesses) {
      const missed = newest.get(identityOf(key));
      if (missed === undefined || missed.by.timestamp <= reader.timestamp || shows(value, missed.write)) continue;
      const { by, write } = missed;
      findings.add(by.invoke.process === reader.invoke.process ? 'missed-own-write' : 'stale-read', () => {
        const verb = write[0] === 'append' ? sentence`appended` : sentence`wrote`;
        return sentence`${introduceTimestamped(by)} ${verb} ${cite.literal(write[2])} to key ${cite.key(key)}, and was acknowledged${describeGap(by.completion!, reader.invoke)} before ${introduceTimestamped(reader)} began. Yet ${name(reader)} read key ${cite.key(key)} as ${cite.literal(value)}`;
      });
    }
  }
  // List `stale-read` first. Missing another client's commit is specific to external consistency, whereas missing one's
  // own write already breaks session guarantees.
  return findings.all().toSorted((a, b) => Number(b.kind === 'stale-read') - Number(a.kind === 'stale-read'));
}

function shows(result: unknown, [f, , written]: KeyAccess): boolean {
  const values: readonly unknown[] = f === 'append' && Array.isArray(result) ? result : [result];
  return values.some((value) => identityOf(value) === identityOf(written));
}
