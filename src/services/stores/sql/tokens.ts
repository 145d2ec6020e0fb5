// SQL parsers reject syntax that they don't know, but we need a name and tables for every statement. Tokens are enough
// for that.
export type Dialect = 'postgres' | 'mysql';

const TYPES = ['space', 'comment', 'literal', 'parameter', 'quoted', 'word', 'symbol'] as const;

export interface Token {
  readonly type: (typeof TYPES)[number];
  readonly text: string;
  /** A symbol, or a word in upper case. Empty for other types, and for a word after a dot, which is never a keyword. */
  readonly key: string;
  readonly followsSpace: boolean;
  /** The position after it in the text. */
  readonly end: number;
}

const NUMBER = /(?:0x[\da-f]+|(?:\d+\.?\d*|\.\d+)(?:e[-+]?\d+)?)(?!\w)/;
const WORD = /[\w\u0080-\uffff][\w$\u0080-\uffff]*/;
const ESCAPED_STRING = /'[^'\\]*(?:(?:\\.|'')[^'\\]*)*'/;

/** Builds a lexer from one list of patterns per token type, in the order of `TYPES`. */
function lexerOf(...types: readonly (readonly RegExp[])[]): RegExp {
  return new RegExp(types.map((patterns) => `(${patterns.map(({ source }) => source).join('|')})`).join('|'), 'isy');
}

const LEXERS = {
  postgres: lexerOf(
    [/\s+/],
    [/--[^\n]*|\/\*/],
    [new RegExp(`e${ESCAPED_STRING.source}`), /(?:[bnx]|u&)?(?:'[^']*')+/, /\$(?:[a-z_]\w*)?\$/, NUMBER],
    [/\$\d+/],
    [/(?:"[^"]*")+/],
    [WORD],
    [/::|./],
  ),
  mysql: lexerOf(
    // The server executes the content of a comment with an exclamation mark.
    [/\s+|\/\*M?!\d*|\*\/(?!\*)/],
    [/(?:--(?=\s)|#)[^\n]*|\/\*.*?\*\//],
    [new RegExp(`(?:[bnx]|_\\w+)?${ESCAPED_STRING.source}`), /"[^"\\]*(?:(?:\\.|"")[^"\\]*)*"/, NUMBER],
    [/\?/],
    [/(?:`[^`]*`)+/],
    [WORD],
    [/./],
  ),
};

export function tokenize(sql: string, dialect: Dialect): { readonly tokens: Token[]; readonly comments: string[] } {
  const [tokens, comments]: [Token[], string[]] = [[], []];
  let followsSpace = false;
  for (let offset = 0; offset < sql.length;) {
    const { type, text } = lexemeAt(sql, offset, dialect);
    offset += text.length;
    const isSpace = type === 'space' || type === 'comment';
    const key = type === 'symbol' ? text : type === 'word' && tokens.at(-1)?.key !== '.' ? text.toUpperCase() : '';
    if (type === 'comment') comments.push(text);
    if (!isSpace) tokens.push({ type, text, key, followsSpace, end: offset });
    followsSpace = isSpace;
  }
  return { tokens, comments };
}

/** The token, space or comment that begins at a position before the end. */
export function lexemeAt(sql: string, offset: number, dialect: Dialect): Pick<Token, 'type' | 'text'> {
  const lexer = LEXERS[dialect];
  lexer.lastIndex = offset;
  const match = lexer.exec(sql)!;
  const [text] = match;
  const type = TYPES[match.indexOf(text, 1) - 1]!;
  const isOpening = text === '/*' || (type === 'literal' && text.startsWith('$'));
  return { type, text: isOpening ? sql.slice(offset, endOf(text, sql, lexer.lastIndex)) : text };
}

/** The end of a string in dollar quotes, or of a comment, which may contain others. */
function endOf(opening: string, sql: string, start: number): number {
  if (opening !== '/*') return sql.includes(opening, start) ? sql.indexOf(opening, start) + opening.length : sql.length;
  let depth = 1;
  for (const mark of sql.slice(start).matchAll(/\/\*|\*\//g))
    if ((depth += mark[0] === '/*' ? 1 : -1) === 0) return start + mark.index + 2;
  return sql.length;
}

/** The index of the bracket that closes the one at `start`, or of the last token. */
export function closingOf(tokens: readonly Token[], start: number): number {
  for (let i = start, depth = 0; i < tokens.length; i++) {
    const { key } = tokens[i]!;
    if (key === '(' || key === '[') depth++;
    else if ((key === ')' || key === ']') && --depth === 0) return i;
  }
  return tokens.length - 1;
}

export function keywords(list: string): ReadonlySet<string | undefined> {
  return new Set(list.trim().toUpperCase().split(/\s+/));
}

/** Splits at semicolons, and omits empty statements. */
export function splitStatements(tokens: readonly Token[]): Token[][] {
  const groups: Token[][] = [[]];
  for (const token of tokens)
    if (token.key === ';') groups.push([]);
    else groups.at(-1)!.push(token);
  return groups.filter(({ length }) => length > 0);
}
