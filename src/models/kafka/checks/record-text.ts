import { isFields, phrase, shown } from 'capcheck/unstable/checkers';

/**
 * Describes a log record as a noun phrase. Client records are quoted, and the brokers' internal records are described
 * in words.
 */
export function recordText(record: unknown): string {
  if (record === null || record === undefined) return 'an empty record';
  if (record === 'commit' || record === 'abort') return `the ${record} marker of a transaction`;
  if (!isFields(record)) return `record ${shown(record)}`;
  const { transactionalId, status, epoch, partition, next } = record;
  if (transactionalId !== undefined) return phrase`the state of ${transactionalId} (${status}, epoch ${epoch})`;
  return next === undefined ? shown(record) : phrase`the consumer offset ${next} of ${partition}`;
}
