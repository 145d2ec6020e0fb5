// What tells apart messages whose labels are the same.
import { clipped, counterWords, isClockReading } from '../../../history/text/plain-text.ts';
import { isFields } from '../../../history/text/values.ts';
import type { RunStep } from './step.ts';

const MAX_FIELDS = 2;
const MAX_VALUE_LENGTH = 24;
/** A long value is shown from this many characters before the first one that differs. */
const CONTEXT_LENGTH = 8;

/** A field of a body, or a header. */
interface Leaf {
  /** Its name in a label, such as `ballot ` or `idempotency-key: `. */
  readonly prefix: string;
  readonly text: string;
}

/** For each message, its values of the first few fields in which they differ. Empty if there are none. */
export function differences(messages: readonly RunStep[]): readonly string[] {
  if (messages.length < 2) return [];
  const contents = messages.map(leavesOf);
  const paths = [...new Set(contents.flatMap((leaves) => [...leaves.keys()]))];
  const columns = paths
    .map((path) => contents.map((leaves) => leaves.get(path)))
    .filter((column) => column.some((leaf) => leaf?.text !== column[0]?.text))
    .slice(0, MAX_FIELDS);
  if (columns.length === 0) return [];
  const texts = columns.map(columnTexts);
  return messages.map((_, i) => [...new Set(texts.map((column) => column[i]))].join(', '));
}

function columnTexts(column: readonly (Leaf | undefined)[]): readonly string[] {
  const present = column.filter((leaf) => leaf !== undefined);
  const { prefix, text: first } = present[0]!;
  let shared = 0;
  while (shared < first.length && present.every(({ text }) => text[shared] === first[shared])) shared++;
  const start = shared < MAX_VALUE_LENGTH - CONTEXT_LENGTH ? 0 : shared - CONTEXT_LENGTH;
  return column.map((leaf) =>
    leaf === undefined
      ? `no ${prefix.replace(/:? $/, '') || 'value'}`
      : `${prefix}${start === 0 ? '' : '…'}${clipped(leaf.text.slice(start), MAX_VALUE_LENGTH)}`,
  );
}

/** By path. Headers come first, and of those the ones that name a key, since a receiver acts on it. */
function leavesOf({ headers = {}, json }: RunStep): ReadonlyMap<string, Leaf> {
  const leaves = new Map<string, Leaf>();
  const names = Object.keys(headers).sort((a, b) => Number(b.endsWith('key')) - Number(a.endsWith('key')));
  for (const name of names) leaves.set(name, { prefix: `${name}: `, text: headers[name]! });
  const visit = (value: unknown, path: string, field: string): void => {
    // Deadlines and timeouts differ between any two attempts.
    if (isClockReading(value) || field.endsWith('Micros')) return;
    if (Array.isArray(value)) value.forEach((item, i) => visit(item, `${path}.${i}`, field));
    else if (isFields(value)) for (const [key, item] of Object.entries(value)) visit(item, `${path}.${key}`, key);
    else if (value !== null)
      leaves.set(path, {
        prefix: field && `${counterWords(field)} `,
        text: typeof value === 'string' ? value : JSON.stringify(value),
      });
  };
  if (json !== undefined) visit(JSON.parse(json), '', '');
  return leaves;
}
