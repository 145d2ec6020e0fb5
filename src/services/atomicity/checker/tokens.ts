// Splits text into the pieces that can be masked one by one.

const UUID = String.raw`[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}`;
const WHOLE_UUID = new RegExp(`^${UUID}$`, 'i');
const TOKEN = new RegExp(String.raw`${UUID}|[\p{L}\d]+`, 'giu');
/** Punctuation that can occur inside a random value, such as Base64, a password hash or a signed token. */
const JOINER = /[-_+/=.$%~]/;
const JOINERS = new RegExp(`^${JOINER.source}+$`);
const NUMBER = /^-?\d+(\.\d+)?(e[+-]?\d+)?$/;

/** A word, a number or a UUID. */
export interface TextToken {
  readonly text: string;
  readonly index: number;
  /**
   * The key for looking up this token in a column's constants. A number's key includes the preceding word, so that id 3
   * doesn't match "page 3".
   */
  readonly name: string;
}

/** The tokens of a text, grouped into runs that could together be one random value. */
export function tokenRunsOf(text: string): readonly (readonly TextToken[])[] {
  if (isNumber(text)) return [[{ text, index: 0, name: text }]];
  const runs: TextToken[][] = [];
  let previous: TextToken | undefined;
  for (const { 0: found, index } of text.matchAll(TOKEN)) {
    if (previous === undefined || !JOINERS.test(text.slice(tokenEnd(previous), index))) runs.push([]);
    const context = isNumber(found) && previous !== undefined && !/\d/.test(previous.text) ? `${previous.text} ` : '';
    previous = { text: found, index, name: context + found };
    runs.at(-1)!.push(previous);
  }
  return runs;
}

export function tokenEnd({ index, text }: TextToken): number {
  return index + text.length;
}

/** The character range of a random value from `first` to `last`, including any punctuation that may belong to it. */
export function extentOf(
  text: string,
  run: readonly TextToken[],
  first: TextToken,
  last: TextToken,
): readonly [number, number] {
  let start = first.index;
  let end = tokenEnd(last);
  while (JOINER.test(text.charAt(start - 1))) start--;
  while (JOINER.test(text.charAt(end))) end++;
  // Leave one separator between the random value and any constant token next to it.
  return [first === run[0] ? start : start + 1, last === run.at(-1) ? end : end - 1];
}

export function isNumber(text: string): boolean {
  return NUMBER.test(text);
}

export function isUuid(text: string): boolean {
  return WHOLE_UUID.test(text);
}
