import { parseDate } from '../../dates.ts';
import { CLOSING, ednParserOf, END_OF_TEXT } from '../edn/edn-parser.ts';
import { OPERATION_START, type RecordSink } from '../format.ts';
import { HistoryError } from '../../history-error.ts';
import { forEachLine } from '../lines.ts';
import { NANOS_PER_MILLI } from '../../../support/units.ts';

/**
 * The prefix of an operation in Jepsen's console log: `INFO  jepsen.util - `, `… INFO [worker] jepsen.util: ` or `…
 * worker 0 - jepsen.util `. Since 0.3.12 the logger is `jepsen.print`.
 */
const LOG_PREFIX = /^.*?\bjepsen\.(?:util|print)\b(?:\s+-(?=\s)|:)?\s*/;

/** A log line's timestamp. */
const LOG_TIME = /(\d{4}-\d\d-\d\d) (\d\d:\d\d:\d\d),(\d{3})/;

/** A line that is meant as an operation, even if it is damaged: a process, then a keyword in a separate column. */
const OPERATION_LIKE = /^(?:-?\d+|:nemesis)(?:\t:|\s+:\S+\s+:)/;

/** A stricter test for use inside error text, where `:type :ok` could be a line of a printed map. */
const WITH_FUNCTION = /^\S+\s+\S+\s+\S/;

const FIELDS = ['process', 'type', 'f', 'value'];

/**
 * Reads `history.txt`: each line has process, type, f and value in EDN, and optionally an error. The error may be
 * unquoted text that continues over further lines, which are skipped.
 */
export function readJepsenText(chunks: AsyncIterable<Uint8Array>, sink: RecordSink): Promise<void> {
  let isInError = false;
  return forEachLine(chunks, (text, line) => {
    const isOperation = OPERATION_START.test(text);
    if (isInError && !(isOperation && WITH_FUNCTION.test(text)) && !OPERATION_LIKE.test(text)) return;
    if (!isOperation)
      throw new HistoryError('is not an operation; expected process, type, f, value and an optional error', { line });
    const { record, message } = parseOperation(text, line);
    // Any error text may continue on the next line, even if its first line happens to be valid EDN. Only a lone keyword
    // is known to be complete.
    isInError = message !== undefined && !/^:\S+$/.test(message);
    sink(record, line);
  });
}

/**
 * Reads the operations in a Jepsen console log, with times relative to the first. Skips other lines. An empty file is
 * an empty history.
 */
export async function readJepsenLog(chunks: AsyncIterable<Uint8Array>, sink: RecordSink): Promise<void> {
  let found = 0;
  let lines = 0;
  let first: number | undefined;
  let latest = 0;
  await forEachLine(chunks, (text, line) => {
    lines++;
    const prefix = LOG_PREFIX.exec(text)?.[0];
    const operation = prefix === undefined ? '' : text.slice(prefix.length);
    if (!OPERATION_START.test(operation)) return;
    found++;
    const { record } = parseOperation(operation, line);
    const date = parseDate(LOG_TIME.exec(prefix!)?.[0]);
    if (date === undefined) return sink(record, line);
    const at = 1000 * date.seconds + Number(date.fraction);
    first ??= at;
    // Keep times from going backwards. Workers log a line slightly after reading the clock, so timestamps can be out of
    // order.
    latest = Math.max(latest, (at - first) * NANOS_PER_MILLI);
    sink({ ...record, time: latest }, line);
  });
  if (found === 0 && lines > 0)
    throw new HistoryError(
      'the log contains no operations; expected lines such as "jepsen.util - 0 :invoke :read nil"',
    );
}

interface ParsedOperation {
  readonly record: Readonly<Record<string, unknown>>;
  /** The text after the value, if it may be unquoted. */
  readonly message?: string;
}

function parseOperation(text: string, line: number): ParsedOperation {
  const parser = ednParserOf(text);
  const { source } = parser;
  const record: Record<string, unknown> = {};
  try {
    for (const field of FIELDS) {
      const form = parser.next();
      if (form === END_OF_TEXT) return { record };
      if (form === CLOSING) throw parser.fail('unmatched closing bracket');
      record[field] = form;
    }
    parser.skipBlank();
  } catch (error) {
    throw error instanceof HistoryError ? new HistoryError(error.problem, { line }) : error;
  }
  const message = text.slice(source.position);
  if (message === '') return { record };
  const form = parseWhole(message);
  // Jepsen prints an error of any type of operation, after a tab. Without one, more text is likely a damaged value.
  const mayBeUnquoted = hasError(record) || text[source.position - 1] === '\t';
  if (mayBeUnquoted) return { record: { ...record, error: form === undefined ? message : form }, message };
  if (form === undefined)
    throw new HistoryError(
      'is not a single EDN form; an unquoted error follows a tab, or the value of a fail or info',
      {
        line,
        field: 'error',
      },
    );
  return { record: { ...record, error: form } };
}

function hasError({ type }: ParsedOperation['record']): boolean {
  return type === 'fail' || type === 'info';
}

/**
 * Parses text that consists of exactly one EDN form. Returns `undefined` instead of throwing for anything else, because
 * Jepsen also prints errors as plain text.
 */
function parseWhole(text: string): unknown {
  const parser = ednParserOf(text);
  try {
    const form = parser.next();
    return parser.next() === END_OF_TEXT ? form : undefined;
  } catch (error) {
    if (error instanceof HistoryError) return undefined;
    throw error;
  }
}
