import {
  clipped,
  countOf,
  counterWords,
  isClockReading,
  listText,
  stampText,
} from '../../../history/text/plain-text.ts';
import { type Fields, found, isFields } from '../../../history/text/values.ts';
import type { RunStep, StepSequence } from './step.ts';

/** A label has more room for the message of real code, whose kind has no description. */
const LIMITS = { model: { values: 2, length: 46 }, real: { values: 4, length: 60 } };
/** A value with a lower score is shown only if there is no other. */
const MIN_SCORE = 0.9;
const MAX_LISTED = 3;
const MAX_VALUE_LENGTH = 28;
/** Fields whose value says what a record is. */
const TAG = /^(?:kind|type|op|f|status|state|error)$/;
/** Fields that say why a request failed, which is worth more room. */
const REASON = /^(?:why|reason|error|refused)$/;
const MAX_REASON_LENGTH = 70;
/** Fields that say which leader a message belongs to. */
const ERA = /^(?:term|ballot|round|epoch|view)$/;
/** Fields that hold the data of a store, as opposed to that of its protocol. */
const DATA = /^(?:key|(?:.+-)?value|)$/;

type Context = Pick<StepSequence, 'names' | 'stamps' | 'units'>;

interface Value {
  readonly text: string;
  readonly score: number;
  readonly isTag?: boolean;
  /** Whether it is one of the `stamps`. */
  readonly isStamp?: boolean;
}

/** The text of a step, with the few values of its content that are most likely to matter. */
export function stepLabel({ type, text, json, wholeText, replyTo }: RunStep, context: Context): string {
  const content: unknown = json === undefined ? undefined : JSON.parse(json);
  // The text of a model's request is its kind, or a better name for that.
  if (type === 'message' && replyTo === undefined && isFields(content)) Object.assign(content, { kind: undefined });
  const values = valuesIn(withOwners(content), '', 0, context).filter(
    (value) => !text.endsWith(` ${value.text}`) && value.text !== text && value.score > 0,
  );
  const ranked = values.toSorted((a, b) => b.score - a.score);
  const kept = new Set(
    ranked
      .filter(({ isTag }) => isTag)
      .slice(0, 1)
      .map((value) => value.text),
  );
  const limits = type === 'message' && wholeText !== undefined ? LIMITS.real : LIMITS.model;
  const max = kept.size + limits.values;
  for (const value of ranked) {
    const fits = kept.size < max && [...kept, value.text].join().length <= limits.length;
    if ((fits && value.score >= MIN_SCORE) || kept.size === 0) kept.add(value.text);
  }
  const stamp = ranked.find(({ isStamp }) => isStamp);
  if (stamp !== undefined) kept.add(stamp.text);
  const inOrder = [...new Set(values.map((value) => value.text))].filter((one) => kept.has(one));
  return [text, inOrder.join(', ')].filter(Boolean).join(type === 'message' ? ' ' : ': ');
}

/** A value without brackets and quotes, such as `a, b | c` for two lists. */
export function briefValue(value: unknown): string {
  if (isFields(value))
    return Object.entries(value)
      .map(([name, item]) => `${counterWords(name)} ${briefValue(item)}`)
      .join(', ');
  if (!Array.isArray(value)) return found(value);
  return value.map(briefValue).join(value.some((item) => item instanceof Object) ? ' | ' : ', ') || 'nothing';
}

/** Where several records of a content have a `value`, each is named by its record, as in `accepted value`. */
function withOwners(content: unknown): unknown {
  const hasValue = (item: unknown): item is Fields => isFields(item) && 'value' in item;
  if (!isFields(content) || Object.values(content).filter(hasValue).length < 2) return content;
  const owned = (owner: string, { value, ...rest }: Fields): Fields => ({ ...rest, [`${owner}-value`]: value });
  return Object.fromEntries(
    Object.entries(content).map(([key, item]) => [key, hasValue(item) ? owned(key, item) : item]),
  );
}

/** Whether a value is part of a transaction in Jepsen's notation, such as `["append", 2, 6]`. */
function isMicroOperation(value: unknown): value is readonly unknown[] {
  return (
    Array.isArray(value) && value.length === 3 && typeof value[0] === 'string' && /^(?:r|w|append)$/.test(value[0])
  );
}

/** The first digits of microseconds or nanoseconds since 1970 are the same throughout a run. */
function shortNumber(text: string): string {
  return text.replace(/^\d{8,12}(\d{7})$/, '…$1');
}

/** A value scores for being a name of the violation, and for being near the top. */
function valuesIn(value: unknown, field: string, depth: number, context: Context): readonly Value[] {
  const name = counterWords(field);
  const score = Math.max(0.1, 1.4 - 0.4 * depth);
  if (isFields(value)) return Object.entries(value).flatMap(([key, item]) => valuesIn(item, key, depth + 1, context));
  if (Array.isArray(value)) {
    const items = value.flatMap((item) => valuesIn(item, field, depth + 0.5, context));
    if (value.length > 0 && value.every(isMicroOperation)) {
      const text = clipped(
        value.map((one) => one.flatMap((item) => (item === null ? [] : briefValue(item))).join(' ')).join('; '),
        LIMITS.real.length,
      );
      return [{ text, score: Math.max(score, ...items.map((item) => item.score)) }];
    }
    if (value.length === 1 && !(isFields(value[0]) && name !== '')) return items;
    if (value.length === 0) return [{ text: name === '' ? 'nothing' : `no ${name}`, score: score / 2 }];
    if (
      value.every((item) => typeof item === 'string' || (typeof item === 'number' && !isClockReading(item))) &&
      value.length <= MAX_LISTED
    )
      return [
        {
          text: `${name} ${listText(value.map((item) => clipped(String(item), MAX_VALUE_LENGTH)))}`.trim(),
          score: Math.max(score, ...items.map((item) => item.score)),
        },
      ];
    const size = name === '' ? countOf(value.length, 'item') : `${name} ×${value.length}`;
    return [{ text: size, score: score + 0.05 }, ...items];
  }
  if (ERA.test(field) && depth === 1 && typeof value === 'number' && value > 0)
    return [{ text: `${name} ${value}`, score: 2.2 }];
  if (value === undefined || (field.endsWith('Micros') && !isClockReading(value))) return [];
  if (value === null)
    return [{ text: name === '' ? 'nothing' : `no ${name}`, score: DATA.test(field) ? score + 1 : score / 2 }];
  const whole = typeof value === 'string' ? value : JSON.stringify(value);
  const isName = context.names.includes(whole);
  if (typeof value === 'boolean' && name !== '') {
    const adjective = name.replace(/^is /, '');
    return [{ text: value ? adjective : `not ${adjective}`, score: score + (value ? 0 : 0.02) }];
  }
  const isTimestamp = typeof value === 'number' && context.units?.[field] === 'timestamp';
  const stamp = isTimestamp ? shortNumber(stampText(value)) : undefined;
  if (stamp !== undefined) {
    const isStamp = context.stamps?.includes(field) === true;
    return [{ text: `${name.replace(/ micros$/, '')} ${stamp}`.trim(), score: isName ? 3 : 0.05, isStamp }];
  }
  if (isClockReading(value) && !isName) return [{ text: `${name} ${shortNumber(whole)}`.trim(), score: 0.05 }];
  const text =
    typeof value === 'number'
      ? shortNumber(whole)
      : clipped(whole, REASON.test(field) ? MAX_REASON_LENGTH : MAX_VALUE_LENGTH);
  if (TAG.test(field) && typeof value === 'string') return [{ text, score, isTag: true }];
  if (isName && Number.isNaN(Number(value))) return [{ text, score: score + 2 }];
  const isValue = isName && (Number(value) >= 10 || DATA.test(field));
  return [{ text: `${name} ${text}`.trim(), score: score + (isValue ? 1.5 : value === 0 ? -0.15 : 0) }];
}
