// The final state of a trial, in a form that is equal for two trials exactly if they differ only in generated values.
import CRC32 from 'crc-32';
import { canonicalText, compareCanonically, sameValue } from '../../history/canonical.ts';
import type { Row, RowChange } from './experiment.ts';
import type { Masks } from './masks.ts';
import { isQuantity, isTime, isUuid, type Leaf, mapValue, newIdsOf } from './values.ts';

/** Whether to leave out a column or, without one, the whole row. */
export type Filter = (change: RowChange, column?: string) => boolean;

/** A change with placeholders for generated values. */
export interface MaskedChange {
  readonly change: RowChange;
  /** Identifies a row that existed before the trial; undefined for a new one. */
  readonly identity: string | undefined;
  /** All columns of a new row, the changed ones of an updated row, or null for a deleted row. */
  readonly values: Row | null;
  /** All of the above as text. */
  readonly text: string;
}

export interface State {
  /** With the same placeholder for all new ids. */
  readonly rows: readonly MaskedChange[];
  /** With placeholders that say to which row each id refers. */
  readonly linked: readonly MaskedChange[];
  readonly text: string;
}

/** The length of the chains of references that are followed. */
const MAX_DEPTH = 3;

/**
 * Masks the changes of a trial. Each new id is named by the places at which it occurs, and those again by the ids around
 * them (colour refinement). So it does not matter which request got the lower id, but it does matter whose row a child
 * refers to.
 */
export function stateOf(all: readonly RowChange[], masks: Masks, isIgnored: Filter): State {
  const compared = all.filter((change) => !isIgnored(change));
  const changes = withoutRewrites(compared, masks, isIgnored);
  const ids = newIdsOf(compared);
  let names = new Map<string, string>();
  const refine = (): readonly MaskedChange[] => {
    const places = new Map<string, string[]>();
    const masked = changes.flatMap((change) => {
      const found: (readonly [id: string, path: string])[] = [];
      const row = maskChange(change, masks, isIgnored, (value, path) => {
        const id = String(value);
        // The small ids of two tables may be equal by chance.
        if (isQuantity(value) || (!ids.has(id) && !isUuid(value))) return '<generated>';
        found.push([id, path]);
        return names.get(id) ?? '<new id>';
      });
      for (const [id, path] of found) places.set(id, [...(places.get(id) ?? []), `${path} ${row?.text}`]);
      return row ?? [];
    });
    names = new Map([...places].map(([id, own]) => [id, `<id ${(CRC32.str(own.sort().join()) >>> 0).toString(36)}>`]));
    return masked;
  };
  const rows = refine();
  let linked = rows;
  for (let depth = 0, isFinal = names.size === 0; depth < MAX_DEPTH && !isFinal; depth++) {
    isFinal = new Set(names.values()).size === names.size;
    linked = refine();
  }
  const texts = linked.map(({ text }) => text);
  return { rows, linked, text: texts.sort().join('\n') };
}

/** Many services replace a set of rows whole. A row that has only got a new id and new times by that is unchanged. */
function withoutRewrites(changes: readonly RowChange[], masks: Masks, isIgnored: Filter): readonly RowChange[] {
  const rewrites = new Set<RowChange>();
  for (const deleted of changes) {
    const { table, key, before } = deleted;
    const id = key[0]!;
    if (deleted.after !== null || key.length !== 1 || !/id$/i.test(id)) continue;
    const isCopy = (row: Row): boolean =>
      masks.isGenerated(row[id] as Leaf, `${table}.${id}`) &&
      maskChange({ ...deleted, after: { ...row, [id]: before![id] } }, masks, isIgnored, (value) => value) ===
        undefined;
    const copy = changes.find(
      (one) => one.table === table && one.before === null && !rewrites.has(one) && isCopy(one.after!),
    );
    if (copy !== undefined) rewrites.add(deleted).add(copy);
  }
  return changes.filter((change) => !rewrites.has(change));
}

type Placeholder = (value: Leaf, path: string) => Leaf;

/** Undefined for an update of nothing but generated times. */
function maskChange(
  change: RowChange,
  masks: Masks,
  isIgnored: Filter,
  replace: Placeholder,
): MaskedChange | undefined {
  const { table, key, before, after } = change;
  const mask = (row: Row, column: string, placeholder: Placeholder): unknown =>
    mapValue(row[column], `${table}.${column}`, {
      leaf: (value, path) =>
        !masks.isGenerated(value, path) ? value : isTime(value) ? masks.nameTime(value) : placeholder(value, path),
      list: (items, path, isOrdered) =>
        isOrdered && !masks.isUnordered(path) ? items : items.sort(compareCanonically),
    });
  const withoutTimes = (row: Row, column: string): unknown => mask(row, column, (value) => value);
  const isChanged = (column: string): boolean =>
    before === null ||
    (before[column] !== after![column] && !sameValue(withoutTimes(before, column), withoutTimes(after!, column)));
  const columns =
    after && Object.keys({ ...before, ...after }).filter((one) => !isIgnored(change, one) && isChanged(one));
  if (before !== null && columns?.length === 0) return undefined;
  const values = columns && Object.fromEntries(columns.map((column) => [column, mask(after, column, replace)]));
  const identity =
    before === null ? undefined : canonicalText([table, key.length > 0 ? key.map((one) => before[one]) : before]);
  return { change, identity, values, text: `${identity ?? table} ${canonicalText(values)}` };
}
