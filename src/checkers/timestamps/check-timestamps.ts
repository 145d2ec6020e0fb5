import { assume } from '../../history/assumption.ts';
import { identityOf } from '../../history/canonical.ts';
import type { History } from '../../history/history.ts';
import { countOf } from '../../history/text/plain-text.ts';
import { cite, sentence } from '../../history/text/sentence.ts';
import { checkOptions, is } from '../../support/options.ts';
import { Findings } from '../core/findings.ts';
import type { InitialValues } from '../core/operations/initial-values.ts';
import { type Anomaly, type Verdict, verdictOf, withHints } from '../core/verdict.ts';
import { describeGap } from '../isolation/describe.ts';
import { Choices } from './choices.ts';
import type { ReadContext } from './compare-reads.ts';
import { checkFloor } from './floors.ts';
import { externalLevel, parseTimestampLevel, type TimestampLevel } from './level.ts';
import { compareEvents, listEvents, type TimestampEvent } from './events.ts';
import { Sweep } from './sweep.ts';
import {
  indexOf,
  introduceTimestamped,
  type KeyAccess,
  name,
  type TimestampedOperation,
  Writers,
} from './timestamped.ts';
import { TimestampedBuilder, type TimestampedHistory } from './timestamped-history.ts';

export interface TimestampOptions {
  /** A serializable or snapshot isolation level. */
  readonly level: string;
  /** The registers' values before the first write. Default: null. */
  readonly initial?: InitialValues;
}

/**
 * Checks serializability or snapshot isolation, including their session and real-time forms, of transactions that
 * report timestamps on their ok completion: `commitTimestamp`, for snapshot isolation also `startTimestamp`, and
 * `readTimestamp` for read-only ones. One sort and one sweep, O(n log n). This checks the store's own order: a history
 * that contradicts it may still be valid in another order.
 *
 * @throws IsolationError for any other level; HistoryError if a timestamp is invalid or missing
 */
export function checkTimestamps(history: History, options: TimestampOptions): Verdict {
  checkOptions('checkTimestamps()', options, { level: is.required(is.string), initial: is.anything });
  return checkLevel(history, parseTimestampLevel(options.level), options.initial);
}

export interface ExternalConsistencyOptions extends Pick<TimestampOptions, 'initial'> {
  /** Declares that only the read-only operations with these names must respect real time. Default: all must. */
  readonly strongReads?: readonly string[];
}

/**
 * Checks external consistency (Corbett et al., Spanner, OSDI 2012) of operations that report timestamps on their ok
 * completion: `commitTimestamp` for read-write operations, `readTimestamp` for read-only ones.
 * An operation that follows another in real time has the higher timestamp; commits that share a key have distinct ones;
 * and every read sees exactly the commits below its own. A write of unknown outcome that a read saw needs one commit
 * timestamp that obeys the same rules. O(n log n), unless such writes repeat values.
 *
 * @throws HistoryError if a timestamp is invalid or missing
 */
export function checkExternalConsistency(history: History, options: ExternalConsistencyOptions = {}): Verdict {
  checkOptions('checkExternalConsistency()', options, { strongReads: is.strings, initial: is.anything });
  const { strongReads, initial } = options;
  return checkLevel(history, externalLevel(strongReads && ((f) => strongReads.includes(f))), initial);
}

/** @throws HistoryError if a timestamp is invalid, or one that the level needs is missing */
export function checkLevel(history: History, level: TimestampLevel, initial?: InitialValues): Verdict {
  const builder = new TimestampedBuilder(level);
  for (const entry of history.operations) builder.push(entry);
  return sweepHistory(builder.finish(history.hasRealTime), level, initial);
}

/** The number of events that may be replayed in search of the writers of repeated values. */
const MAX_REPLAYED_EVENTS = 1_000_000;

/** @throws HistoryError if a timestamp that the level needs is missing */
export function sweepHistory(history: TimestampedHistory, level: TimestampLevel, initial?: InitialValues): Verdict {
  const { operations, floors, hasRealTime, exercised } = history;
  const { order } = level;
  const events: TimestampEvent[] = [];
  for (const operation of operations) if (operation.outcome === 'ok') events.push(...listEvents(operation, level));
  if (events.length === 0)
    return verdictOf([], exercised, 'no acknowledged operation has a commitTimestamp or a readTimestamp');
  const sorted = events.toSorted(compareEvents);
  const unknown = operations.filter(({ outcome }) => outcome === 'info');
  const writers = new Writers(operations);
  const begin = (findings: Findings, choose: ReadContext['choose']): Sweep => {
    const sweep = new Sweep({ order, initial, writers, findings, choose, hasRealTime });
    for (const writer of unknown) sweep.unknown.add(writer, floors[writer.number]);
    return sweep;
  };

  // The first sweep skips the reads that several writes could explain, so its anomalies depend on no guess.
  const findings = new Findings();
  let skipped = 0;
  const sweep = begin(findings, () => void skipped++);
  for (const event of sorted) sweep.take(event);
  for (const event of events) checkFloor(event, floors[event.operation.number], order, findings);
  const anomalies = findings.all();
  if (anomalies.length > 0 && level.name === 'external-consistency')
    return withHints(
      buildVerdict([...findStaleReads(operations), ...anomalies], history, level),
      hintOnStale(operations, anomalies),
    );
  if (anomalies.length > 0 || skipped === 0) return buildVerdict(anomalies, history, level);

  const choices = new Choices();
  let furthest = { taken: 0, anomalies };
  for (let replayed = 0; replayed < MAX_REPLAYED_EVENTS;) {
    const found = new Findings();
    const attempt = begin(found, (count) => choices.choose(count));
    let taken = 0;
    while (taken < sorted.length && found.counts.size === 0) attempt.take(sorted[taken++]!);
    if (found.counts.size === 0) return buildVerdict([], history, level);
    if (taken > furthest.taken) furthest = { taken, anomalies: found.all() };
    if (!choices.advance())
      return withHints(buildVerdict(furthest.anomalies, history, level), [
        'several transactions wrote the same values; this anomaly assumes one choice of writers, and every other choice has one too',
      ]);
    replayed += taken + unknown.length;
  }
  const reason = `transactions of unknown outcome wrote the same values as others, and the search for the writers that ${countOf(skipped, 'read')} saw ran out of steps; write unique values, or check without timestamps`;
  return { verdict: 'unknown', exercised, reason };
}

/** Advises on a read that broke real-time order, if it has a name of its own, and so may be meant to read the past. */
function hintOnStale(operations: readonly TimestampedOperation[], anomalies: readonly Anomaly[]): readonly string[] {
  const cited = new Set(anomalies.flatMap((one) => (one.kind === 'stale-order' ? one.operations : [])));
  const read = operations.find(
    (one) => one.kind === 'strong-read' && cited.has(indexOf(one)) && !['read', 'txn'].includes(one.invoke.f),
  );
  return read === undefined ? [] : [`if ${read.invoke.f} may read the past, record it with "strong": false`];
}

function buildVerdict(
  anomalies: readonly Anomaly[],
  { exercised }: TimestampedHistory,
  { name }: TimestampLevel,
): Verdict {
  const verdict = verdictOf(anomalies, exercised);
  // External consistency is a promise about the timestamps themselves, and is not in the lattice of isolation levels.
  if (name === 'external-consistency') return verdict;
  const [strongest, refuted] = verdict.verdict === 'holds' ? [[name], []] : [[], [name]];
  return { ...verdict, levels: { requested: name, strongest, refuted }, assumed: [assume.implied('timestamps')] };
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
