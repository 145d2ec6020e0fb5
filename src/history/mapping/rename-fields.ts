// Applies the names of a mapping to a record.
import { isPlainObject, setOwn } from '../canonical.ts';
import { HistoryError } from '../history-error.ts';
import { parseJson } from '../json/exact-json.ts';
import { LIST_OF, PAYMENT_FIELDS, REPLY_FIELDS, STATUSES } from '../payment-names.ts';
import type { Fields } from '../text/values.ts';
import { AS_JSON, FIELDS, FLAG_FIELDS, type ForeignNames, IN_VALUE, JSON_FIELDS } from './mapping.ts';
import { meaningOf, wordOf, yesOrNo } from './mapping.ts';

/** @param fields maps each path, whose names are separated by dots, to its new name */
export function renameFields(record: Fields, fields: ReadonlyMap<string, string>): Record<string, unknown> {
  const renamed: Record<string, unknown> = {};
  for (const name in record) {
    const rest = withoutRenamed(record[name], name, fields);
    if (rest !== undefined) setOwn(renamed, name, rest);
  }
  const parts: [name: string, value: unknown][] = [];
  for (const [theirs, target] of fields) {
    const isJson = JSON_FIELDS.includes(target);
    const ours = isJson ? target.replace(AS_JSON, '') : target;
    const value = isJson ? fromJsonText(fieldAt(record, theirs)) : fieldAt(record, theirs);
    if (value === undefined) continue;
    // Of several columns that say yes or no, one that denies the success counts.
    if (FLAG_FIELDS.has(ours) && (renamed[ours] ?? null) !== null && yesOrNo(value) === FLAG_FIELDS.get(ours)) continue;
    // Several columns may give one field, each for its own operations.
    if (!ours.startsWith(IN_VALUE)) setOwn(renamed, ours, value ?? renamed[ours] ?? null);
    else if (value !== null) parts.push([ours.slice(IN_VALUE.length), value]);
  }
  if (parts.length > 0)
    renamed['value'] = { ...(isPlainObject(renamed['value']) && renamed['value']), ...Object.fromEntries(parts) };
  return renamed;
}

/** Leaves a cell that is not the text of JSON as it is, such as the reply `OK`. */
export function fromJsonText(cell: unknown): unknown {
  try {
    return typeof cell === 'string' ? parseJson(cell) : cell;
  } catch (error) {
    if (error instanceof SyntaxError) return cell;
    throw error;
  }
}

/** A name may itself contain dots, as in OpenTelemetry's `db.key`. */
function fieldAt(record: unknown, path: string): unknown {
  if (!isPlainObject(record)) return undefined;
  if (Object.hasOwn(record, path)) return record[path];
  for (let dot = path.indexOf('.'); dot >= 0; dot = path.indexOf('.', dot + 1)) {
    const found = fieldAt(record[path.slice(0, dot)], path.slice(dot + 1));
    if (found !== undefined) return found;
  }
  return undefined;
}

/** The parts of the field at `path` that are not renamed; undefined if there are none. */
function withoutRenamed(field: unknown, path: string, fields: ReadonlyMap<string, string>): unknown {
  if (fields.has(path)) return undefined;
  if (!isPlainObject(field) || ![...fields.keys()].some((name) => name.startsWith(`${path}.`))) return field;
  const rest = Object.entries(field)
    .map(([name, inner]) => [name, withoutRenamed(inner, `${path}.${name}`, fields)] as const)
    .filter(([, inner]) => inner !== undefined);
  return rest.length === 0 ? undefined : Object.fromEntries(rest);
}

/** Any other word for a type or a status is refused, so a misspelt name for one of these can't go unnoticed. */
const CLOSED_WORDS: readonly string[] = ['invoke', 'absent', 'value', ...STATUSES];

/** Finds the names to be translated that a file never uses. They may be misspelt, and then change the verdict. */
export class UnusedNames {
  readonly #fields: Map<string, string>;
  readonly #words: Set<string>;
  readonly #all: ForeignNames;
  /** Some fields that stay untranslated, as suggestions. */
  readonly #others = new Set<string>();

  readonly #ignored: Set<string>;

  constructor(names: ForeignNames, ignored: readonly string[] = []) {
    this.#ignored = new Set(ignored);
    this.#all = names;
    this.#fields = new Map(names.fields);
    this.#words = new Set(
      [...(names.words ?? [])].flatMap(([word, ours]) => (CLOSED_WORDS.includes(ours) || meaningOf(ours) ? [] : word)),
    );
  }

  noteRecord(record: Fields): void {
    if (this.#ignored.size > 0) for (const name in record) this.#ignored.delete(name);
    if (this.#fields.size === 0) return;
    for (const path of this.#fields.keys())
      if (Object.hasOwn(record, path) || fieldAt(record, path) !== undefined) this.#fields.delete(path);
    for (const name in record)
      if (this.#others.size < MAX_SUGGESTED && !FIELDS.includes(name) && !this.#all.fields!.has(name))
        this.#others.add(name);
  }

  /** Leaves it to the check to refuse an ignored field that never occurs. */
  allowIgnored(): void {
    this.#ignored.clear();
  }

  /** Translates a word, or returns it unchanged. */
  translate(word: unknown): unknown {
    const text = wordOf(word);
    this.#words.delete(text);
    return this.#all.words?.get(text) ?? word;
  }

  /**
   * @param ofPayments the unused names of the fields of a payment
   * @throws HistoryError if a name was never used
   */
  refuse(ofPayments: ReadonlySet<string>): void {
    // A log may have no errors. The name of their field can't be misspelt if there is no other field.
    const unused = [...this.#fields].filter(([, ours]) => ours !== 'error' || this.#others.size > 0);
    const [field] = [...unused.map(([theirs]) => theirs), ...ofPayments];
    const others = this.#others.size === 0 ? '' : `. Its other fields are ${[...this.#others].join(', ')}`;
    if (field !== undefined) throw new HistoryError(`no record has the field ${field}, which --map names${others}`);
    const [ignored] = this.#ignored;
    if (ignored !== undefined) throw new HistoryError(`no record has the field ${ignored}, which --ignore-field names`);
    const [word] = this.#words;
    if (word !== undefined) throw new HistoryError(`no operation or step is called ${word}, which --rename names`);
  }
}

const MAX_SUGGESTED = 12;

/** The fields of a record that hold payments. */
const PARTS: readonly string[] = ['value', 'result'];

/** Renames the fields and statuses of the payments in records: in a request, a reply, and each row of a list. */
export class PaymentRenamer {
  /** The paths that no payment has had so far. */
  readonly unused: Set<string>;
  readonly #fields: ReadonlyMap<string, string>;
  /** In a record without a value, such as a row of a table, the fields of a payment may have our own names. */
  readonly #ofFlatRecords: ReadonlyMap<string, string>;
  readonly #words: ReadonlyMap<string, string> | undefined;

  constructor(fields: ReadonlyMap<string, string> = new Map(), words?: ReadonlyMap<string, string>) {
    // A path starts at the payment, but it is just as natural to start at the record.
    const parts = [...fields].flatMap(([theirs, ours]) => (PARTS.includes(ours) ? [theirs] : []));
    const inPayment = (path: string): string => {
      const part = [...parts, ...PARTS].find((one) => path.startsWith(`${one}.`));
      return part === undefined ? path : path.slice(part.length + 1);
    };
    const ofPayments = [...fields].filter(([, ours]) => PAYMENT_FIELDS.includes(ours));
    this.#fields = new Map(ofPayments.map(([theirs, ours]) => [inPayment(theirs), ours]));
    // An `id` is more likely that of the row.
    const ownNames = PAYMENT_FIELDS.filter(
      (name) => name !== 'id' && name !== 'refunded' && ofPayments.every((pair) => !pair.includes(name)),
    );
    this.#ofFlatRecords = new Map([...ownNames.map((name) => [name, name] as const), ...this.#fields]);
    this.#words = words;
    this.unused = new Set(this.#fields.keys());
  }

  /** Whether a record has the fields of a payment, but names no operation, as a row of a table of payments does. */
  isRow(record: Fields): boolean {
    return (record['f'] ?? record['value']) === undefined && this.hasPayment(record);
  }

  hasPayment(record: Fields): boolean {
    return [...this.#ofFlatRecords].some(
      ([theirs, ours]) => /^(?:amount|order|idempotencyKey)$/.test(ours) && fieldAt(record, theirs) !== undefined,
    );
  }

  /**
   * @param record a record whose own fields are already renamed
   * @param isStored whether the record is a stored charge, so that its `id` and `refunded` are the payment's
   */
  rename(record: Fields, isStored: boolean): Fields {
    const { f, type } = record;
    const isList = f === LIST_OF.charge || f === LIST_OF.refund;
    if (!isList && f !== 'charge' && f !== 'refund') return record;
    // A flat log has the fields of the payment next to those of the operation.
    const paths = [...((record['value'] ?? null) === null ? this.#ofFlatRecords : this.#fields)];
    for (const name of isStored ? ['id', 'refunded'] : [])
      if (paths.every((pair) => !pair.includes(name))) paths.push([name, name]);
    const flat = paths.filter(([theirs]) => {
      const value = fieldAt(record, theirs);
      return value !== undefined && typeof value !== 'object' && theirs !== 'type';
    });
    const renamed = renameFields(record, new Map(flat));
    for (const part of PARTS) if (part in renamed) renamed[part] = this.#renameIn(renamed[part]);
    for (const [theirs, ours] of flat) {
      const value = renamed[ours];
      delete renamed[ours];
      const part = 'call' in record && REPLY_FIELDS.includes(ours) ? 'result' : 'value';
      // The completion of a list only repeats its account, and a list has no other field of a payment.
      if (isList && (ours !== 'account' || (type !== 'invoke' && !('call' in record)))) continue;
      const payment = renamed[part] ?? {};
      if (!isPlainObject(payment)) continue;
      renamed[part] = { [ours]: ours === 'status' ? this.#statusOf(value) : value, ...payment };
      this.unused.delete(theirs);
    }
    return renamed;
  }

  #renameIn(value: unknown): unknown {
    if (!isPlainObject(value)) return Array.isArray(value) ? value.map((row) => this.#renameIn(row)) : value;
    for (const theirs of this.unused) if (fieldAt(value, theirs) !== undefined) this.unused.delete(theirs);
    const payment = renameFields(value, this.#fields);
    return 'status' in payment ? { ...payment, status: this.#statusOf(payment['status']) } : payment;
  }

  #statusOf(word: unknown): unknown {
    return STATUSES.find((status) => status === this.#words?.get(String(word))) ?? word;
  }
}
