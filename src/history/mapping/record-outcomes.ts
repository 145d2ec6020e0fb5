// Finds out how a call ended, from a record that does not say `ok`, `fail` or `info`.
import { isPlainObject } from '../canonical.ts';
import { errorName, errorNames } from '../error-names.ts';
import type { TableOptions } from '../formats/format.ts';
import type { Outcome } from '../history.ts';
import { stringifyJson } from '../json/exact-json.ts';
import { type OutcomeField, outcomeFieldNamed, outcomeIn } from './outcome-words.ts';

/** The names of fields that may say why a call failed. */
const EXPLAINS = /err|exception|reason|cause|message|msg|detail/i;

export class RecordOutcomes {
  /** The fields that have given an outcome because of their names. */
  readonly fields: Set<string> = new Set();
  readonly #options: TableOptions;
  readonly #definiteErrors: readonly string[];
  /** What the field that becomes `type` says, by its name in the file. */
  readonly #typeField: OutcomeField;

  constructor(options: TableOptions, definiteErrors: readonly string[]) {
    const [typeName = 'type'] = [...(options.names?.fields ?? [])].find(([, ours]) => ours === 'type') ?? [];
    this.#options = options;
    this.#definiteErrors = definiteErrors.map(errorName);
    this.#typeField = outcomeFieldNamed(typeName) ?? (typeName === 'result' ? 'success' : 'status');
  }

  /** Only a definite error means `fail`. Any other error leaves the outcome unknown. */
  ofError(error: unknown): Outcome {
    if (isNoError(error)) return 'ok';
    return errorNames(error).some((name) => this.#definiteErrors.includes(name)) ? 'fail' : 'info';
  }

  /** Sets the type of a record from a usual word in it, or from fields with usual names, which it removes. */
  read(record: Record<string, unknown>): void {
    const { type, f } = record;
    if ((type ?? 'ok') !== 'ok') {
      const stated = outcomeIn(this.#typeField, type);
      if (stated !== undefined) record['type'] = this.#settle(record, stated, type);
      // A word such as `done` may only mean that a reply came.
      if (record['type'] !== 'ok') return;
    }
    const { names, ignoreFields } = this.#options;
    for (const name in record) {
      const field = outcomeFieldNamed(name);
      if (field === undefined || ignoreFields?.includes(name) === true) continue;
      const content = record[name] ?? null;
      const word = typeof content === 'string' ? content : stringifyJson(content);
      const stated = outcomeIn(field, names?.words?.get(word) ?? content);
      // The status of a payment has more meanings, such as `pending`, which its checks know.
      const isOfPayment = (f === 'charge' || f === 'refund') && (names?.fields?.get(name) ?? name) === 'status';
      if (stated === undefined || (isOfPayment && (stated !== 'info' || content === null))) continue;
      delete record[name];
      this.fields.add(name);
      // Of several fields, such as `status` and `success`, the one that promises least counts.
      if ((record['type'] ?? 'ok') === 'ok' || stated === 'info')
        record['type'] = this.#settle(record, stated, content);
    }
  }

  /** Weighs a stated outcome against the record's error. A word or a code stands in for a missing error. */
  #settle(record: Record<string, unknown>, stated: Outcome, content: unknown): Outcome {
    const ofError = this.ofError(record['error']);
    if (stated === 'ok') return ofError;
    if (ofError === 'ok' && typeof content !== 'boolean' && !isNoError(content)) record['error'] = content;
    const isRefused =
      stated === 'fail' && !Object.keys(record).some((name) => EXPLAINS.test(name) && isUnanswered(record[name]));
    return isRefused || this.ofError(record['error']) === 'fail' ? 'fail' : 'info';
  }
}

/** Whether a field for errors says that there was none, as `errno: 0`, the SQLSTATE `00000` and `errors: []` do. */
export function isNoError(error: unknown): boolean {
  if (error === undefined || error === null || error === false || error === 0) return true;
  if (typeof error === 'string') return /^(?:0*|-|f|ok|success|none|null|nil|<nil>)$/i.test(error);
  return (Array.isArray(error) || isPlainObject(error)) && Object.values(error).every(isNoError);
}

/** Whether an error says that the client got no answer. A log may call that a failure, but the outcome is unknown. */
function isUnanswered(error: unknown): boolean {
  const text = typeof error === 'string' ? error : stringifyJson(error);
  return /time[d ]*-?out|deadline|unknown|unavailable|reset|closed|lost|broken pipe|hang up|\bEOF\b|\b5\d\d\b/i.test(
    text,
  );
}
