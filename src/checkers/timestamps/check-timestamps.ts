import {
  isPlainlyConsistent,
  TimestampedBuilder,
  type TimestampedColumns,
} from '../external-consistency/plain-order.ts';
import { readTimestamped, type TimestampedOperation, Writers } from '../external-consistency/timestamped.ts';
import { Findings } from '../findings.ts';
import { identityOf } from '../../history/canonical.ts';
import {
  compareEvents,
  eventsOf,
  type Floor,
  Floors,
  NO_FLOOR,
  parseTimestampLevel,
  type TimestampLevel,
  TimestampSweep,
} from './timestamp-sweep.ts';
import { type Exercised, type Holds, type Verdict, verdictOf } from '../verdict.ts';
import type { History } from '../../history/history.ts';

const NO_TIMESTAMPS = 'no acknowledged transaction has a commitTimestamp or a readTimestamp';

/**
 * Checks serializability or snapshot isolation, including their session and real-time forms, of transactions that
 * report timestamps on their ok completion: `commitTimestamp`, for snapshot isolation also `startTimestamp`, and
 * `readTimestamp` for read-only ones. One sort and one sweep, O(n log n). This checks the store's own order: a history
 * that contradicts it may still be valid in another order.
 *
 * @throws IsolationError for any other level; HistoryError if a timestamp is not an integer or a start is missing
 */
export function checkTimestamps(history: History, options: { readonly level: string }): Verdict {
  const level = parseTimestampLevel(options.level);
  if (level.base === 'serializable') {
    const builder = new TimestampedBuilder();
    for (let position = 0; position < history.operations.length; position++)
      builder.push(history.operations[position]!);
    const plain = quickVerdict(builder.finish(), level);
    if (plain !== undefined) return plain;
  }
  const operations = readTimestamped(history, new Set());
  const exercised = countExercised(operations);
  if (exercised['commits'] === 0 && exercised['snapshots'] === 0)
    return { verdict: 'vacuous', exercised, reason: NO_TIMESTAMPS };
  const findings = new Findings();
  const floors = floorsOf(operations, new Floors(level.order));
  const sweep = new TimestampSweep(level, new Writers(operations), ({ number }) => floors[number]!, findings);
  const acknowledged = operations.filter(({ outcome }) => outcome === 'ok');
  const events = acknowledged.flatMap((operation) => eventsOf(operation, level)).sort(compareEvents);
  for (const event of events) sweep.take(event);
  const verdict = verdictOf(findings.all(), exercised);
  if (verdict.verdict === 'holds') return { ...verdict, ...placed(level) };
  return {
    ...verdict,
    levels: { requested: level.name, strongest: [], refuted: [level.name] },
    assumed: ['timestamps'],
  };
}

/**
 * The verdict on a serializable level if the columns suffice for it: the history is vacuous, or even the strictest of
 * those levels holds. Otherwise undefined.
 *
 * @param columns from a builder that counts every read as strong
 */
export function quickVerdict(columns: TimestampedColumns, level: TimestampLevel): Verdict | undefined {
  const { commits = 0, strongReads = 0, unknownOutcomes = 0, reads = 0, keys = 0 } = columns.exercised;
  const exercised = { commits, snapshots: strongReads, unknownOutcomes, reads, keys };
  if (columns.count === 0) return { verdict: 'vacuous', exercised, reason: NO_TIMESTAMPS };
  return isPlainlyConsistent(columns) ? { verdict: 'holds', exercised, ...placed(level) } : undefined;
}

function placed({ name }: TimestampLevel): Pick<Holds, 'levels' | 'assumed'> {
  return { levels: { requested: name, strongest: [name], refuted: [] }, assumed: ['timestamps'] };
}

function floorsOf(operations: readonly TimestampedOperation[], floors: Floors): readonly Floor[] {
  const completions = operations
    .filter(({ outcome }) => outcome === 'ok')
    .sort((a, b) => a.completedAt - b.completedAt);
  let next = 0;
  return operations.map(({ invokedAt, invoke }) => {
    for (; next < completions.length && completions[next]!.completedAt < invokedAt; next++)
      floors.complete(completions[next]!);
    return next === 0 ? NO_FLOOR : floors.now(invoke.process);
  });
}

function countExercised(operations: readonly TimestampedOperation[]): Exercised {
  const counts = { commits: 0, snapshots: 0, unknownOutcomes: 0, reads: 0 };
  const keys = new Set<unknown>();
  for (const { outcome, kind, accesses } of operations) {
    if (outcome === 'info') counts.unknownOutcomes++;
    for (const [f, key] of accesses) {
      keys.add(identityOf(key));
      if (f === 'r' && outcome === 'ok') counts.reads++;
    }
    if (outcome === 'ok') counts[kind === 'read-write' ? 'commits' : 'snapshots']++;
  }
  return { ...counts, keys: keys.size };
}
