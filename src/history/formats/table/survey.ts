// A cell has no type, so a first pass over all rows gives one to each column.
import { DateOrders } from '../../dates.ts';
import { READS } from '../../mapping/mapping.ts';
import type { TableOptions } from '../format.ts';
import { BOOLEAN, type ColumnType, DECIMAL_COMMA, GROUPED, JSON_OBJECT, LIKE_JSON } from './cells.ts';
import { countIn, fromPython, NUMBER, PRICE, TIME_FIELDS } from './cells.ts';
import type { TableCell } from './split-rows.ts';

/** In these, a number keeps its meaning beside words, as a client's does beside `nemesis`. */
const NEVER_TEXT = /^(?:index|time|call|return|process|type|f|error|node|final\?|amount|status|refunded|.*Timestamp)$/;

/** Columns whose cells are compared with those of another column, and so must have its type. */
const TYPED_LIKE: ReadonlyMap<string, string> = new Map([
  ['result', 'value'],
  ['value.to', 'value.from'],
  ['charge', 'idempotencyKey'],
]);

/** A number or a string in JSON that has no escapes, with the name of its field if it has one. */
const JSON_SCALAR = /(?:"([^"]*)"\s*:\s*)?(?:(-?\d[\d.]*)|"([^"]*)")/g;

/** Tells JSON from a text such as `[draft] title` by its ends, which is quicker than parsing it. */
const WHOLE_JSON = /^\s*(?:\[\s*(?:[-\d"[\]{]|null|true|false)(?:.*\])?|\{.*\}|"[^"]*")\s*$/s;

/** The kinds of cells, as bits of a set. A letter is `t` or `f`. */
const KINDS = {
  neutral: 0,
  number: 1,
  word: 2,
  letter: 4,
  price: 8,
  list: 16,
  object: 32,
  string: 64,
} as const;

type Kind = keyof typeof KINDS;

interface Column {
  readonly name: string;
  readonly field: string;
  readonly isTime: boolean;
  /** False if no cell can change how another is read. */
  readonly isTyped: boolean;
  readonly hasValues: boolean;
  kinds: number;
  /** The kinds of the cells that clients have sent. A reply may be a word, such as `OK`, beside values of any type. */
  sent: number;
  readonly signs: Set<string>;
}

/** Collects what the cells of a table are like. */
export class TableSurvey {
  rows = 0;
  readonly #columns: readonly Column[];
  readonly #options: TableOptions;
  readonly #dates = new DateOrders();
  /** The positions of the columns `f` and, if an operation has two rows, `type`. */
  readonly #f: number;
  readonly #type: number;
  /** The position of the column with the results of reads. */
  readonly reply: number;
  #hasAppends = false;
  #hasGets = false;
  /** What the JSON cells have under each name. */
  readonly #inJson = { numbers: new Set<string>(), digits: new Set<string>(), letters: new Set<string>() };
  /** A writer that quotes every cell has no other way to write null than `""`. */
  #hasBareNull = false;
  #sendsEmptyText = false;

  constructor(names: readonly string[], fields: readonly string[], options: TableOptions) {
    this.#columns = fields.map((field, i) => {
      const isTime = TIME_FIELDS.includes(field);
      const isTyped = !['index', 'process', 'type', 'f', 'node'].includes(field);
      return {
        name: names[i]!,
        field,
        isTime,
        isTyped,
        hasValues: field === 'value' || field === 'result',
        kinds: 0,
        sent: 0,
        signs: new Set(),
      };
    });
    this.#options = options;
    this.#f = fields.indexOf('f');
    this.#type = fields.includes('call') ? -1 : fields.indexOf('type');
    this.reply = fields.indexOf(fields.includes('result') ? 'result' : 'value');
  }

  add(cells: readonly TableCell[]): void {
    this.rows++;
    const f = this.#wordAt(cells, this.#f);
    const isSent = f !== 'read' && f !== 'get' && (this.#type < 0 || this.#wordAt(cells, this.#type) === 'invoke');
    this.#hasAppends ||= f === 'append';
    this.#hasGets ||= f === 'get';
    for (let i = 0; i < this.#columns.length; i++) {
      const column = this.#columns[i]!;
      const cell = cells[i] ?? null;
      if (cell === null) this.#hasBareNull ||= column.name !== '';
      else if (column.isTime) this.#dates.add(cell);
      else if (cell === '')
        this.#sendsEmptyText ||= column.field === 'value' && isSent && (f === 'write' || f === 'put');
      else if (column.isTyped) {
        const kind = this.#kindOf(cell, column);
        column.kinds |= kind;
        if (!column.hasValues || (isSent && column.field === 'value')) column.sent |= kind;
      }
    }
  }

  /** Whether `""` stands for the empty text, and may stand for null too. */
  get isEmptyAmbiguous(): boolean {
    return this.#sendsEmptyText && !this.#hasBareNull;
  }

  /** Whether a row is a read that returned `""`. */
  isEmptyReply(cells: readonly TableCell[]): boolean {
    if (cells[this.reply] !== '' || this.#wordAt(cells, this.#type) === 'invoke') return false;
    return READS.test(this.#wordAt(cells, this.#f));
  }

  /**
   * @param isWhole false if more rows may follow
   * @throws HistoryError if the dates can be read in two ways
   */
  typeOf(position: number, isWhole: boolean): ColumnType {
    const { field, isTime } = this.#columns[position]!;
    const group = TYPED_LIKE.get(field) ?? field;
    const columns = this.#columns.filter((other) => (TYPED_LIKE.get(other.field) ?? other.field) === group);
    const has = (kind: Kind): boolean => columns.some((column) => (column.kinds & KINDS[kind]) !== 0);
    const sent = (kind: Kind): boolean => columns.some((column) => (column.sent & KINDS[kind]) !== 0);
    const isInJson = (names: ReadonlySet<string>): boolean =>
      names.has(group) || columns.some(({ name }) => names.has(name));
    const { numbers, digits, letters } = this.#inJson;

    const hasWords = sent('word');
    // Appending builds either a list or a text, and `get` shows which.
    const isAppendedText = group === 'value' && this.#hasAppends && this.#hasGets && !has('list');
    const isLikeText = isInJson(digits) || (hasWords && sent('number')) || isAppendedText;
    // A writer that puts its texts in JSON's quotes would have done so with digits.
    const isAllJson = has('string') && !hasWords;
    const hasLetters = isInJson(letters) || (hasWords && sent('letter'));
    const [sign, otherSign] = new Set(columns.flatMap(({ signs }) => [...signs]));
    const isData = !NEVER_TEXT.test(field);
    const { emptyReply } = this.#options;
    return {
      isText: isData && isLikeText && !isInJson(numbers) && !isAllJson,
      hasShortBooleans: !hasLetters && has('letter') && field !== 'key',
      hasArrays: !has('object'),
      requiresJson: group === 'value' && !hasWords,
      hasEmptyText: isData && (emptyReply ? emptyReply !== 'either' : this.#hasBareNull || this.#sendsEmptyText),
      sign: otherSign === undefined && !hasWords && !sent('number') ? sign : undefined,
      dateOrder: isTime ? (this.#options.dateOrder ?? this.#dates.order(isWhole)) : undefined,
    };
  }

  #wordAt(cells: readonly TableCell[], position: number): string {
    const word = position < 0 ? '' : (cells[position] ?? '');
    return this.#options.names?.words?.get(word) ?? word;
  }

  #kindOf(cell: string, column: Column): number {
    if (countIn(cell) >= 0) return KINDS.number;
    if (LIKE_JSON.test(cell)) {
      const json = fromPython(cell).replace(/\\./gs, '_');
      if (!WHOLE_JSON.test(json)) return KINDS.word;
      this.#addJson(json, column.hasValues ? 'value' : column.name);
      return JSON_OBJECT.test(json) ? KINDS.object : cell.startsWith('"') ? KINDS.string : KINDS.list;
    }
    if (cell === 't' || cell === 'f') return KINDS.letter;
    if ((column.kinds & column.sent & KINDS.word) !== 0 && cell > '@' && !BOOLEAN.test(cell)) return KINDS.word;
    if (BOOLEAN.test(cell)) return KINDS.neutral;
    if (NUMBER.test(cell) || DECIMAL_COMMA.test(cell) || GROUPED.test(cell)) return KINDS.number;
    const price = PRICE.exec(cell);
    if (price === null) return KINDS.word;
    column.signs.add(price[1] ?? price[2]!);
    return KINDS.price;
  }

  /** @param unnamed the name under which the items of a list count */
  #addJson(cell: string, unnamed: string): void {
    // The elements of PostgreSQL's arrays have no types either.
    if (cell.startsWith('{') && !JSON_OBJECT.test(cell)) return;
    const { numbers, digits, letters } = this.#inJson;
    // Most lists have only numbers, and then the first one has told everything.
    if (numbers.has(unnamed) && !cell.includes('"')) return;
    for (const [, name = unnamed, number, text] of cell.matchAll(JSON_SCALAR))
      if (number !== undefined) numbers.add(name);
      else if (text === 't' || text === 'f') letters.add(name);
      else if (NUMBER.test(text!)) digits.add(name);
  }
}
