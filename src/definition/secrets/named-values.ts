// Finds name-value pairs in free text: URLs, headers, logs, JSON fragments, SQL and Redis commands.
import { exists, hasFlag } from '@ioredis/commands';
import { keyPositionsOf } from '../../support/redis-keys.ts';
import { looksRandom, type NamedValue, UNKNOWN_COLUMN } from './secret-names.ts';

const MAX_NESTED_LENGTH = 8192;
const MAX_DEPTH = 16;

const SQL_STRING = String.raw`'([^']*(?:''[^']*)*)`;
/** The closing quote may be missing, since long text is truncated. The third form matches JSON nested in a string. */
const QUOTED = String.raw`${SQL_STRING}|"([^"\\]*(?:\\.[^"\\]*)*)|\\"([^"\\]*)|<Buffer ([\da-f ]+)`;
const BARE = String.raw`[^\s"'\\,;&<>()[\]{}]{1,4096}`;
const NAME = String.raw`(?<![\w-])([\w-]+)\\?["'\x60]?`;
const SCHEME = '(?:(?:Bearer|Basic|Token) )?';
/** Matches what follows the column in `lower(token)::text <> 'a'`. */
const COMPARED = String.raw`\)*(?:::\w+)? ?(?:=|<>|!=|@>|&&|(?<= )(?:not )?(?:i?like|in)\b) ?`;

// In each pattern, the first group is the name and the next matching group is the value. Values are matched in
// lookaheads, since they can contain more names.
const QUOTED_FIELD = new RegExp(`${NAME} ?: ?(?=${QUOTED})`, 'dg');
const QUOTED_ASSIGNMENT = new RegExp(`${NAME} ?=>? ?(?=${QUOTED})`, 'dg');
const BARE_FIELD = new RegExp(`(?<!//)${NAME}:(?!:) ?${SCHEME}(?=(${BARE}))`, 'dg');
const BARE_ASSIGNMENT = new RegExp(`${NAME}=${SCHEME}(?=(${BARE}))`, 'dg');
const PARAMETER = new RegExp(String.raw`(?:[?&]|--|^)(\w[\w-]{0,63})=(?=(${BARE}))`, 'dg');
const FLAG = new RegExp(String.raw`--(\w[\w-]{0,63}) (?!-)(${BARE})`, 'dg');
const BEARER = new RegExp(String.raw`\b(Bearer) (${BARE})`, 'dg');
const ELEMENT = /<([\w:-]+)>([^<\n]+)<\//dg;
const SQL_COMPARISON = new RegExp(`${NAME}${COMPARED}(?=E?${SQL_STRING})`, 'dgi');
/** Matches a row of a table of settings, such as `('smtp_password', 'a')`. */
const SQL_SETTING = new RegExp(String.raw`'(?<=\bvalues.{0,200})([\w.-]+)', ?(?=${SQL_STRING})`, 'dgi');
/** Matches `'a' = any(tokens)` and MySQL's duplicate key error, where the value comes first. */
const SQL_REVERSED = /'([^']+)' (?:= (?:any ?\()?|for key ')(?:["`]?\w+["`]?\.)?["`]?((\w+?)(?:_key|_unique)?)\b/dgi;
/** Matches `(a, b)=(1, 2)`, as in PostgreSQL's duplicate key error, and the row in its error for other constraints. */
const SQL_ROW = /\(([\w", ]+)\)=\(([^)]*)|Failing row contains \((.*?)(?:\)\.|$)/dgm;
/** A URL without a password may have a key in place of its user. */
const URL_LOGIN = /:\/\/[^\s:/@]*:([^\s/"']+)@|https?:\/\/([\w-]+)@/dg;
const PRIVATE_KEY = /-----BEGIN [A-Z ]*PRIVATE KEY-----((?:(?:\\[rn]|[\s'"]| \+(?=\s))+[\w+/=]{8,})+)/dg;
/** Matches a sentence, such as `the password is a` or `Invalid API key provided: a`. */
const SENTENCE = new RegExp(
  String.raw`\b(pass(?:word|phrase)|secret|token|(?:api|access|secret|private) key)(?: (?:is|was|provided|given|received):? ['"\x60]?|: | ['"\x60]| (?=[\w.-]{20}))(?=(${BARE}?)\.?(?:[\s"'\x60\\,;&<>()[\]{}]|$))`,
  'dgi',
);
/** Matches a part of a path or of a Redis key after one that says what it is, as in `/reset-password/a` or `sess:a`. */
const SEGMENT = /(?<![a-z])(?:sess(?:ion)?|token|password|secret|api[_-]?key)s?[/:]([\w.=-]+)/dgi;
/** Matches OAuth's authorization code. */
const CODE = /[?&]code=([\w.%/-]+)/dg;
const MYSQL_PASSWORD = /\b(?:mysql|mariadb)[\w-]* (?:\S+ ){0,16}?-p['"]?([^\s'"]+)/dg;
/** Matches a name up to the bracket of its object, array, list or function call. */
const OPENING = new RegExp(
  String.raw`${NAME}(?:( ?:\s*| ?=> ?)|${COMPARED})(?:[\w.]+|any |all |[\w.]+ (?=[[{]))?(?<!\)=)(?=[([{])`,
  'gi',
);
/** Matches a string, a bracket, or a word. A word is captured if a separator follows, so that it may be a value. */
const NESTED_TOKEN = new RegExp(
  String.raw`(?:${QUOTED})(?:\\?["'>])?|[()[\]{}]|([^\s"'\\,;:=()[\]{}]+=*(?![^\s,)\]}]))|[\w$]+`,
  'dg',
);

const SQL = /\b(?:select\b.{0,600}\bfrom|insert into|update \S+ set|delete from)\b/i;
const INSERT = /\(([^()]+)\) ?values ?(?=\()/gi;
const SQL_TOKEN = /'([^']*(?:''[^']*)*)'?|[(),]|[^\s'(),]+/dg;
/**
 * Matches ordinary text that is unlikely to be a secret, such as `expired`, `users.token`, `TypeError`, `ECONNRESET`,
 * `*` or `$1`.
 */
const PROSE = /^(?=.{0,24}$)(?:[a-z_.:*?-]*(?:[A-Z][a-z_.:-]{2,})*|[A-Z_]+|\$\d+)$/;

/** In a sentence, a word is taken for a value only if it is long, and has a letter and a digit. */
const GENERATED = /^(?=.*\d)(?=.*[a-z])[^=]{8,}=*$/i;

/** An HTTP request, such as `GET /token`, is not a command. */
const VERB = /(?<!\S)[A-Z_]{3,}(?= [^/])/g;
/** A quoted argument may be JSON, whose own quotes are not escaped. */
const ARGUMENT = /"(.*?)(?:"(?= |$)|$)|(\S+)/dg;
const REPLY_ITEM = /"(.*?)(?:"(?=[,:] |[\]}]|$)|$)|nil/g;

/** The named values of a text, in no order. They may overlap. Brackets are searched only after sensitive names. */
export function findNamedValues(text: string, isSensitive: (name: string) => boolean): readonly NamedValue[] {
  const find = (pattern: RegExp): readonly NamedValue[] =>
    [...text.matchAll(pattern)].flatMap((match) =>
      isSensitive(match[1]!) ? namedAt(match[1]!, match.indices!.slice(2).find(Boolean)!) : [],
    );
  const isData = ({ start, end }: NamedValue): boolean => !PROSE.test(text.slice(start, end));
  const isGenerated = ({ start, end }: NamedValue): boolean => GENERATED.test(text.slice(start, end));
  const isRandom = ({ start, end }: NamedValue): boolean => looksRandom(text.slice(start, end));
  const sql = text.search(SQL);
  // In SQL, a word in double quotes or without quotes is a column, unless it is inside a string.
  const isValue = ({ start }: NamedValue): boolean =>
    sql < 0 || start < sql || text[start - 1] === "'" || text.slice(sql, start).split("'").length % 2 === 0;
  const nested = [...text.matchAll(OPENING)].flatMap(({ 0: opening, 1: name = '', 2: colon, index }) =>
    isSensitive(name)
      ? [...findNestedValues(text, name, index + opening.length)].filter((one) => colon || isValue(one))
      : [],
  );
  return [
    ...[...text.matchAll(URL_LOGIN)].map(({ indices }) =>
      namedAt(indices![1] ? 'password' : 'token', indices![1] ?? indices![2]!),
    ),
    ...[PARAMETER, ELEMENT, SQL_COMPARISON, QUOTED_FIELD].flatMap(find),
    ...[...text.matchAll(SQL_REVERSED)].flatMap((match) =>
      match.slice(2).map((name) => namedAt(name, match.indices![1]!)),
    ),
    ...[FLAG, BEARER, BARE_FIELD].flatMap(find).filter(isData),
    ...[...find(QUOTED_ASSIGNMENT), ...find(BARE_ASSIGNMENT).filter(isData)].filter(isValue),
    ...nested,
    ...find(SENTENCE).filter(isData).filter(isGenerated),
    ...findGroups(text, SEGMENT, 'token').filter(isRandom),
    ...findGroups(text, CODE, 'token').filter(isRandom),
    ...findGroups(text, MYSQL_PASSWORD, 'password'),
    ...findReportedValues(text),
    ...findPrivateKeys(text),
    ...(sql < 0
      ? [...findRedisArguments(text)].filter(isData)
      : [...findInsertedValues(text), ...find(SQL_SETTING).filter(isData)]),
  ];
}

/** The values between the bracket at `offset` and its closing one, without field names and subqueries. */
export function* findNestedValues(text: string, name: string, offset: number): Generator<NamedValue> {
  const rest = text.slice(offset, offset + MAX_NESTED_LENGTH);
  let depth = 0;
  let isNested = false;
  for (const token of rest.matchAll(NESTED_TOKEN)) {
    const [word] = token;
    const range = token.indices!.slice(1).find(Boolean);
    const isBare = token.at(-1) !== undefined;
    isNested ||= word === '{';
    if ('([{'.includes(word)) depth++;
    else if ((')]}'.includes(word) && --depth === 0) || depth > MAX_DEPTH || /^select$/i.test(word)) return;
    else if (
      range !== undefined &&
      !/^:(?!:)/.test(rest.slice(token.index + word.length)) &&
      !(isBare && PROSE.test(word))
    )
      yield { ...namedAt(name, range, offset), isNested: isNested || isBare };
  }
}

/** Pairs the values in PostgreSQL's errors with their columns. */
function* findReportedValues(text: string): Generator<NamedValue> {
  for (const { 1: list, 2: key, 3: row, indices } of text.matchAll(SQL_ROW)) {
    const columns = list?.replaceAll('"', '').split(', ');
    let [start] = indices![2] ?? indices![3]!;
    for (const [i, { length }] of (columns?.length === 1 ? [key!] : (key ?? row!).split(', ')).entries()) {
      yield { name: columns?.[i] ?? UNKNOWN_COLUMN, start, end: start + length, isNested: columns === undefined };
      start += length + ', '.length;
    }
  }
}

function* findPrivateKeys(text: string): Generator<NamedValue> {
  for (const key of text.matchAll(PRIVATE_KEY))
    for (const line of key[1]!.matchAll(/(?<!\\)[\w+/=]{8,}/dg))
      yield namedAt('private_key', line.indices![0]!, key.indices![1]![0]);
}

function findGroups(text: string, pattern: RegExp, name: string): readonly NamedValue[] {
  return [...text.matchAll(pattern)].map(({ indices }) => namedAt(name, indices![1]!));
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

/** Pairs each argument with the keys before it, and with the previous argument, which may be its field. */
function* findRedisArguments(text: string): Generator<NamedValue> {
  const verb = [...text.matchAll(VERB)].find(([word]) => exists(word.toLowerCase()));
  if (verb === undefined) return;
  const command = verb[0].toLowerCase();
  const offset = verb.index + command.length;
  const matches = [...text.slice(offset).split('\n', 1)[0]!.matchAll(ARGUMENT)];
  const args = matches.map((match) => match[1] ?? match[2]!);
  const positions = new Set(keyPositionsOf(command, args));
  let keys: string[] = [];
  for (const [i, arg] of args.entries()) {
    if (positions.has(i)) keys = positions.has(i - 1) ? [...keys, arg] : [arg];
    if (positions.has(i) || keys.length === 0) continue;
    const [start, end] = matches[i]!.indices!.slice(1).find(Boolean)!;
    const range = { start: start + offset, end: end + offset };
    // Only SET and its relatives always have the value right after its name. Others may have a time or a score there.
    if (!hasFlag(command, 'readonly')) yield { ...range, name: args[i - 1]!, isNested: !/set(nx)?$/.test(command) };
    for (const name of keys) yield { ...range, name, isNested: true };
  }
}

/** Pairs each string of a reply with the key or field that was asked for, and with the previous string. */
export function findRedisResults(request: string, reply: string): readonly (readonly [name: string, value: string])[] {
  const [command = '', ...args] = request.split(' ');
  if (!exists(command.toLowerCase()) || !/^["[{]/.test(reply)) return [];
  const items = [...reply.matchAll(REPLY_ITEM)].map((match) => match[1] ?? '');
  return items.flatMap((item, i) => {
    const names = command === 'MGET' ? [args[i]] : [args[0], /^HM?GET$/.test(command) ? args[i + 1] : items[i - 1]];
    return names.map((name = '') => [name, item] as const);
  });
}
