import { type CallTable, contradictionIn, NONE, PointOrder, type ValueNumbers } from '../call-table.ts';
import { type FastOutcome, inapplicable, violation } from './fast-checker.ts';

const READ = 0;

/**
 * Decides a log in time linear in the length of the reads, provided that no entry is appended twice. The longest read
 * defines the order of its entries; every other read must be a prefix of it, and the order must respect real time.
 *
 *     client 0   |─ append a ─|
 *     client 1                   |─ append b ─|  |─ read [b, a] ─|
 *
 * The read leaves one candidate: `append b`, `append a`, `read`. It contradicts real time, but would be a
 * linearization if the appends overlapped. Elle infers the order of appends from reads in the same way (Kingsbury and
 * Alvaro, 2020).
 */
export function checkAppendOnlyLog(calls: CallTable, values: ValueNumbers, initial: unknown): FastOutcome {
  if ((initial as readonly unknown[]).length > 0) return inapplicable('the log is not initially empty');
  const appenders = new Map<number, number>();
  const entries = new Map<number, readonly number[]>();
  let longest: readonly number[] = [];
  let longestRow = NONE;
  for (let row = 0; row < calls.length; row++) {
    if (calls.operationOf(row) !== READ) {
      if (appenders.has(calls.argumentOf(row))) return inapplicable('an entry is appended twice');
      appenders.set(calls.argumentOf(row), row);
    } else if (calls.hasReturned(row) && !entries.has(calls.resultOf(row))) {
      const read = values.valueOf(calls.resultOf(row));
      if (!Array.isArray(read)) return inapplicable('a read did not return a list');
      const ids = (read as readonly unknown[]).map((entry) => values.idOf(entry));
      entries.set(calls.resultOf(row), ids);
      if (longestRow !== NONE && ids.length <= longest.length) continue;
      longest = ids;
      longestRow = row;
    }
  }
  const wrong = wrongRead(calls, entries, longest, longestRow, appenders);
  if (wrong !== undefined) return wrong;
  const sequence = sequenceOf(calls, entries, longest, appenders);
  const contradiction = contradictionIn(calls, sequence);
  if (contradiction === undefined) return { kind: 'linearizable', order: sequence };
  const reads = contradiction.filter((row) => calls.operationOf(row) === READ);
  if (longestRow !== NONE) reads.push(longestRow);
  // Report all entries. Minimisation later narrows them down to the ones that matter.
  return violation('stale-read', [...appenders.keys()], reads);
}

/** Finds a read that contains an unknown entry or the same entry twice, or that is not a prefix of the longest read. */
function wrongRead(
  calls: CallTable,
  entries: ReadonlyMap<number, readonly number[]>,
  longest: readonly number[],
  longestRow: number,
  appenders: ReadonlyMap<number, number>,
): FastOutcome | undefined {
  const missing = longest.find((entry) => !appenders.has(entry));
  if (missing !== undefined) return violation('thin-air-read', [missing], [longestRow]);
  if (new Set(longest).size < longest.length) return violation('duplicate', longest, [longestRow]);
  for (let row = 0; row < calls.length; row++) {
    const ids = calls.operationOf(row) === READ ? entries.get(calls.resultOf(row)) : undefined;
    const entry = ids?.find((one, position) => one !== longest[position]);
    if (ids === undefined || entry === undefined) continue;
    if (!appenders.has(entry)) return violation('thin-air-read', [entry], [row]);
    return violation('incompatible-order', [...longest, ...ids], [row, longestRow]);
  }
  return undefined;
}

/**
 * Builds the candidate linearization: the appends in log order, each followed by the reads that end with its entry.
 * Appends that nobody read come last.
 */
function sequenceOf(
  calls: CallTable,
  entries: ReadonlyMap<number, readonly number[]>,
  longest: readonly number[],
  appenders: ReadonlyMap<number, number>,
): Int32Array {
  const positions = new Map(longest.map((entry, position) => [entry, position]));
  const order = new PointOrder(calls.length);
  for (const isRead of [false, true])
    for (let row = 0; row < calls.length; row++) {
      if ((calls.operationOf(row) === READ) !== isRead || (isRead && !calls.hasReturned(row))) continue;
      const position = isRead ? undefined : positions.get(calls.argumentOf(row));
      if (!isRead && position === undefined && !calls.hasReturned(row)) continue;
      if (isRead) order.place(row, entries.get(calls.resultOf(row))!.length);
      else order.place(row, position === undefined ? appenders.size + 1 : position + 1);
    }
  return order.finish();
}
