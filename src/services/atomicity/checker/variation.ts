import { distanceBetween, splitAtTimes, type Timestamp } from './times.ts';
import { isNumber, isUuid, type TextToken, tokenRunsOf } from './tokens.ts';
import type { Row, RowChange, Trial } from './trial.ts';
import { flattenRow, leavesIn } from './values.ts';

/**
 * `id` comes from a database sequence, and `number` is any other numeric id. `text` is any other token, such as a
 * random code. `quantity` is a number that is not an id, and so should be the same in every run.
 */
export type TokenKind = 'id' | 'uuid' | 'number' | 'text' | 'quantity';

/** How the values at one path vary between repeated runs. A path is a table, a column and any JSON fields. */
export interface PathVariation {
  readonly generated: Set<TokenKind>;
  /** Tokens that stayed the same across runs. The same column may refer to both new and old rows. */
  readonly constants: Set<string>;
  /** For times that follow the clock: the largest observed variation in their offset from now. */
  timeSpreadMillis?: number;
  /** For quantities that never repeat, such as an age: the largest observed variation. */
  quantitySpread?: number;
  /** Set if the list's order varies, as in a hash set. */
  isUnordered?: true;
  /** Set if even the punctuation is random, as in binary data. */
  isOpaque?: true;
}

/** Two different outcomes are not enough, since a cold cache or a rare background job could explain them. */
export const MIN_VARIANTS = 3;
const ID_COLUMN = /(\b|_)(p|tx)?id$|Id$/;
/** An integer this long is treated as an id in any column. */
const LONG_INTEGER = /^-?\d{9,}$/;

/** The values of one run at one path. */
interface Sample {
  readonly tokens: (TextToken & { readonly kind: TokenKind })[];
  readonly times: Timestamp[];
}

type Samples = ReadonlyMap<string, Sample>;

/** Learns which values a service generates afresh each time, by comparing repeated serial runs. */
export class Variation {
  readonly paths: Map<string, PathVariation> = new Map();
  readonly #samples = new WeakMap<Trial, Samples>();

  at(path: string): PathVariation {
    if (!this.paths.has(path)) this.paths.set(path, { generated: new Set(), constants: new Set() });
    return this.paths.get(path)!;
  }

  /** Compares a run of a serial order with its earlier runs, which must have been added too. */
  add(run: Trial, rows: readonly RowChange[], earlier: readonly Trial[]): void {
    const samples = samplesOf(run, rows);
    this.#samples.set(run, samples);
    for (const [path, sample] of samples) {
      const others = earlier.flatMap((other) => this.#samples.get(other)!.get(path) ?? []);
      for (const other of others) {
        learnTokens(this.at(path), sample, other);
        learnTimes(this.at(path), sample, other);
      }
      learnQuantities(this.at(path), [sample, ...others]);
    }
  }
}

export function isSequenceValue(text: string, { sequenceRanges }: Pick<Trial, 'sequenceRanges'>): boolean {
  return /^\d+$/.test(text) && sequenceRanges.some(([first, last]) => first <= Number(text) && Number(text) <= last);
}

function learnTokens({ constants, generated }: PathVariation, one: Sample, other: Sample): void {
  const names = new Set(other.tokens.map(({ name }) => name));
  for (const { name } of one.tokens) if (names.has(name)) constants.add(name);
  const [kinds, otherKinds] = [one, other].map(
    ({ tokens }) => new Set(tokens.flatMap(({ name, kind }) => (constants.has(name) ? [] : [kind]))),
  );
  for (const kind of kinds!) if (kind !== 'quantity' && otherKinds!.has(kind)) generated.add(kind);
}

function learnTimes(variation: PathVariation, one: Sample, other: Sample): void {
  const onlyIn = (own: Sample, rest: Sample): readonly Timestamp[] => {
    const texts = new Set(rest.times.map(({ text }) => text));
    return own.times.filter(({ text }) => !texts.has(text)).sort((a, b) => a.low - b.low);
  };
  const ones = onlyIn(one, other);
  const others = onlyIn(other, one);
  if (ones.length !== others.length) return;
  for (const [i, time] of ones.entries())
    variation.timeSpreadMillis = Math.max(variation.timeSpreadMillis ?? 0, distanceBetween(time, others[i]!));
}

function learnQuantities(variation: PathVariation, samples: readonly Sample[]): void {
  const lists = samples.map(({ tokens }) =>
    tokens.flatMap(({ kind, text }) => (kind === 'quantity' ? [Number(text)] : [])).sort((a, b) => a - b),
  );
  // A constant looks like an id in the run where a sequence reaches it, so compare only lists of equal length.
  const alike = lists.filter(({ length }) => length === lists[0]!.length);
  for (const i of lists[0]!.keys()) {
    const values = new Set(alike.map((list) => list[i]!));
    if (values.size < MIN_VARIANTS) continue;
    variation.quantitySpread = Math.max(variation.quantitySpread ?? 0, Math.max(...values) - Math.min(...values));
  }
}

function samplesOf(run: Trial, rows: readonly RowChange[]): Samples {
  const leaves = rows.flatMap(({ table, key, before, after }) =>
    leavesOf(after ?? {}, table, run).map(({ path, text }) => {
      const isId = before === null && (ID_COLUMN.test(path) || key.includes(path.slice(table.length + 1)));
      return { path, text, isId };
    }),
  );
  const ids = new Set(leaves.flatMap(({ text, isId }) => (isId ? [text] : [])));
  const kindOf = ({ text }: TextToken, whole: string): TokenKind => {
    if (isSequenceValue(text, run)) return 'id';
    if (!isNumber(whole)) return isUuid(text) ? 'uuid' : 'text';
    return ids.has(text) || LONG_INTEGER.test(text) ? 'number' : 'quantity';
  };
  const samples = new Map<string, Sample>();
  for (const [path, own] of Map.groupBy(leaves, (leaf) => leaf.path)) {
    const sample: Sample = { tokens: [], times: [] };
    for (const { text } of own)
      for (const part of splitAtTimes(text, run))
        if (typeof part !== 'string') sample.times.push(part);
        else for (const token of tokenRunsOf(part).flat()) sample.tokens.push({ ...token, kind: kindOf(token, text) });
    samples.set(path, sample);
  }
  return samples;
}

function leavesOf(row: Row, table: string, trial: Trial): readonly { readonly path: string; readonly text: string }[] {
  return [...flattenRow(row, trial)]
    .flatMap(([column, content]) => leavesIn(content, `${table}.${column}`, trial))
    .flatMap(({ path, value }) =>
      value === null || typeof value === 'boolean' ? [] : [{ path, text: String(value) }],
    );
}
