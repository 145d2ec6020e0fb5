// Reads lines of `key=value` pairs, as Go's slog, logrus and many hand-written log messages have them.
import { parseDate } from '../dates.ts';
import { ACCESS_LINE, type RecordSink, type TableOptions } from './format.ts';
import { HistoryError } from '../history-error.ts';
import { parseJson } from '../json/exact-json.ts';
import { forEachLine } from './lines.ts';

/** A value is in quotes, in brackets, or ends at a space. A comma may separate the pairs. */
const PAIR = /(?<=^|\s)([\p{L}_@][\w.@-]*)=("(?:[^"\\]|\\.)*"|'[^']*'|\[[^=]*\]|\S*?),?(?=\s|$)/gu;
/** The time with which a logger begins a line. */
const LEADING_DATE = /^\[?(\d{4}[-/]\d\d[-/]\d\d[T ][\d:]+(?:[.,]\d+)?(?:Z|[+-][\d:]+)?)/;
const LIKE_JSON = /^(?:-?(?:0|[1-9]\d*)(?:\.\d+)?(?:e[+-]\d+)?$|true$|false$|["[{])/;

export function readLogfmt(
  chunks: AsyncIterable<Uint8Array>,
  sink: RecordSink,
  options: TableOptions = {},
): Promise<void> {
  return forEachLine(chunks, (whole, line) => {
    const access = ACCESS_LINE.exec(whole);
    const text = whole.slice(access?.[0].length);
    const pairs = [...text.matchAll(PAIR)];
    if ((pairs.length === 0 && access === null) || text.startsWith('#')) return options.onRemark?.(line);
    const fields = new Map(pairs.map(([, name, value]) => [name!, valueOf(value!)]));
    if (fields.size < pairs.length) throw new HistoryError('has two fields of the same name', { line });
    const [prefix = '', date] = LEADING_DATE.exec(text) ?? [];
    if (parseDate(date) !== undefined) fields.set(fields.has('time') ? 'logged_at' : 'time', date);
    // The words around the pairs may name the operation or its outcome.
    const message = text.slice(prefix.length).replace(PAIR, '').replace(LEVEL, '').trim();
    if (message !== '') fields.set(fields.has('msg') ? 'message' : 'msg', message);
    if (access !== null) addRequest(fields, access.groups!);
    sink(Object.fromEntries(fields), line);
  });
}

const MONTHS = 'JanFebMarAprMayJunJulAugSepOctNovDec';

/** Adds the fields with which a line of an access log begins. In such a log, a dash stands for nothing. */
function addRequest(fields: Map<string, unknown>, { time_local: time, ...request }: Record<string, string>): void {
  for (const [name, value] of fields) if (value === '-') fields.set(name, null);
  const date = time!.replace(
    /^(\d\d)\/(\w{3})\/(\d{4}):/,
    (_, day: string, month: string, year: string) => `${year}-${MONTHS.indexOf(month) / 3 + 1}-${day} `,
  );
  for (const [name, text] of Object.entries<string | undefined>({ ...request, time_local: date }))
    if (text !== undefined) fields.getOrInsert(name, valueOf(text));
}

const LEVEL = /^[\]\s-]*\[?(?:TRACE|DEBUG|INFO|WARN(?:ING)?|ERROR)\b[\]:\s-]*/;

function valueOf(text: string): unknown {
  if (/^(?:|null|nil|<nil>|None)$/.test(text)) return null;
  if (text === 'True' || text === 'False') return text === 'True';
  if (/^'.*'$/.test(text)) return text.slice(1, -1);
  // Go separates the items of a list by spaces, and Python quotes them in its own way.
  const list = /^"?\[([^[\]{}"]*)\]"?$/.exec(text)?.[1];
  if (list !== undefined) return (list.match(/'[^']*'|[^\s,]+/g) ?? []).map(valueOf);
  if (!LIKE_JSON.test(text)) return text;
  try {
    return parseJson(text);
  } catch (error) {
    if (error instanceof SyntaxError) return text;
    throw error;
  }
}
