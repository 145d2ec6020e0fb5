import { isPlainObject } from '../canonical.ts';
import { isNearStart } from '../mapping/clock.ts';
import { timesOf } from '../mapping/foreign-records.ts';
import { FIELDS, READS, UPDATES } from '../mapping/mapping.ts';
import { isUnread } from './proposal.ts';

/** False if the first records of a file show that it needs no conversion, apart from its time unit. */
export function mayBeForeign(records: readonly unknown[]): boolean {
  const [firstTime] = records.flatMap((record) => timesOf(record));
  if (firstTime !== undefined && !isNearStart(firstTime)) return true;
  // A native history can begin with `info` records of servers or the nemesis, but not with a client's completion.
  const first = records
    .filter(isPlainObject)
    .find(({ process, type }) => typeof process !== 'string' || type !== 'info');
  // If no record has a value, another field may hold it.
  const names = records.filter(isPlainObject).flatMap(Object.keys);
  const hasWrites = records.some((record) => isPlainObject(record) && /^(?:write|put|swap)$/.test(String(record['f'])));
  return (
    first?.['type'] !== 'invoke' ||
    records.some(mayHaveValueElsewhere) ||
    (!names.includes('value') && (hasWrites || names.some((name) => !FIELDS.includes(name))))
  );
}

function mayHaveValueElsewhere(record: unknown): boolean {
  if (!isPlainObject(record) || (record['value'] ?? null) !== null) return false;
  const needsValue = record['type'] === 'invoke' ? UPDATES : record['type'] === 'ok' ? READS : undefined;
  return needsValue?.test(String(record['f'])) === true && ('result' in record || Object.keys(record).some(isUnread));
}
