// Finds out how a call ended, from a record that does not say `ok`, `fail` or `info`. In doubt, the outcome is unknown.
import { isPlainObject } from '../canonical.ts';
import { errorName, errorNames } from '../error-names.ts';
import type { Outcome } from '../history.ts';
import { HistoryError, show } from '../history-error.ts';
import { quotedFlag } from '../../support/shell-words.ts';
import { FLAG_FIELDS, isUnanswered, type FileMapping, meaningOf, OUTCOME_FIELDS, READS } from './mapping.ts';
import { type WordMeaning, wordOf, yesOrNo } from './mapping.ts';

/** A word can be renamed to this, to say that a read which ended with it found nothing. */
export const FOUND_NOTHING = 'absent';

/** Begins a word that is renamed among the results, where the same text may also be a value. */
export const IN_RESULT = 'result:';

/** What one field says about a call. */
interface Statement {
  readonly meaning: WordMeaning | typeof FOUND_NOTHING;
  readonly word: string;
}

/** Of several statements, such as a `status` and a `success`, the later in this list counts. */
const PRECEDENCE: readonly Statement['meaning'][] = ['ok', 'failed', 'fail', 'info', 'not-found', FOUND_NOTHING];

export class RecordOutcomes {
  /** The words that were read as `info` because the mapping leaves their meaning open. */
  readonly unsure: Map<string, 'failed' | 'not-found'> = new Map();
  /** Whether a read succeeded without a result, and the mapping does not say what that means. */
  hasEmptyReads = false;
  readonly #words: ReadonlyMap<string, string>;
  readonly #hasResultWords: boolean;
  readonly #definiteErrors: readonly string[];
  /** A service knows whether a charge that it has stored was made. */
  readonly #isStored: boolean;

  constructor({ names, rows }: FileMapping, definiteErrors: readonly string[]) {
    this.#words = names?.words ?? new Map();
    this.#hasResultWords = this.#words.keys().some((word) => word.startsWith(IN_RESULT));
    this.#definiteErrors = definiteErrors.map(errorName);
    this.#isStored = rows === 'charges';
  }

  /**
   * Sets the type of a completion, and removes the other fields that gave it.
   *
   * @throws HistoryError for an unknown word
   */
  read(record: Record<string, unknown>): void {
    const isRead = READS.test(record['f'] as string);
    const [ofFields, ofResult] = [this.#takeStatement(record), this.#takeResult(record)];
    const stated = ofFields === undefined || ofFields.meaning === 'ok' ? (ofResult ?? ofFields) : ofFields;
    const hasError = !isNoError(record['error']);
    if (stated === undefined && !hasError && !('call' in record || 'result' in record || 'error' in record)) return;
    const type = hasError || (stated && stated.meaning !== 'ok') ? this.#settle(record, stated, isRead) : 'ok';
    record['type'] = type;
    if (type !== 'ok' || hasError || !isRead || (record['result'] ?? record['value'] ?? null) !== null) return;
    if (this.#words.get('null') === 'info') record['type'] = 'info';
    this.hasEmptyReads ||= !this.#words.has('null') && stated?.meaning !== FOUND_NOTHING;
  }

  #takeStatement(record: Record<string, unknown>): Statement | undefined {
    let strongest: Statement | undefined;
    for (const field of OUTCOME_FIELDS) {
      const cell = record[field];
      if (cell === undefined) continue;
      const statement = this.#statementIn(field, cell);
      // The status of a payment has more meanings, such as `pending`, which its checks know.
      const isOfPayment = field === 'status' && (record['f'] === 'charge' || record['f'] === 'refund');
      if (isOfPayment && !isAboutCall(cell, statement)) continue;
      if (statement === undefined) {
        const advice = `To translate it, use ${quotedFlag('--rename', `${wordOf(cell)}=NAME`)}`;
        const expected = field === 'type' ? 'a type; expected invoke, ok' : 'an outcome; expected ok';
        throw new HistoryError(`${show(cell)} is not ${expected}, fail or info. ${advice}`, { field });
      }
      if (field !== 'type') delete record[field];
      if (strongest === undefined || PRECEDENCE.indexOf(statement.meaning) > PRECEDENCE.indexOf(strongest.meaning))
        strongest = statement;
    }
    return strongest;
  }

  #statementIn(field: string, cell: unknown): Statement | undefined {
    const word = wordOf(cell);
    const isYesGood = FLAG_FIELDS.get(field);
    // A call without a status may not have ended.
    if (cell === null) return { meaning: isYesGood === false ? 'ok' : 'info', word };
    if (isYesGood === undefined) return this.#renamed(word) ?? builtIn(word);
    const answer = isYesGood ? yesOrNo(cell) : isFlagSet(cell);
    if (answer === undefined) return this.#renamed(word) ?? builtIn(word);
    return answer === isYesGood ? { meaning: 'ok', word } : (this.#renamed(word) ?? { meaning: 'failed', word });
  }

  /** A result is an outcome only if the user has renamed it to one. */
  #takeResult(record: Record<string, unknown>): Statement | undefined {
    const { result = null } = record;
    if (!this.#hasResultWords || typeof result === 'object') return undefined;
    const statement = this.#renamed(IN_RESULT + wordOf(result));
    if (statement !== undefined) record['result'] = undefined;
    return statement;
  }

  #renamed(word: string): Statement | undefined {
    const ours = this.#words.get(word);
    const meaning = ours === undefined || ours === FOUND_NOTHING ? ours : meaningOf(ours);
    return meaning && { meaning, word };
  }

  /** Weighs what the fields say against the error. A word or a code stands in for a missing error. */
  #settle(record: Record<string, unknown>, stated: Statement | undefined, isRead: boolean): Outcome {
    const given = isNoError(record['error']) ? undefined : record['error'];
    const said = stated?.word.replace(IN_RESULT, '') ?? 'null';
    if (given === undefined && yesOrNo(said) === undefined && said !== 'null')
      record['error'] = /^\d+$/.test(said) ? Number(said) : said;
    const labels = errorNames(record['error']);
    if (labels.some((label) => this.#definiteErrors.includes(label))) return 'fail';

    const { meaning, word } = given === undefined ? stated! : this.#withError(stated, wordOf(given), labels);
    if (meaning === 'ok' || meaning === 'fail' || meaning === 'info') return meaning;
    if (meaning === 'failed' ? this.#isStored : !isRead) return 'fail';
    if (meaning === FOUND_NOTHING) {
      // The body of such a reply describes the error.
      Object.assign(record, { value: null, result: undefined, error: undefined });
      return 'ok';
    }
    // A read has no effect, however it failed.
    if (meaning === 'failed' && /^(?:read|get)$/.test(String(record['f']))) return 'fail';
    this.unsure.set(word, meaning);
    return 'info';
  }

  #withError(stated: Statement | undefined, error: string, labels: readonly string[]): Statement {
    const ofError = this.#renamed(error);
    if (ofError !== undefined) return ofError;
    if (stated?.meaning === FOUND_NOTHING || stated?.meaning === 'not-found') return stated;
    const meanings = labels.map(meaningOf);
    if (meanings.includes('not-found') && stated?.meaning !== 'info') return { meaning: 'not-found', word: error };
    const isOpen = isUnanswered(error) && !isUnanswered(stated?.word ?? '');
    if (stated === undefined || stated.meaning === 'ok' || isOpen) return { meaning: 'info', word: error };
    // A connection may be aborted too.
    const isDefinite = meanings.includes('fail') && !labels.includes('aborted');
    return stated.meaning === 'failed' && isDefinite ? { meaning: 'fail', word: error } : stated;
  }
}

function builtIn(word: string): Statement | undefined {
  const meaning = meaningOf(word);
  return meaning && { meaning, word };
}

/** Whether the `status` of a payment is that of its call instead, as a timeout or an HTTP error is. */
function isAboutCall(cell: unknown, statement: Statement | undefined): boolean {
  if (cell === null || statement === undefined || statement.meaning === 'ok') return false;
  return statement.meaning === 'info' || typeof cell === 'number';
}

/** In a field such as `failed` or `refunded`, a date or a reason is a yes too. */
export function isFlagSet(cell: unknown): boolean {
  return yesOrNo(cell) ?? !isNoError(cell);
}

/** Whether a field for errors says that there was none, as `errno: 0`, the SQLSTATE `00000` and `errors: []` do. */
export function isNoError(error: unknown): boolean {
  if (error === undefined || error === null || error === false || error === 0) return true;
  if (typeof error === 'string') return /^(?:0*|0\.0+|-|f|ok|success|none|null|nil|<nil>)$/i.test(error);
  return (Array.isArray(error) || isPlainObject(error)) && Object.values(error).every(isNoError);
}
