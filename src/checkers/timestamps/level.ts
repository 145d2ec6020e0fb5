import type { RespectedOrder } from '../isolation/cycle-search.ts';
import { baseOf, IsolationError, type IsolationLevel, parseLevel, respectedOrderOf } from '../isolation/level.ts';

/** A consistency level that timestamps can decide. */
export interface TimestampLevel {
  readonly name: IsolationLevel | 'external-consistency';
  readonly base: 'serializable' | 'snapshot-isolation';
  /** The order of operations that timestamps must respect. */
  readonly order: RespectedOrder;
  /**
   * The names of the read-only operations that must respect `order`. An individual operation can override its default
   * with a boolean `strong` field. If this set is undefined, every operation must respect `order` and `strong` is
   * ignored.
   */
  readonly strongReads?: ReadonlySet<string>;
}

/** @throws IsolationError for an isolation level that timestamps can't decide */
export function parseTimestampLevel(given: string): TimestampLevel {
  const name = parseLevel(given);
  const base = baseOf(name);
  if ((base !== 'serializable' && base !== 'snapshot-isolation') || name === 'repeatable-read')
    throw new IsolationError(
      `timestamps cannot check ${name}; they support serializable and snapshot-isolation with their strict, strong and strong-session forms`,
    );
  return { name, base, order: respectedOrderOf(name) };
}

/**
 * External consistency is strict serializability with two differences: only strong reads must respect real time, and a
 * commit precedes later operations as soon as a completed read has seen it.
 */
export function externalLevel(strongReads: readonly string[] = ['read', 'txn']): TimestampLevel {
  return { name: 'external-consistency', base: 'serializable', order: 'realtime', strongReads: new Set(strongReads) };
}
