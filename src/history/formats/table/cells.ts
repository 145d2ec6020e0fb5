// Converts the text of a cell to a value of its column's type.
import { type DateOrder, withYearFirst } from '../../dates.ts';
import { HistoryError, show } from '../../history-error.ts';
import { parseJson } from '../../json/exact-json.ts';

/** How to read the cells of a column that could mean two things. */
export interface ColumnType {
  /** Digits are text, like the other cells. */
  readonly isText: boolean;
  /** `t` and `f` are booleans, as PostgreSQL writes them. */
  readonly hasShortBooleans: boolean;
  /** `{}` is an empty array of PostgreSQL, and no object. */
  readonly hasArrays: boolean;
  /** A cell that begins like JSON must be JSON. */
  readonly requiresJson: boolean;
  /** `""` is a text, and not the writer's way to say null. */
  readonly hasEmptyText: boolean;
  /** The currency sign that every number has. */
  readonly sign: string | undefined;
  readonly dateOrder: DateOrder | undefined;
}

export const TIME_FIELDS: readonly string[] = ['time', 'call', 'return'];

export const NUMBER: RegExp = /^-?(?:0|[1-9]\d*)(?:\.\d+)?(?:e[+-]?\d{1,2})?$/i;
/** Semicolons separate the cells where a comma separates the decimals. */
export const DECIMAL_COMMA: RegExp = /^-?(?:\d+|\d{1,3}(?:[.\s]\d{3})+),\d+$/;
/** Without the point, the comma might be a decimal one. */
export const GROUPED: RegExp = /^-?\d{1,3}(?:,\d{3})+\.\d+$/;
/** An amount with a currency sign before or after it. */
export const PRICE: RegExp = /^-?(\p{Sc})\s?-?\d[\d.,\s]*$|^-?\d[\d.,\s]*(\p{Sc})$/u;
export const BOOLEAN: RegExp = /^(?:true|false)$/i;
export const LIKE_JSON: RegExp = /^\s*["[{]/;
/** An object of JSON begins with a name and a colon. */
export const JSON_OBJECT: RegExp = /^\s*\{\s*"[^"\\]*(?:\\.[^"\\]*)*"\s*:/;

/** No number, boolean or null begins with one of these letters. */
const PLAIN_WORD = /^[a-eg-mo-su-z]/i;
/** No currency with a sign has three decimals. */
const THOUSANDS = /^-?\d{1,3}(?:[.,]\d{3})+$/;
/** Spreadsheets save an integer of twelve digits or more in this form. */
const ROUNDED = /^-?\d(?:[.,]\d{1,14})?E\+(?:1[1-9]|[2-9]\d)$/;
/** Fifteen digits and the point. */
const MAX_EXACT_LENGTH = 16;
/** An element of an array of PostgreSQL: in quotes, or up to the next comma or brace. */
const ELEMENT_OR_BRACE = /"[^"\\]*(?:\\.[^"\\]*)*"|[^\s"{},:][^"{},]*|[{}]/gs;

/** A text or a constant as Python prints it. */
const PYTHON_TOKEN = /"(?:[^"\\]|\\.)*"|'((?:[^'\\]|\\.)*)'|\b(?:None|True|False)\b/gs;

/** Rewrites a list or a dictionary that Python has printed, such as `['a', None]`, as JSON. */
export function fromPython(cell: string): string {
  if (!/^(?:\[.*(?:'|None|True|False)|\{'.*':)/s.test(cell)) return cell;
  return cell.replace(PYTHON_TOKEN, (token, text: string | undefined) => {
    if (text !== undefined)
      return `"${text.replace(/\\.|"/gs, (one) => (one === '"' ? '\\"' : one === "\\'" ? "'" : one))}"`;
    return token.startsWith('"') ? token : token === 'None' ? 'null' : token.toLowerCase();
  });
}

/** A column with this many different cells is not worth remembering. */
const MAX_WORDS = 12;

const ZERO = 48;

/** The value of the commonest kind of cell: up to fifteen digits, without a leading zero. Otherwise -1. */
export function countIn(cell: string): number {
  const { length } = cell;
  if (length === 0 || length >= MAX_EXACT_LENGTH || (length > 1 && cell.charCodeAt(0) === ZERO)) return -1;
  let count = 0;
  for (let i = 0; i < length; i++) {
    const digit = cell.charCodeAt(i) - ZERO;
    if (digit < 0 || digit > 9) return -1;
    count = 10 * count + digit;
  }
  return count;
}

/** Reads the cells of one column. */
export class CellReader {
  readonly name: string;
  /** The field of an operation that the column becomes. */
  readonly field: string;
  readonly #type: ColumnType;
  readonly #hasDecimalCommas: boolean;
  readonly #isTime: boolean;
  readonly #hasCounts: boolean;
  /** The first few cells that are not lists or objects, and their values. Most columns repeat a few. */
  readonly #words: string[] = [];
  readonly #values: unknown[] = [];
  /** The decimal separator of its numbers so far. */
  #separator: string | undefined;

  constructor(name: string, field: string, type: ColumnType, delimiter: string) {
    this.name = name;
    this.field = field;
    this.#type = type;
    this.#hasCounts = !type.isText && field !== 'final?';
    this.#hasDecimalCommas = delimiter === ';' || type.sign !== undefined;
    this.#isTime = TIME_FIELDS.includes(field) || field.endsWith('Timestamp');
  }

  /** @throws HistoryError for a number that is rounded or ambiguous, or a value that is broken JSON */
  read(cell: string): unknown {
    const count = this.#hasCounts ? countIn(cell) : -1;
    if (count >= 0) return count;
    // Comparing with a few words is quicker than hashing a new string.
    const known = this.#words.length === MAX_WORDS ? -1 : this.#words.indexOf(cell);
    if (known >= 0) return this.#values[known];
    const value = this.#valueOf(cell);
    if (this.#words.length < MAX_WORDS && (value === null || typeof value !== 'object')) {
      this.#words.push(cell);
      this.#values.push(value);
    }
    return value;
  }

  #valueOf(cell: string): unknown {
    const { hasEmptyText, dateOrder } = this.#type;
    if (this.field === 'final?' && /^[tf01]$/.test(cell)) return /[t1]/.test(cell);
    if (LIKE_JSON.test(cell)) return this.#collectionOf(fromPython(cell), cell);
    if (PLAIN_WORD.test(cell)) return cell;
    if (!hasEmptyText && /^(?:|null|NULL|\\N)$/.test(cell)) return null;
    return this.#scalarOf(dateOrder === undefined ? cell : withYearFirst(cell, dateOrder));
  }

  #scalarOf(cell: string): unknown {
    const { isText, hasShortBooleans, sign } = this.#type;
    if (BOOLEAN.test(cell) || (hasShortBooleans && (cell === 't' || cell === 'f'))) return /^t/i.test(cell);
    if (ROUNDED.test(cell)) throw this.#error(`${cell} has been rounded by a spreadsheet; export the column as text`);
    if (isText) return cell;
    if (sign === undefined || !cell.includes(sign)) return /^[-\d]/.test(cell) ? this.#numberOf(cell) : cell;
    const amount = cell.replace(sign, '').replace(/\s/g, '');
    return this.#numberOf(THOUSANDS.test(amount) ? amount.replace(/[.,]/g, '') : amount);
  }

  #numberOf(cell: string): unknown {
    const hasComma =
      DECIMAL_COMMA.test(cell) && (this.#hasDecimalCommas || (this.field === 'amount' && !THOUSANDS.test(cell)));
    const ungrouped = GROUPED.test(cell) ? cell.replaceAll(',', '') : cell;
    const text = hasComma ? cell.replace(/[.\s]/g, '').replace(',', '.') : ungrouped;
    if (!NUMBER.test(text)) return cell;
    if (!text.includes('.')) return parseJson(text);
    const separator = hasComma ? ',' : '.';
    if ((this.#separator ??= separator) !== separator)
      throw this.#error(`${cell} is ambiguous, since the column has both decimal points and commas`);
    // As in JSON, a decimal stays exact only as text.
    const isLong = text.length > MAX_EXACT_LENGTH && !(this.#isTime && /e/i.test(text));
    return isLong || this.field.endsWith('Timestamp') ? text : Number(text);
  }

  #collectionOf(cell: string, asWritten: string): unknown {
    const isArray = cell.startsWith('{') && !JSON_OBJECT.test(cell) && (this.#type.hasArrays || cell !== '{}');
    try {
      return isArray ? this.#arrayOf(cell) : parseJson(cell);
    } catch (error) {
      if (!this.#type.requiresJson) return asWritten;
      throw this.#error(`${show(cell)} is not JSON: ${(error as Error).message}`);
    }
  }

  /** Reads an array as PostgreSQL writes it: `{1,NULL,"a b"}`. */
  #arrayOf(cell: string): unknown {
    const elements: unknown[] = [];
    const shape = cell.replace(ELEMENT_OR_BRACE, (token) => {
      if (token === '{' || token === '}') return token === '{' ? '[' : ']';
      // PostgreSQL quotes an element with a space, so this is something else, such as a dictionary of Python.
      if (!token.startsWith('"') && /\s/.test(token.trimEnd())) return token;
      if (token.startsWith('"')) elements.push(token.slice(1, -1).replace(/\\(.)/gs, '$1'));
      else elements.push(token === 'NULL' ? null : this.#scalarOf(token.trimEnd()));
      return String(elements.length - 1);
    });
    return JSON.parse(shape, (_, item: unknown) => (typeof item === 'number' ? elements[item] : item));
  }

  #error(problem: string): HistoryError {
    return new HistoryError(problem, { field: this.name });
  }
}
