// Separates a value into the parts that must be equal, those that may be renamed, and those that may vary a little.
import { compareCanonically } from '../../history/canonical.ts';
import { groupBy } from '../../support/group-by.ts';
import { distanceBetween, type Interval, isNow, nameTime, splitAtTimes, type Time } from './times.ts';
import { endOf, extentOf, isNumber, isUuid, type Token, tokenize } from './tokens.ts';
import type { Trial } from './trial.ts';
import { type Leaf, mapValue } from './values.ts';
import { isSequenceValue, type PathVariation, type TokenKind, type Variation } from './variation.ts';

/** A few runs show only a part of the range in which a value varies. */
const SPREAD_FACTOR = 10;
/** Shorter numbers from different counters are often equal by chance. */
const MIN_UNIQUE_LENGTH = 5;

interface Placed {
  /** The position within a cell. In a list without order, items of the same shape share theirs, so only they can be swapped. */
  readonly slot?: string;
}

/** A generated value. Only its equality with others in the same trial is compared. */
export interface Generated extends Placed {
  readonly kind: TokenKind;
  readonly value: string;
}

/** A time or a varying quantity. */
interface Measure extends Interval, Placed {
  readonly kind: 'time' | 'measure';
  readonly text: string;
  /** The distance within which it equals another one; undefined if their texts must be equal. */
  readonly tolerance: number | undefined;
}

type Part = string | Generated | Measure;

/** A masked value. */
export interface Cell {
  /** Together they are its JSON. */
  readonly parts: readonly Part[];
  /** The same as one text, with a placeholder for each part that is no string. */
  readonly shape: string;
  readonly generated: readonly Generated[];
  readonly measures: readonly Measure[];
}

export interface MaskOptions {
  readonly variation: Variation;
  readonly trial: Trial;
  /** Set for a value from before the trial, in which nothing is generated. */
  readonly isOld?: boolean;
  /** Receives the shapes of the items of each list, and that of each text with a random part. */
  readonly onShapes?: (kind: 'list' | 'text', path: string, shapes: readonly string[]) => void;
}

/** @param value undefined for a field that is absent, which differs from one that is null */
export function mask(value: unknown, column: string, options: MaskOptions): Cell {
  if (value === undefined) return { parts: ['<absent>'], shape: '<absent>', generated: [], measures: [] };
  const parts = mapValue<readonly Part[]>(value, column, {
    trial: options.trial,
    leaf: (leaf, path) => maskLeaf(leaf, path, options).map(inSlot),
    list(items, path, isOrdered) {
      options.onShapes?.('list', path, items.map(shapeOf));
      if (isOrdered && !options.variation.at(path).isUnordered) return enclose('[', items, ']');
      const groups = [...groupBy(items, shapeOf)].sort(([a], [b]) => compareCanonically(a, b));
      return enclose(
        '[',
        groups.map(([, alike]) => withCommas(alike)),
        ']',
      );
    },
    record(fields) {
      const items = fields.map(([name, own]) => [`${JSON.stringify(name)}:`, ...own]);
      return enclose('{', items, '}');
    },
  });
  const measures = parts.filter(isMeasure).sort((a, b) => compareCanonically(a.slot, b.slot) || a.low - b.low);
  return { parts, shape: shapeOf(parts), generated: parts.filter(isGenerated), measures };
}

/** Whether two values are equal, apart from the names of generated parts and within the variation of serial runs. */
export function areAlike(one: Cell, other: Cell): boolean {
  const isClose = (measure: Measure, twin: Measure | undefined): boolean =>
    measure.text === twin?.text ||
    (twin?.tolerance !== undefined && distanceBetween(measure, twin) <= (measure.tolerance ?? -1));
  return one.shape === other.shape && one.measures.every((measure, i) => isClose(measure, other.measures[i]));
}

/** Whether a value is one time and nothing else. */
export function isTime({ shape }: Cell): boolean {
  return shape === '<time>';
}

/** Whether a value is absent, null or an empty object. */
export function isBlank({ shape }: Cell): boolean {
  return ['<absent>', 'null', '{}'].includes(shape);
}

/** A value for reports. @param numberOf gives equal generated values the same number */
export function showCell({ parts }: Cell, numberOf: (generated: Generated) => number): string {
  const show = (part: Part): string => {
    if (typeof part === 'string') return part;
    if (isGenerated(part)) return `<${part.kind === 'text' ? 'generated' : 'new id'} ${numberOf(part)}>`;
    return part.kind === 'time' && part.tolerance !== undefined ? nameTime(part) : part.text;
  };
  return parts.map(show).join('');
}

function maskLeaf(leaf: Leaf, path: string, { variation, trial, isOld, onShapes }: MaskOptions): readonly Part[] {
  const text = String(leaf);
  if (leaf === null || typeof leaf === 'boolean') return [text];
  const known = variation.at(path);
  const parts = splitAtTimes(text, trial).flatMap((part): readonly Part[] => {
    if (typeof part !== 'string') return [measureTime(part, known)];
    return isOld || known.generated.size === 0 ? [part] : maskText(part, known, trial);
  });
  if (parts.some((part) => isGenerated(part) && part.kind === 'text')) {
    if (known.isOpaque) return [{ kind: 'text', value: text }];
    onShapes?.('text', path, [shapeOf(parts)]);
  }
  if (parts.length === 1 && typeof parts[0] !== 'string') return parts;
  if (known.quantitySpread !== undefined && isNumber(text)) {
    const tolerance = SPREAD_FACTOR * known.quantitySpread;
    return [{ kind: 'measure', text, low: Number(text), high: Number(text), tolerance }];
  }
  if (typeof leaf === 'number') return parts;
  return ['"', ...parts.map((part) => (typeof part === 'string' ? JSON.stringify(part).slice(1, -1) : part)), '"'];
}

/** The current time needs no second run to be recognized. */
function measureTime(time: Time, { timeSpreadMillis = isNow(time) ? 0 : undefined }: PathVariation): Measure {
  return { ...time, kind: 'time', tolerance: timeSpreadMillis && SPREAD_FACTOR * timeSpreadMillis };
}

function maskText(text: string, known: PathVariation, trial: Trial): readonly Part[] {
  const parts: Part[] = [];
  let done = 0;
  const replace = ([start, end]: readonly [number, number], generated: Generated): void => {
    parts.push(text.slice(done, start), generated);
    done = end;
  };
  for (const run of tokenize(text)) {
    const found = run.flatMap((token) => {
      const generated = recognize(token, known, trial);
      return generated === undefined ? [] : [{ token, generated }];
    });
    if (found.every(({ generated }) => generated.kind !== 'text')) {
      for (const { token, generated } of found) replace([token.index, endOf(token)], generated);
      continue;
    }
    const first = found[0]!.token;
    const last = found.at(-1)!.token;
    const isShort = endOf(last) - first.index < MIN_UNIQUE_LENGTH;
    const prefix = isShort ? (run[run.indexOf(first) - 1]?.text ?? '') : '';
    replace(extentOf(text, run, first, last), { kind: 'text', value: prefix + text.slice(first.index, endOf(last)) });
  }
  return [...parts, text.slice(done)].filter((part) => part !== '');
}

function recognize(
  { text, name }: Token,
  { constants, generated }: PathVariation,
  trial: Trial,
): Generated | undefined {
  if (constants.has(name)) return undefined;
  if (generated.has('number') && isNumber(text)) return { kind: 'number', value: text };
  if (generated.has('id') && isSequenceValue(text, trial)) return { kind: 'id', value: `#${Number(text)}` };
  if (generated.has('uuid') && isUuid(text)) return { kind: 'uuid', value: text.toLowerCase().replaceAll('-', '') };
  return generated.has('text') ? { kind: 'text', value: text } : undefined;
}

function enclose(open: string, items: readonly (readonly Part[])[], close: string): readonly Part[] {
  return [open, ...withCommas(items.map((parts, i) => parts.map((part) => inSlot(part, i)))), close];
}

function withCommas(items: readonly (readonly Part[])[]): readonly Part[] {
  return items.flatMap((parts, i) => (i === 0 ? parts : [',', ...parts]));
}

function inSlot(part: Part, index: number): Part {
  return typeof part === 'string' ? part : { ...part, slot: `${index}.${part.slot ?? ''}` };
}

function shapeOf(parts: readonly Part[]): string {
  return parts.map((part) => (typeof part === 'string' ? part : `<${isMeasure(part) ? part.kind : 'new'}>`)).join('');
}

function isGenerated(part: Part): part is Generated {
  return typeof part !== 'string' && 'value' in part;
}

function isMeasure(part: Part): part is Measure {
  return typeof part !== 'string' && 'tolerance' in part;
}
