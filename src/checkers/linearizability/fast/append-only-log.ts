import { type CallTable, contradictionIn, NEVER, NONE, sortedRows, type ValueNumbers } from '../call-table.ts';
import { type FastOutcome, inapplicable, violation } from './fast-checker.ts';

const READ = 0;

/**
 * Decides a log in time linear in the length of the reads, provided that no entry is appended twice. The longest read
 * defines the order of its entries; every other read must be a prefix of it, and the order must respect real time.
 */
export function checkAppendOnlyLog(calls: CallTable, values: ValueNumbers, initial: unknown): FastOutcome {
  if ((initial as readonly unknown[]).length > 0) return inapplicable('the log is not initially empty');
  const appenders = new Map<number, number>();
  const entries = new Map<number, readonly number[]>();
  let longest: readonly number[] = [];
  let longestRow = NONE;
  for (let row = 0; row < calls.length; row++) {
    if (calls.f[row] !== READ) {
      if (appenders.has(calls.argument[row]!)) return inapplicable('an entry is appended twice');
      appenders.set(calls.argument[row]!, row);
    } else if (calls.ret[row] !== NEVER && !entries.has(calls.result[row]!)) {
      const read = values.valueOf(calls.result[row]!);
      if (!Array.isArray(read)) return inapplicable('a read did not return a list');
      const ids = (read as readonly unknown[]).map((entry) => values.idOf(entry));
      entries.set(calls.result[row]!, ids);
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
  const reads = [...contradiction.filter((row) => calls.f[row] === READ), longestRow].filter((row) => row !== NONE);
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
    const ids = calls.f[row] === READ ? entries.get(calls.result[row]!) : undefined;
    const differs = ids?.findIndex((entry, position) => entry !== longest[position]) ?? -1;
    if (ids === undefined || differs < 0) continue;
    const entry = ids[differs]!;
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
  const rows: number[] = [];
  const places: number[] = [];
  for (const isRead of [false, true])
    for (let row = 0; row < calls.length; row++) {
      if ((calls.f[row] === READ) !== isRead || (isRead && calls.ret[row] === NEVER)) continue;
      const position = isRead ? undefined : positions.get(calls.argument[row]!);
      if (!isRead && position === undefined && calls.ret[row] === NEVER) continue;
      rows.push(row);
      if (isRead) places.push(entries.get(calls.result[row]!)!.length);
      else places.push(position === undefined ? appenders.size + 1 : position + 1);
    }
  return sortedRows(Int32Array.from(places)).map((place) => rows[place]!);
}
