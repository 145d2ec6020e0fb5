import { isDeepStrictEqual, stripVTControlCharacters } from 'node:util';
import { structuredPatch } from 'diff';
import { type Scalar, scalarsOf } from '../../../history/mentions.ts';
import { clipped, countOf } from '../../../history/text/plain-text.ts';
import { cite, type Sentence, sentence, sentenceOf } from '../../../history/text/sentence.ts';
import { isFields } from '../../../history/text/values.ts';
import { attempt } from '../../../support/attempt.ts';

const MAX_MESSAGE_LENGTH = 1_000;
/** Values up to this length are compared on one line. */
const MAX_INLINE_LENGTH = 70;
const MAX_LINE_LENGTH = 160;
const MAX_DIFF_LINES = 20;
/** The diff gives up after this many edits, because its running time is quadratic in the number of edits. */
const MAX_EDITS = 2_000;

interface Comparison {
  readonly actual?: unknown;
  readonly expected?: unknown;
  readonly operator?: string;
  readonly generatedMessage?: boolean;
}

/** Whether an error is a failed assertion of Node, Chai, Vitest or Jest. */
export function isAssertionError(error: unknown): error is Error {
  return error instanceof Error && (error.name === 'AssertionError' || 'matcherResult' in error);
}

function comparisonOf(error: Error): Comparison {
  return Object('matcherResult' in error ? error.matcherResult : error) as Comparison;
}

/** Formats a failed assertion's message and the compared values, using a diff for equality assertions. */
export function describeAssertion(error: Error): Sentence {
  const { actual, expected, operator = 'equal', generatedMessage = false } = comparisonOf(error);
  const message = clipped(stripVTControlCharacters(error.message).trim(), MAX_MESSAGE_LENGTH);
  if (expected === undefined || typeof expected === 'boolean') return sentence` ${message}`;
  // Keep only the first line. The rest is the library's own diff.
  const summary = generatedMessage ? sentence`` : sentence` ${message.split('\n')[0]!}`;
  const isEquality = /^(?!not).*(?:equal|==)$/i.test(operator);
  const lines = isEquality && (generatedMessage || typeof expected === 'object') ? diffOf(expected, actual) : [];
  if (lines.length > 0) return sentence`${summary}${sentenceOf([{ kind: 'diff', lines }])}`;
  if (generatedMessage) return sentence` ${message}`;
  return sentence`${summary} (actual: ${cite.literal(actual)}, expected: ${cite.literal(expected)})`;
}

/** The values found on only one side of a failed comparison, plus any id-like words in its message. */
export function assertedValues(error: Error): readonly Scalar[] {
  const { actual, expected, generatedMessage } = comparisonOf(error);
  // Skip plain numbers, which are usually counts or sums rather than ids.
  const sides = [actual, expected].map((side) =>
    typeof side === 'number' ? [] : scalarsOf(JSON.parse(jsonOf(side) ?? 'null')),
  );
  const differing = [...Map.groupBy(sides.flat(), ({ text }) => text).values()].filter(
    ({ length }) => length % 2 === 1,
  );
  const words =
    generatedMessage === true
      ? []
      : error.message.split(/[^\w-]+/).filter((word) => /\d/.test(word) && /[a-z]/i.test(word));
  return [...differing.map(([first]) => first!), ...scalarsOf(words)];
}

/** Diffs two values as JSON. Returns no lines if JSON cannot show the difference. */
function diffOf(expected: unknown, actual: unknown): readonly string[] {
  const isShort = [expected, actual].every((value) => (jsonOf(value) ?? '').length <= MAX_INLINE_LENGTH);
  const [before, after] = [expected, actual].map((value) => jsonOf(value, isShort ? 0 : 2));
  if (before === undefined || after === undefined) return [];
  const patch = structuredPatch('', '', `${before}\n`, `${after}\n`, '', '', { context: 2, maxEditLength: MAX_EDITS });
  const lines = (patch?.hunks ?? [])
    .flatMap((hunk, i) => (i === 0 ? hunk.lines : [' …', ...hunk.lines]))
    .map((line) => clipped(`${line[0]} ${line.slice(1)}`, MAX_LINE_LENGTH));
  const rest = lines.splice(MAX_DIFF_LINES);
  return rest.length === 0 ? lines : [...lines, `  … ${countOf(rest.length, 'more line')}`];
}

/** JSON with sorted keys, since key order is irrelevant. Undefined for non-JSON values, such as a Set or NaN. */
function jsonOf(value: unknown, indent = 0): string | undefined {
  const sorted = (_: string, item: unknown): unknown =>
    isFields(item) ? Object.fromEntries(Object.entries(item).sort(([a], [b]) => (a < b ? -1 : 1))) : item;
  const isJson = attempt(() => isDeepStrictEqual(JSON.parse(JSON.stringify(value)), value));
  return isJson ? JSON.stringify(value, sorted, indent) : undefined;
}
