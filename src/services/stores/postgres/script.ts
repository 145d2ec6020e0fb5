// Splits a SQL script into statements the way psql does. psql itself can't connect to PGlite or to a simulated server.
import { lexemeAt } from '../sql/tokens.ts';

export interface Statement {
  /** SQL, or a command of psql with its backslash. */
  readonly sql: string;
  /** Its position in the script. */
  readonly offset: number;
  /** The lines after a `COPY … FROM stdin`. */
  readonly rows?: string;
}

export function* splitScript(script: string): Generator<Statement> {
  for (let offset = 0; offset < script.length;) {
    const { type, text } = lexemeAt(script, offset, 'postgres');
    if (type === 'space' || type === 'comment') {
      offset += text.length;
      continue;
    }
    const end = text === '\\' ? find(/$/gm, script, offset) : endOfStatement(script, offset);
    const sql = script.slice(offset, end);
    if (/^copy\b[^]*\bfrom\s+stdin\b/i.test(sql)) {
      const first = find(/\n/g, script, end) + 1;
      const last = find(/(?<=\n)\\\.\r?$/gm, script, first);
      yield { sql, offset, rows: script.slice(first, last) };
      offset = last + 2;
    } else {
      yield { sql, offset };
      offset = end;
    }
  }
}

/** The position of the next match, or of the end. */
function find(pattern: RegExp, text: string, start: number): number {
  pattern.lastIndex = start;
  return pattern.exec(text)?.index ?? text.length;
}

/**
 * Finds the semicolon that ends a statement, skipping semicolons inside parentheses (rules) and between BEGIN ATOMIC
 * and END (function bodies).
 */
function endOfStatement(script: string, start: number): number {
  let end = start;
  let brackets = 0;
  let blocks = 0;
  let previous = '';
  while (end < script.length) {
    const { type, text } = lexemeAt(script, end, 'postgres');
    end += text.length;
    if (type !== 'word' && type !== 'symbol') continue;
    const key = text.toUpperCase();
    if (key === '(') brackets++;
    else if (key === ')') brackets--;
    else if ((key === 'ATOMIC' && previous === 'BEGIN') || (key === 'CASE' && blocks > 0)) blocks++;
    else if (key === 'END' && blocks > 0) blocks--;
    else if (key === ';' && brackets <= 0 && blocks === 0) break;
    previous = key;
  }
  return end;
}
