import { canonicalText } from '../../history/canonical.ts';
import { groupBy } from '../../support/group-by.ts';
import type { RowChange } from './experiment.ts';
import { containsTime, isQuantity, type Leaf, mapValue, millisOf, newIdsOf, roughDays } from './values.ts';

/** Random text or a hash may by chance be a number, but hardly one that is this short. */
const MAX_SHORT_DIGITS = 5;

interface Sample {
  readonly path: string;
  readonly value: Leaf;
  /** False for a value that must repeat. If a balance differs between equal runs, the service has hidden state. */
  readonly mayBeGenerated: boolean;
}

/**
 * Learns which values a service generates anew each time, from repetitions of serial orders. A path is a table with a
 * column, and further names for the fields of JSON.
 */
export class Masks {
  readonly #generated = new Set<string>();
  /** Those of them with small ids or short codes. A column of settings may have a time in one row, and a counter in another. */
  readonly #short = new Set<string>();
  readonly #unordered = new Set<string>();
  /** Values that have repeated. A column may refer to a new row in one operation, and to an old row in another. */
  readonly #constants = new Set<string>();
  readonly #nowMillis: number;

  /** @param nowMillis see `Baseline` */
  constructor(nowMillis: number) {
    this.#nowMillis = nowMillis;
  }

  /** The paths with generated values. */
  get paths(): readonly string[] {
    return [...this.#generated].sort();
  }

  /** Compares two runs of one serial order. */
  learn(one: readonly RowChange[], other: readonly RowChange[]): void {
    const [first, second] = [samplesOf(one), samplesOf(other)];
    for (const [path, ones] of first.leaves) {
      const others = second.leaves.get(path) ?? [];
      const values = new Set(others.map(({ value }) => value));
      const common = new Set(ones.map(({ value }) => value).filter((value) => values.has(value)));
      for (const value of common) this.#constants.add(`${path} ${value}`);
      const isNew = ({ value, mayBeGenerated }: Sample): boolean => mayBeGenerated && !common.has(value);
      if (!ones.some(isNew) || !others.some(isNew)) continue;
      this.#generated.add(path);
      if (ones.some((sample) => isNew(sample) && isShort(sample.value))) this.#short.add(path);
    }
    for (const [content, { path, order }] of first.lists)
      if ((second.lists.get(content)?.order ?? order) !== order) this.#unordered.add(path);
  }

  /** A time counts even if it has repeated, since two runs may fall into one second. */
  isGenerated(value: Leaf, path: string): boolean {
    if (value === null || typeof value === 'boolean' || !this.#generated.has(path)) return false;
    if (isQuantity(value) && isShort(value) && !this.#short.has(path)) return false;
    return containsTime(value) || !this.#constants.has(`${path} ${value}`);
  }

  /** The placeholder of a generated time. A deadline keeps its distance, so that a lost renewal shows. */
  nameTime(time: Leaf): string {
    const days = roughDays(millisOf(time) - this.#nowMillis);
    return days > 0 ? `<time + ${days} d>` : '<time>';
  }

  /** Whether the order of a list differs between equal runs, as that of a hash set does. */
  isUnordered(path: string): boolean {
    return this.#unordered.has(path);
  }
}

function isShort(value: Leaf): boolean {
  return String(value).length <= MAX_SHORT_DIGITS;
}

function samplesOf(changes: readonly RowChange[]) {
  const leaves: Sample[] = [];
  const lists = new Map<string, { readonly path: string; readonly order: string }>();
  const ids = newIdsOf(changes);
  for (const { table, before, after } of changes)
    for (const [column, content] of Object.entries(after ?? {}))
      mapValue(content, `${table}.${column}`, {
        leaf(value, path) {
          const isFlag = value === null || typeof value === 'boolean';
          const isId = ids.has(String(value)) || (before === null && /(\b|_)p?id$|Id$/.test(path));
          leaves.push({ path, value, mayBeGenerated: !isFlag && (isId || !isQuantity(value)) });
          return value;
        },
        list(items, path) {
          const texts = items.map((item) => canonicalText(item));
          lists.set(`${path} ${texts.toSorted().join()}`, { path, order: texts.join() });
          return items;
        },
      });
  return { leaves: groupBy(leaves, ({ path }) => path), lists };
}
