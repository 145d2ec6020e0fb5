import { HistoryError, locate } from '../history-error.ts';
import type { FileMapping } from '../mapping/mapping.ts';
import { notUtf8 } from './lines.ts';
import { ALIGNED_TABLE, EXPORT_AS_CSV } from './table/aligned.ts';

/** The file format of a history; docs/reference/histories.md describes each. */
export type Format = (typeof FORMATS)[number];

export const FORMATS = [
  'jsonl',
  'json',
  'csv',
  'logfmt',
  'edn',
  'jepsen-text',
  'jepsen-log',
  'jepsen-store',
  'plume',
  'awdit',
  'dbcop',
  'dbcop-text',
  'dbcop-binary',
] as const;

/** Receives a record of a file, and the line on which it starts, counted from 1. */
export type RecordSink = (record: unknown, line: number) => void;

/** Wraps a sink so that its errors include the record's line number. */
export function locating(sink: RecordSink): RecordSink {
  return (record, line) => {
    try {
      sink(record, line);
    } catch (error) {
      throw locate(error, { line });
    }
  };
}

/** The options that readers of tables and logs need. */
export interface TableOptions extends FileMapping {
  /** Called for each line that is skipped, such as a comment. */
  readonly onRemark?: (line: number) => void;
  /** Called for each read whose `""` is taken for a text, although it may be null. */
  readonly onEmptyReply?: () => void;
}

/**
 * Reads the records of a file in order.
 *
 * @throws HistoryError with the line, if the bytes do not match the format
 */
export type RecordReader = (
  chunks: AsyncIterable<Uint8Array>,
  sink: RecordSink,
  options?: TableOptions,
) => Promise<void>;

/** The start of an operation in Jepsen's text files: process and type, each followed by white space. */
export const OPERATION_START: RegExp = /^(?:-?\d+|:[\w.*+!?/-]+)\s+:(?:invoke|ok|fail|info)(?:\s|$)/;

/** The start of dbcop's text format: comments and separators of sessions, then the first event. */
const DBCOP_TEXT = /^(?:(?:\/\/[^\n]*|-+[\t\r ]*)\n\s*)*\[\s*[\p{L}\p{N}_]+[:=]=/u;

/** The header of a table: a line of three or more names, with the same separator between them. */
const NAME = String.raw` *"?[\p{L}_@][^,;\t|"[\]{}\r\n]*"? *`;
const TABLE_HEADER = new RegExp(`^(?:""|${NAME})?([,;\\t|])${NAME}(?:\\1${NAME})+\\1*$`, 'mu');
/** The header comes early, and trying a long line would take long. */
const TABLE_HEAD_LENGTH = 4096;

/** One of the first lines has three `key=value` pairs in a row. In a table, they would be in a cell. */
const LOGFMT =
  /^(?:[^\n,;\t|]*\n){0,5}(?:[^\n,;\t"{]|,\d{3}\b)*?(?:\b[a-z_][\w.]*=(?!=)(?:"[^"\n]*"|[^\s"]*)(?: +|\r?\n)){3}/i;

/** The start of a line in the Common Log Format, as nginx and Apache write it. */
export const ACCESS_LINE: RegExp =
  /^(?<client>\S+) \S+ \S+ \[(?<time_local>[^\]]+)\] "(?<method>[A-Z]+) (?<path>[^\s?]+)(?:\?(?<query>\S*))? HTTP[^"]*" (?<status>\d{3}) \S+(?: "[^"]*" "[^"]*")?/;

/** Exports that hold a history, but have no reader, and how to get one that has. */
const OTHER_EXPORTS: readonly (readonly [start: RegExp, problem: string])[] = [
  [
    /^\{\s*"resource(?:Spans|Logs)"/,
    `is OTLP JSON. Put each span on a line with: jq -c '.resourceSpans[].scopeSpans[].spans[] | {f: .name, call: .startTimeUnixNano, return: .endTimeUnixNano, error: (.status.message // .status.code | select(. != 1) // null)} + ([.attributes[]? | {(.key): .value[]}] | add)' FILE`,
  ],
  [
    /^\{\s*"log"\s*:\s*\{\s*"(?:version|creator|pages|entries)"/,
    `is an HTTP archive (HAR). Put each request on a line with: jq -c '.log.entries[] | (.startedDateTime | (.[:19] + "Z" | fromdate) * 1000 + (.[20:23] | tonumber)) as $t | {call: $t, return: ($t + .time), f: .request.method, key: .request.url, value: .request.postData.text, result: .response.content.text, status: .response.status}' FILE`,
  ],
  [
    /^(?:[^\n{]*\n){0,3}(?:-+(?: +-+)+ *|[┌╭]─.*|-\[ RECORD 1 \][-+]*)\r?\n/,
    `is an aligned table of a kind whose cells may have been cut or wrapped. ${EXPORT_AS_CSV}`,
  ],
  [
    /^(?:(?:--|\/\*|\\|SET |SELECT ).*\r?\n\s*)*(?:(?:CREATE|DROP) (?:TABLE|DATABASE|SCHEMA)|INSERT INTO|COPY \S+ \(|PRAGMA |-- \w+ (?:database )?dump)/,
    `is an SQL dump. Export the table with: psql --csv -c 'TABLE name', mysql --batch -e 'SELECT * FROM name', or sqlite3 -csv -header FILE 'SELECT * FROM name'`,
  ],
];

/** Whether a line among JSON lines is a comment. */
export function isComment(line: string): boolean {
  return line.startsWith('#') || line.startsWith('//');
}

/** Whether a line is a message in words, and no piece of a JSON record. */
export function isPlainMessage(line: string): boolean {
  return /\p{L}/u.test(line) && !/[{}]|":/.test(line);
}

/** The first bytes of a Jepsen store file. */
const STORE_MAGIC = 'JEPSEN';

/** Integers at the beginning of dbcop's binary file: its number, and how many nodes, variables, transactions and events there are. */
export const DBCOP_PARAMETERS = 5;

/**
 * Detects the format of a history from its first bytes. An empty file is an empty history in JSON lines.
 *
 * @throws HistoryError if the format is unknown
 */
export function detectFormat(head: Uint8Array): Format {
  if (head[0] === 0x1f && head[1] === 0x8b) throw new HistoryError('is gzip-compressed; rename it to end in .gz');
  if ((head[0] === 0xff && head[1] === 0xfe) || (head[0] === 0xfe && head[1] === 0xff))
    throw notUtf8('is UTF-16', head[0] === 0xff ? 'utf-16le' : 'utf-16be');
  if (isDbcopBinary(head)) return 'dbcop-binary';
  const text = new TextDecoder().decode(head).trimStart();
  if (text === '') return 'jsonl';
  if (text.startsWith(STORE_MAGIC)) return 'jepsen-store';
  const start = text.slice(0, TABLE_HEAD_LENGTH);
  const other = OTHER_EXPORTS.find(([pattern]) => pattern.test(start));
  if (other !== undefined) throw new HistoryError(other[1]);
  if (ALIGNED_TABLE.test(start)) return 'csv';
  if (ACCESS_LINE.test(start)) return 'logfmt';
  if (hasPreamble(text)) return 'jsonl';
  if (!/^[{(;]|\bjepsen\b/.test(start) && LOGFMT.test(start)) return 'logfmt';
  // A table may have any title, but these are the beginnings of other formats.
  if (!/^(?:[{(]|;+ |\[\s*[[{]|\/\/)/.test(text) && TABLE_HEADER.test(start)) return 'csv';
  if (/^[;(#]/.test(text) && !text.startsWith('#<')) return 'edn';
  if (/^\[\s*\[\s*\{\s*"(?:events|success)"/.test(text) || /^\{\s*"params"\s*:/.test(text)) return 'dbcop';
  // It is JSON rather than JSON Lines if the first object spans several lines, or if the first line holds several
  // objects.
  if (/^\{\s*["}]/.test(text))
    return /^.*[^}\s][^\S\n]*\n|^.*"[^\S\n]*\}[^\S\n]*\{|^.*[^{}"]\}[^\S\n]*\{\s*"/.test(text) ? 'json' : 'jsonl';
  if (text.startsWith('{')) return 'edn';
  if (DBCOP_TEXT.test(text)) return 'dbcop-text';
  if (text.startsWith('[')) return /^\[\s*(?:\{\s*["}]|\]|$)/.test(text) ? 'json' : 'edn';
  if (/^[rw]\(\d/.test(text)) return 'plume';
  if (/^[rw] \d+ \d+\s/.test(text)) return 'awdit';
  if (OPERATION_START.test(text)) return 'jepsen-text';
  if (/\bjepsen\b/.test(text)) return 'jepsen-log';
  throw new HistoryError(
    `unknown format; expected one of ${FORMATS.join(', ')}. Convert it to a table with a header, or to JSON lines, with a record for each call`,
  );
}

/** Whether JSON lines follow after comments, or after the messages of a program that starts up. */
function hasPreamble(text: string): boolean {
  const end = text.startsWith('{') ? -1 : text.search(/^\{\s*".*\}\s*$/m);
  if (end <= 0) return false;
  const lines = text.slice(0, end).split('\n');
  return lines.every(
    (line) => line.trim() === '' || isComment(line) || (isPlainMessage(line) && !TABLE_HEADER.test(line)),
  );
}

/** Whether a file begins as dbcop's `history.bincode` does: with small 64-bit little-endian integers. */
function isDbcopBinary(head: Uint8Array): boolean {
  const highest = Array.from({ length: DBCOP_PARAMETERS }, (_, i) => head[8 * i + 7]);
  return highest.every((byte) => byte === 0);
}
