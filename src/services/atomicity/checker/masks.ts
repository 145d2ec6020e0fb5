// Separates a value into the parts that must be equal, those that may be renamed, and those that may vary a little.
import { compareCanonically } from '../../../history/canonical.ts';
import { distanceBetween, isNow, nameTime, type NumberRange, splitAtTimes, type Timestamp } from './times.ts';
import { extentOf, isNumber, isUuid, type TextToken, tokenEnd, tokenRunsOf } from './tokens.ts';
import type { Trial } from './trial.ts';
import { type Leaf, mapValue } from './values.ts';
import { isSequenceValue, type PathVariation, type TokenKind, type Variation } from './variation.ts';

/** Widens the observed spread, since a few runs reveal only part of a value's range. */
const SPREAD_FACTOR = 10;
/** Shorter numbers from different counters are often equal by chance. */
const MIN_UNIQUE_LENGTH = 5;

interface Placed {
  /** The position within a cell. Same-shaped items of an unordered list share a slot, so only they can be swapped. */
  readonly slot?: string;
}

/** A generated value. All that matters is which other values in the same trial it equals. */
export interface Generated extends Placed {
  readonly kind: TokenKind;
  readonly value: string;
}

/** A time or a varying quantity. */
interface Measure extends NumberRange, Placed {
  readonly kind: 'time' | 'measure';
  readonly text: string;
  /** How far apart two measures may be and still match. If undefined, their text must be identical. */
  readonly tolerance: number | undefined;
}

type Part = string | Generated | Measure;

/** A masked value. */
export interface Cell {
  /** The value's JSON, split into parts. */
  readonly parts: readonly Part[];
  /** The parts joined into one string, with placeholders for generated values and measures. */
  readonly shape: string;
  readonly generated: readonly Generated[];
  readonly measures: readonly Measure[];
}

export interface MaskOptions {
  readonly variation: Variation;
  readonly trial: Trial;
  /** Set if the value predates the trial, so nothing in it counts as generated. */
  readonly isOld?: boolean;
  /** Called with the item shapes of each list, and with the shape of each string that has a random part. */
  readonly onShapes?: (kind: 'list' | 'text', path: string, shapes: readonly string[]) => void;
}

/** @param value undefined for a missing field, which is not the same as null */
export function mask(value: unknown, column: string, options: MaskOptions): Cell {
  if (value === undefined) return { parts: ['<absent>'], shape: '<absent>', generated: [], measures: [] };
  const parts = mapValue<readonly Part[]>(value, column, {
    trial: options.trial,
    leaf: (leaf, path) => maskLeaf(leaf, path, options).map(inSlot),
    list(items, path, isOrdered) {
      options.onShapes?.('list', path, items.map(shapeOf));
      if (isOrdered && !options.variation.at(path).isUnordered) return enclose('[', items, ']');
      const groups = [...Map.groupBy(items, shapeOf)].sort(([a], [b]) => compareCanonically(a, b));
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

/** Whether two values match, ignoring generated parts and allowing for the variation seen in serial runs. */
export function areAlike(one: Cell, other: Cell): boolean {
  const isClose = (measure: Measure, twin: Measure | undefined): boolean =>
    measure.text === twin?.text ||
    (twin?.tolerance !== undefined && distanceBetween(measure, twin) <= (measure.tolerance ?? -1));
  return one.shape === other.shape && one.measures.every((measure, i) => isClose(measure, other.measures[i]));
}

/** Whether a value consists of a single timestamp. */
export function isTime({ shape }: Cell): boolean {
  return shape === '<time>';
}

/** Whether a value is absent, null or an empty object. */
export function isBlank({ shape }: Cell): boolean {
  return ['<absent>', 'null', '{}'].includes(shape);
}

/**
 * Formats a value for reports.
 *
 * @param numberOf returns the same number for equal generated values
 */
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

/** The current time can be recognized without a second run. */
function measureTime(time: Timestamp, { timeSpreadMillis = isNow(time) ? 0 : undefined }: PathVariation): Measure {
  return { ...time, kind: 'time', tolerance: timeSpreadMillis && SPREAD_FACTOR * timeSpreadMillis };
}

function maskText(text: string, known: PathVariation, trial: Trial): readonly Part[] {
  const parts: Part[] = [];
  let done = 0;
  const replace = ([start, end]: readonly [number, number], generated: Generated): void => {
    parts.push(text.slice(done, start), generated);
    done = end;
  };
  for (const run of tokenRunsOf(text)) {
    const found = run.flatMap((token) => {
      const generated = recognize(token, known, trial);
      return generated === undefined ? [] : [{ token, generated }];
    });
    if (found.every(({ generated }) => generated.kind !== 'text')) {
      for (const { token, generated } of found) replace([token.index, tokenEnd(token)], generated);
      continue;
    }
    const first = found[0]!.token;
    const last = found.at(-1)!.token;
    const isShort = tokenEnd(last) - first.index < MIN_UNIQUE_LENGTH;
    const prefix = isShort ? (run[run.indexOf(first) - 1]?.text ?? '') : '';
    replace(extentOf(text, run, first, last), {
      kind: 'text',
      value: prefix + text.slice(first.index, tokenEnd(last)),
    });
  }
  return [...parts, text.slice(done)].filter((part) => part !== '');
}

function recognize(
  { text, name }: TextToken,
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
