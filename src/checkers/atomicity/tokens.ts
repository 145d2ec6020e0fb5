// Splits text into the pieces that can be masked one by one.

const UUID = String.raw`[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}`;
const WHOLE_UUID = new RegExp(`^${UUID}$`, 'i');
const TOKEN = new RegExp(String.raw`${UUID}|[\p{L}\d]+`, 'giu');
/** The punctuation of Base64, password hashes and signed tokens, which occurs within a random value. */
const JOINER = /[-_+/=.$%~]/;
const JOINERS = new RegExp(`^${JOINER.source}+$`);
const NUMBER = /^-?\d+(\.\d+)?(e[+-]?\d+)?$/;

/** A word, a number or a UUID. */
export interface Token {
  readonly text: string;
  readonly index: number;
  /** Identifies it among the constants of a column. A number includes the token before it, since ids equal many numbers. */
  readonly name: string;
}

/** The tokens of a text, grouped into runs that could together be one random value. */
export function tokenize(text: string): readonly (readonly Token[])[] {
  if (isNumber(text)) return [[{ text, index: 0, name: text }]];
  const runs: Token[][] = [];
  let previous: Token | undefined;
  for (const { 0: found, index } of text.matchAll(TOKEN)) {
    if (previous === undefined || !JOINERS.test(text.slice(endOf(previous), index))) runs.push([]);
    const context = isNumber(found) && previous !== undefined && !/\d/.test(previous.text) ? `${previous.text} ` : '';
    previous = { text: found, index, name: context + found };
    runs.at(-1)!.push(previous);
  }
  return runs;
}

export function endOf({ index, text }: Token): number {
  return index + text.length;
}

/** The range of a random value from one token of a run to another, with any punctuation that may belong to it. */
export function extentOf(text: string, run: readonly Token[], first: Token, last: Token): readonly [number, number] {
  let start = first.index;
  let end = endOf(last);
  while (JOINER.test(text.charAt(start - 1))) start--;
  while (JOINER.test(text.charAt(end))) end++;
  // One character separates it from a constant part of its run.
  return [first === run[0] ? start : start + 1, last === run.at(-1) ? end : end - 1];
}

export function isNumber(text: string): boolean {
  return NUMBER.test(text);
}

export function isUuid(text: string): boolean {
  return WHOLE_UUID.test(text);
}
