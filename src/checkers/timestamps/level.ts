import type { RespectedOrder } from '../isolation/cycle-search.ts';
import { baseOf, IsolationError, type IsolationLevel, parseLevel, respectedOrderOf } from '../isolation/level.ts';

/** A consistency level that timestamps can decide. */
export interface TimestampLevel {
  readonly name: IsolationLevel | 'external-consistency';
  readonly base: 'serializable' | 'snapshot-isolation';
  /** The order of operations that timestamps must respect. */
  readonly order: RespectedOrder;
  /**
   * Whether a read-only operation of this name must respect `order`, unless it has a boolean `strong` field of its own.
   * If undefined, every operation must respect `order`, and `strong` is ignored.
   */
  readonly isStrong?: (f: string) => boolean;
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
export function externalLevel(isStrong: (f: string) => boolean = () => true): TimestampLevel {
  return { name: 'external-consistency', base: 'serializable', order: 'realtime', isStrong };
}
