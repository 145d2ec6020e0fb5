import type { Anomaly } from '../../../checkers/core/verdict.ts';
import { formatPart, type Part } from '../../../history/text/part.ts';
import { clipped } from '../../../history/text/plain-text.ts';
import { valueText } from '../../../history/text/values.ts';
import type { IsCited } from '../../../history/text/vocabulary.ts';

/** A run of text on a page, with the history entries that it links to. */
interface Span {
  readonly text: string;
  readonly indices: readonly number[];
}

const MAX_DESCRIPTION_LENGTH = 120;

/**
 * Renders parts for a page, where links take the place of indices.
 *
 * @param isSimulated whether timestamps count from the simulated epoch, and can be shown as times of the run
 */
function spansOf(parts: readonly Part[], isSimulated: boolean): readonly Span[] {
  return parts.map((part): Span => {
    if (part.kind === 'operation')
      return { text: `${part.client}’s ${clipped(part.description, MAX_DESCRIPTION_LENGTH)}`, indices: [part.index] };
    if (part.kind === 'transaction') return { text: formatPart(part), indices: [part.index] };
    if (part.kind === 'entries') return { text: '', indices: part.indices };
    return { text: formatPart(part, isSimulated), indices: [] };
  });
}

/** Like {@link spansOf}, with a capital letter and a full stop. Names and values from the history keep their case. */
export function sentenceSpans(parts: readonly Part[], isSimulated: boolean): readonly Span[] {
  const [first, ...rest] = spansOf(parts, isSimulated);
  if (first === undefined) return [];
  const text = startsWithWord(parts[0]!) ? first.text.charAt(0).toUpperCase() + first.text.slice(1) : first.text;
  const last = parts.findLast(({ kind }) => kind !== 'entries');
  const isEnded =
    (last !== undefined && 'lines' in last) || (last?.kind === 'text' && '.!?'.includes(last.text.slice(-1)));
  return [{ ...first, text }, ...rest, ...(isEnded ? [] : [{ text: '.', indices: [] }])];
}

function startsWithWord(part: Part): boolean {
  if (part.kind === 'operation') return part.client === `client ${part.process}`;
  return part.kind === 'client' ? part.name === `client ${part.process}` : part.kind === 'text';
}

/** The same sentence without links. */
export function sentenceText(parts: readonly Part[], isSimulated: boolean): string {
  return sentenceSpans(parts, isSimulated)
    .map(({ text }) => text)
    .join('');
}

/**
 * Whether an anomaly cites a key, name or value, alone or as an item of a list or compound key.
 *
 * @param keys the keys of the operations that it cites
 */
export function citedBy(anomaly: Anomaly | undefined, keys: readonly string[]): IsCited {
  const cited = (anomaly?.parts ?? []).flatMap((part): readonly unknown[] => {
    if (part.kind === 'key') return [part.key, ...[part.key].flat()];
    if (part.kind === 'value' || part.kind === 'literal') return [part.value, ...[part.value].flat()];
    return part.kind === 'name' || part.kind === 'node' || part.kind === 'client' ? [part.name] : [];
  });
  // Compare as text, since keys of any type become strings when used as object field names.
  const textOf = (value: unknown): string => (typeof value === 'string' ? value : valueText(value));
  const texts = new Set([...cited.map(textOf), ...keys]);
  return (value) => texts.has(textOf(value));
}
