// Finds name-value pairs in free text: URLs, headers, logs, JSON fragments, SQL and Redis commands.

export interface NamedValue {
  readonly name: string;
  /** Its position in the text, without quotes. */
  readonly start: number;
  readonly end: number;
}

/** The closing quote may be missing, since long text is truncated. The third form matches JSON nested in a string. */
const QUOTED = String.raw`'([^']*(?:''[^']*)*)|"([^"\\]*(?:\\.[^"\\]*)*)|\\"([^"\\]*)`;
const BARE = String.raw`[^\s"'\\,;&<>()[\]{}]{1,4096}`;
const NAME = String.raw`(?<![\w-])([\w-]+)\\?["'\x60]?`;
const SCHEME = '(?:(?:Bearer|Basic|Token) )?';

// In each pattern, the first group is the name and the next matching group is the value. Values are matched in
// lookaheads, since they can contain more names.
const QUOTED_PAIR = new RegExp(`${NAME} ?(?:=>|[:=]) ?(?=${QUOTED})`, 'dg');
const BARE_PAIR = new RegExp(`${NAME}(?:=|: ?)${SCHEME}(?=(${BARE}))`, 'dg');
const PARAMETER = new RegExp(String.raw`(?:[?&]|--|^)(\w[\w-]{0,63})=(?=(${BARE}))`, 'dg');
const FLAG = new RegExp(String.raw`--(\w[\w-]{0,63}) (?!-)(${BARE})`, 'dg');
const BEARER = new RegExp(String.raw`\b(Bearer) (${BARE})`, 'dg');
const SQL_COMPARISON = new RegExp(String.raw`${NAME} ?(?:=|<>|!=|like|in ?\() ?(?=E?'([^']*(?:''[^']*)*))`, 'dgi');
const JSON_PAIR = new RegExp(String.raw`"([\w-]+)\\?": ?(?=${QUOTED})`, 'dg');
/** Matches `(column)=(value)`, as in PostgreSQL's duplicate key error. */
const SQL_KEY = /\((\w+)\)=\(([^)]*)/dg;
const REDIS_FIELD = /[ :]([\w-]+)(?= "([^"]*)| ([^\s;]+))/dg;
const URL_PASSWORD = /:\/\/[^\s:/@]*:([^\s/"']+)@/dg;

const SQL = /\b(?:select\b.{0,600}\bfrom|insert into|update \S+ set|delete from)\b/i;
const REDIS_WRITE = /^H?M?SET(?:NX)? /;
const INSERT = /\(([^()]+)\) ?values ?(?=\()/gi;
const SQL_TOKEN = /'([^']*(?:''[^']*)*)'?|[(),]|[^\s'(),]+/dg;
/**
 * Matches ordinary text that is unlikely to be a secret, such as `expired`, `users.token`, `TypeError`, `ECONNRESET`,
 * `*` or `$1`.
 */
const PROSE = /^(?=.{0,24}$)(?:[a-z_.:*?-]*(?:[A-Z][a-z_.:-]{2,})*|[A-Z_]+|\$\d+)$/;

/** The named values of a text, in no order. They may overlap. */
export function findNamedValues(text: string): readonly NamedValue[] {
  const find = (pattern: RegExp): readonly NamedValue[] =>
    [...text.matchAll(pattern)].map((match) => namedAt(match[1]!, match.indices!.slice(2).find(Boolean)!));
  const isData = ({ start, end }: NamedValue): boolean => !PROSE.test(text.slice(start, end));
  const common = [
    ...[...text.matchAll(URL_PASSWORD)].map((match) => namedAt('password', match.indices![1]!)),
    ...[PARAMETER, SQL_KEY, SQL_COMPARISON].flatMap(find),
    ...[FLAG, BEARER].flatMap(find).filter(isData),
  ];
  // In SQL, a word in double quotes or without quotes is a column.
  if (SQL.test(text)) return [...common, ...find(JSON_PAIR), ...findInsertedValues(text)];
  const unquoted = [...find(BARE_PAIR), ...(REDIS_WRITE.test(text) ? find(REDIS_FIELD) : [])];
  return [...common, ...find(QUOTED_PAIR), ...unquoted.filter(isData)];
}

function namedAt(name: string, [start, end]: readonly [number, number], offset = 0): NamedValue {
  return { name, start: start + offset, end: end + offset };
}

/** Pairs the strings of `(a, b) VALUES ('x', 'y'), …` with their columns. */
function* findInsertedValues(sql: string): Generator<NamedValue> {
  for (const insert of sql.matchAll(INSERT)) {
    const columns = insert[1]!.split(',').map((column) => column.replaceAll(/\W/g, ''));
    const offset = insert.index + insert[0].length;
    let depth = 0;
    let position = 0;
    for (const token of sql.slice(offset).matchAll(SQL_TOKEN)) {
      const [text, content] = token;
      if (text === '(') depth++;
      else if (text === ')') depth--;
      else if (text === ',' && depth <= 1) position = depth === 0 ? 0 : position + 1;
      else if (depth <= 0) break;
      else if (content !== undefined) yield namedAt(columns[position] ?? '', token.indices![1]!, offset);
    }
  }
}
