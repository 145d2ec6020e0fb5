// The name and the text of a statement.
import { abbreviate, MAX_CALL_LENGTH, MAX_VALUE_LENGTH } from '../../definition/calls/abbreviate.ts';
import { closingOf, keywords, type Token } from './tokens.ts';

const MAX_COLUMNS_LENGTH = 80;
const CONSTANTS = keywords('true false null');
const COLUMN_LIST_ENDS = keywords('from into union where ) ;');
/** Drivers generate the names of savepoints, cursors, prepared statements and channels. */
const NAMING_VERBS = keywords('savepoint release rollback declare fetch move close prepare execute deallocate');
const AROUND_NAMES = keywords(`
  savepoint to work transaction prepared prepare and no chain all next forward backward absolute relative from in
  binary insensitive scroll cursor with without hold immediate using`);
const BEFORE_SIGNS = keywords('( [ , = < > + - * / select then else when and or between');

/** Replaces all but the start of each long list of result columns by an ellipsis, so that the conditions stay visible. */
export function withShortColumnLists(tokens: readonly Token[]): readonly Token[] {
  const kept: Token[] = [];
  const cuts = new Map<number, number>();
  for (let i = 0; i < tokens.length; i++) {
    const token = tokens[i]!;
    kept.push(token);
    if (cuts.has(i)) {
      kept.push({ type: 'symbol', text: '…', key: '…', followsSpace: true, end: token.end });
      i = cuts.get(i)! - 1;
    } else if (token.key === 'SELECT' || token.key === 'RETURNING') {
      let end = i + 1;
      let comma = 0;
      for (; end < tokens.length && !COLUMN_LIST_ENDS.has(tokens[end]!.key); end++) {
        if (tokens[end]!.key === '(' || tokens[end]!.key === '[') end = closingOf(tokens, end);
        else if (tokens[end]!.key === ',') comma ||= end;
      }
      // Count each value as one character, so that the statement's name doesn't depend on its data.
      const length = tokens.slice(i + 1, end).reduce((sum, one) => sum + (isValue(one) ? 1 : one.text.length), 0);
      if (comma > 0 && length > MAX_COLUMNS_LENGTH) cuts.set(comma, end);
    }
  }
  return kept;
}

function isValue(token: Token | undefined): boolean {
  return token?.type === 'literal' || token?.type === 'parameter' || CONSTANTS.has(token?.key);
}

/** Returns a statement's name: its text, with values and generated identifiers replaced by `?`. */
export function statementName(tokens: readonly Token[]): string {
  const words: string[] = [];
  let isNaming = NAMING_VERBS.has(tokens[0]?.key);
  /** The token ranges of rows and items after the first, from the comma to the last token. */
  const skipped = new Map<number, number>();
  for (let i = 0; i < tokens.length; i++) {
    const token = tokens[i]!;
    const { type, key, text } = token;
    const second = tokens[i - 2]?.key;
    const previous = tokens[i - 1]?.key;
    if (skipped.has(i)) {
      i = skipped.get(i)!;
      continue;
    }
    if (key === '(' || key === '[') {
      const rest = furtherItemsOf(tokens, i);
      if (rest !== undefined) skipped.set(...rest);
    }
    isNaming &&= key !== 'FOR' && key !== 'AS';
    const isSign = key === '-' && isValue(tokens[i + 1]) && BEFORE_SIGNS.has(previous);
    const isTest = CONSTANTS.has(key) && (previous === 'IS' || previous === 'NOT');
    const isGenerated =
      (isNaming && i > 0 && type !== 'symbol' && !AROUND_NAMES.has(key)) || (second === 'CURRENT' && previous === 'OF');
    if (i > 0 && token.followsSpace && previous !== '(' && previous !== '[') words.push(' ');
    words.push(isSign || isGenerated || (isValue(token) && !isTest) ? '?' : text);
    if (isSign) i++;
  }
  return words.join('');
}

/** For a bracket that begins a list of data, the range of the items after the first. */
function furtherItemsOf(tokens: readonly Token[], start: number): [number, number] | undefined {
  const keyword = tokens[start - 1]?.key;
  if (keyword === 'VALUES') {
    const first = closingOf(tokens, start);
    let last = first;
    while (tokens[last + 1]?.key === ',' && tokens[last + 2]?.key === '(') last = closingOf(tokens, last + 2);
    return last > first ? [first + 1, last] : undefined;
  }
  if ((keyword !== 'IN' && keyword !== 'ARRAY') || /^(?:SELECT|WITH)$/.test(tokens[start + 1]?.key ?? ''))
    return undefined;
  const end = closingOf(tokens, start);
  for (let i = start + 1; i < end; i++) {
    if (tokens[i]!.key === ',') return [i, end - 1];
    if (tokens[i]!.key === '(' || tokens[i]!.key === '[') i = closingOf(tokens, i);
  }
  return undefined;
}

/** Returns a function that shows the statements with the values of their parameters, given by their index. */
export function templateOf(tokens: readonly Token[]): (values: readonly string[]) => string {
  const positions = new Map(tokens.filter(({ type }) => type === 'parameter').map((token, i) => [token, i]));
  const holes: { readonly before: string; readonly index: number; readonly text: string }[] = [];
  let words: string[] = [];
  for (const token of withShortColumnLists(tokens)) {
    const { type, text } = token;
    if (token.followsSpace) words.push(' ');
    if (type === 'parameter') {
      holes.push({
        before: words.join(''),
        index: text === '?' ? positions.get(token)! : Number(text.slice(1)) - 1,
        text,
      });
      words = [];
    } else words.push(type === 'literal' && !text.startsWith('$') ? shortLiteral(text) : text);
  }
  const end = words.join('');
  return (values) =>
    keepingCondition(holes.map(({ before, index, text }) => before + (values[index] ?? text)).join('') + end);
}

function shortLiteral(text: string): string {
  return text.length <= MAX_VALUE_LENGTH + 2 ? text : abbreviate(text, MAX_VALUE_LENGTH + 1) + text.at(-1);
}

/**
 * Shortens a long statement by cutting the text before its last WHERE or VALUES clause, since that clause identifies
 * the affected rows.
 */
function keepingCondition(text: string): string {
  const start = text.length > MAX_CALL_LENGTH ? [...text.matchAll(/ (?:where|values) /gi)].at(-1)?.index : undefined;
  if (start === undefined) return abbreviate(text, MAX_CALL_LENGTH);
  const room = Math.max(MAX_CALL_LENGTH / 2, MAX_CALL_LENGTH - (text.length - start));
  return abbreviate(abbreviate(text.slice(0, start), room) + text.slice(start), MAX_CALL_LENGTH);
}
