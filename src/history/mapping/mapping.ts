// A mapping says what a file means. The built-in one has the names that docs/reference/histories.md lists, and no others.
import { memoized } from '../../support/memoized.ts';
import type { DateOrder } from '../dates.ts';
import { errorName } from '../error-names.ts';
import type { Outcome } from '../history.ts';
import { stringifyJson } from '../json/exact-json.ts';
import { PAYMENT_FIELDS, type PaymentRows } from '../payment-names.ts';
import type { TimeUnit } from './clock.ts';

export interface ForeignNames {
  /**
   * Field names: `ts` → `time`. A dot selects a nested field: `request.key`. The fields of a payment, such as `amount`,
   * are renamed in requests, replies and listed rows.
   */
  readonly fields?: ReadonlyMap<string, string>;
  /** Operations, outcomes and the statuses of payments: `put` → `write`, `busy` → `fail`. */
  readonly words?: ReadonlyMap<string, string>;
}

/** What the user has said about a file, in addition to the built-in names. */
export interface FileMapping {
  /** Maps the file's field, type and operation names to Jepsen's. */
  readonly names?: ForeignNames;
  /** Fields or columns that mean nothing to the check, whatever they look like. */
  readonly ignoreFields?: readonly string[];
  /** The unit of numeric times. */
  readonly timeUnit?: TimeUnit;
  /** The order in dates such as `03/05/2024`. Default: the only one that fits. */
  readonly dateOrder?: DateOrder;
  /**
   * True sorts the operations by time, as several concatenated logs require. False declares that they happened in the
   * order of the file, whatever their times say. By default, that order is a guess.
   */
  readonly sorted?: boolean;
  /** What the rows of a table of payments are. */
  readonly rows?: PaymentRows;
  /** Declares that the records which are skipped as messages are no operations, whatever they look like. */
  readonly skipMessages?: boolean;
  /** What a read's `""` is in a table. With `either`, the empty text and null count as one value, in writes too. */
  readonly emptyReply?: 'text' | 'null' | 'either';
}

/** The fields that say in a word or a code how a call ended. */
const STATUS_FIELDS: readonly string[] = ['type', 'outcome', 'status', 'http_status', 'status_code'];

/** The fields that say yes or no, and whether yes is a success. */
export const FLAG_FIELDS: ReadonlyMap<string, boolean> = new Map([
  ['success', true],
  ['ok', true],
  ['failed', false],
]);

export const OUTCOME_FIELDS: readonly string[] = [...STATUS_FIELDS, ...FLAG_FIELDS.keys()];

/**
 * The built-in fields, which are also the targets of `--map`: those of an operation, the two times and the result of a
 * record that combines call and return, a store's timestamps, and those of outcomes and payments.
 */
export const FIELDS: readonly string[] = [
  ...new Set([
    ...['index', 'time', 'process', 'type', 'f', 'key', 'value', 'error', 'node', 'final?', 'call', 'return', 'result'],
    ...['commitTimestamp', 'readTimestamp', 'startTimestamp', 'storeTimestamp'],
    ...OUTCOME_FIELDS,
    ...PAYMENT_FIELDS,
  ]),
];

/** The target for the value that a `cas` compares with. A field of this name means nothing unless it is mapped. */
export const EXPECTED = 'expected';

/** Ends a target for a value or a result that a field holds as the text of JSON. */
export const AS_JSON = '_json';

export const JSON_FIELDS: readonly string[] = [`value${AS_JSON}`, `result${AS_JSON}`];

/** Begins a target that is a field of the value, such as `value.amount`. */
export const IN_VALUE = 'value.';

/** Operations that show nothing without their results. */
export const READS: RegExp = /^(?:read|get|dequeue|pop|take|poll|fetch|drain|generate)$/;
/** Operations that take an argument. */
export const UPDATES: RegExp =
  /^(?:write|put|cas|add|increment|decrement|append|insert|enqueue|push|send|publish|broadcast|transfer|txn)$/;

/**
 * What a word says about a call. Two kinds leave a question open: a call that `failed` may have had an effect or not,
 * and `not-found` may or may not be what a read observed.
 */
export type WordMeaning = Outcome | 'failed' | 'not-found';

const WORDS: Readonly<Record<WordMeaning, string>> = {
  ok: 'ok okay success successful succeeded done complete completed committed applied acked acknowledged pass passed',
  fail: 'fail aborted rolledback rollback rejected refused denied declined conflict connectionrefused econnrefused',
  info: 'info unknown timeout timedout deadlineexceeded indeterminate ambiguous maybe error err exception crashed',
  failed: 'failed failure ko',
  'not-found': '404 410 notfound keynotfound nosuchkey keydoesnotexist enoent',
};

const MEANINGS: ReadonlyMap<string, WordMeaning> = new Map(
  Object.entries(WORDS).flatMap(([meaning, words]) => words.split(' ').map((word) => [word, meaning as WordMeaning])),
);

const REMEMBERED = 1_024;

/** The meaning of a built-in word, in any case, or of an HTTP status. */
export const meaningOf: (word: string) => WordMeaning | undefined = memoized((word: string) => {
  const meaning = MEANINGS.get(errorName(word));
  if (meaning !== undefined || !/^[245]\d\d$/.test(word)) return meaning;
  // A request that timed out or met a server's error may still have taken effect.
  return word < '300' ? 'ok' : word < '500' && !/408|499/.test(word) ? 'fail' : 'info';
}, REMEMBERED);

/** Whether an error says that the client got no answer. A log may call that a failure, but the outcome is unknown. */
export function isUnanswered(error: string): boolean {
  return /time[d _-]*out|deadline|cancel|unknown|unavailable|reset|closed|lost|broken pipe|hang up|\bEOF\b|\b5\d\d\b/i.test(
    error,
  );
}

/** Undefined for a cell that says neither yes nor no. */
export function yesOrNo(cell: unknown): boolean | undefined {
  if (typeof cell === 'boolean') return cell;
  const word = wordOf(cell);
  return /^(?:true|t|yes|y|1)$/i.test(word) || (/^(?:false|f|no|n|0)$/i.test(word) ? false : undefined);
}

/** A cell as `--rename` spells it. */
export function wordOf(cell: unknown): string {
  return typeof cell === 'string' ? cell : stringifyJson(cell);
}
